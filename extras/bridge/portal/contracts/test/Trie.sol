// SPDX-License-Identifier: MIT
pragma solidity ^0.8.28;

import {RLP} from "@openzeppelin/contracts/utils/RLP.sol";

/// Builds Ethereum's Merkle-Patricia trie naively. The keys are hashes, so no node is short enough to be inlined.
contract Trie {
    struct Entry {
        bytes32 key;
        bytes value;
    }

    /// The proof has the nodes on the way to `key`, as `eth_getProof` returns them.
    function build(Entry[] memory entries, bytes32 key) external pure returns (bytes32 root, bytes[] memory proof) {
        if (entries.length == 0) return (keccak256(hex"80"), proof);
        proof = nodes(entries, 0, key);
        root = keccak256(proof[0]);
    }

    function nodes(Entry[] memory entries, uint256 depth, bytes32 key) private pure returns (bytes[] memory below) {
        bytes32 first = entries[0].key;
        if (entries.length == 1) return prepend(pair(path(first, depth, 64, 2), entries[0].value), below);
        uint256 end = depth;
        while (under(entries, end, nibble(first, end)).length == entries.length) end++;
        if (end > depth) {
            below = nodes(entries, end, key);
            return prepend(pair(path(first, depth, end, 0), abi.encode(keccak256(below[0]))), below);
        }
        bytes[] memory children = new bytes[](17);
        for (uint8 i = 0; i < 17; i++) {
            Entry[] memory part = under(entries, depth, i);
            children[i] = hex"80";
            if (part.length == 0) continue;
            bytes[] memory child = nodes(part, depth + 1, key);
            children[i] = RLP.encode(keccak256(child[0]));
            if (i == nibble(key, depth)) below = child;
        }
        return prepend(RLP.encode(children), below);
    }

    function under(Entry[] memory entries, uint256 depth, uint8 digit) private pure returns (Entry[] memory part) {
        part = new Entry[](entries.length);
        uint256 count;
        for (uint256 i = 0; i < entries.length; i++) {
            if (nibble(entries[i].key, depth) == digit) part[count++] = entries[i];
        }
        assembly ("memory-safe") {
            mstore(part, count)
        }
    }

    /// The hex-prefix encoding. The flag is 2 for a leaf.
    function path(bytes32 key, uint256 from, uint256 to, uint8 flag) private pure returns (bytes memory packed) {
        packed = abi.encodePacked((to - from) % 2 == 1 ? (flag + 1) << 4 | nibble(key, from++) : flag << 4);
        for (; from < to; from += 2) packed = abi.encodePacked(packed, nibble(key, from) << 4 | nibble(key, from + 1));
    }

    function nibble(bytes32 key, uint256 index) private pure returns (uint8) {
        return uint8(uint256(key) >> (252 - 4 * index)) & 15;
    }

    function pair(bytes memory left, bytes memory right) private pure returns (bytes memory) {
        return RLP.encode(RLP.push(RLP.push(RLP.encoder(), left), right));
    }

    function prepend(bytes memory node, bytes[] memory rest) private pure returns (bytes[] memory all) {
        all = new bytes[](rest.length + 1);
        all[0] = node;
        for (uint256 i = 0; i < rest.length; i++) all[i + 1] = rest[i];
    }
}
