// SPDX-License-Identifier: MIT
pragma solidity ^0.8.28;

/// The L2 side of a withdrawal (B5), with the ABI of the OP Stack's message passer. It records each withdrawal in its storage,
/// where the portal finds it by a Merkle proof. The withdrawn ether stays here for ever, so that it cannot escape as well.
contract Passer {
    event MessagePassed(
        uint256 indexed nonce,
        address indexed sender,
        address indexed target,
        uint256 value,
        uint256 gasLimit,
        bytes data,
        bytes32 withdrawalHash
    );

    /// A withdrawal that does not fit into one L1 transaction could never be paid.
    uint256 private constant GAS_MAX = 10_000_000;
    uint256 private constant BYTES_MAX = 16 * 1024;
    uint256 private constant PAYMENT_GAS = 100_000;

    /// Proofs depend on this being storage slot 0.
    mapping(bytes32 withdrawalHash => bool) public sentMessages;
    uint240 private count;

    /// A plain payment is withdrawn to the same address on the L1.
    receive() external payable {
        initiateWithdrawal(msg.sender, PAYMENT_GAS, "");
    }

    function initiateWithdrawal(address target, uint256 gasLimit, bytes memory data) public payable {
        require(gasLimit <= GAS_MAX, "Passer: want at most 10000000 gas");
        require(data.length <= BYTES_MAX, "Passer: want at most 16 KiB of data");
        uint256 nonce = messageNonce();
        bytes32 hash = keccak256(abi.encode(nonce, msg.sender, target, msg.value, gasLimit, data));
        sentMessages[hash] = true;
        count++;
        emit MessagePassed(nonce, msg.sender, target, msg.value, gasLimit, data, hash);
    }

    /// The first two bytes are the version of the message format.
    function messageNonce() public view returns (uint256) {
        return 1 << 240 | count;
    }
}
