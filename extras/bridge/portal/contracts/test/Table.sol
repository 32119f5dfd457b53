// SPDX-License-Identifier: MIT
pragma solidity ^0.8.28;

import {RLP} from "@openzeppelin/contracts/utils/RLP.sol";
import {Passer} from "../Passer.sol";
import {Portal} from "../Portal.sol";
import {Trie} from "./Trie.sol";

interface Cheatcodes {
    struct Gas {
        uint64 limit;
        uint64 used;
        uint64 memoryUsed;
        int64 refunded;
        uint64 remaining;
    }

    function addr(uint256 key) external pure returns (address);
    function sign(uint256 key, bytes32 digest) external pure returns (uint8 v, bytes32 r, bytes32 s);
    function prank(address sender, address origin) external;
    function deal(address account, uint256 balance) external;
    function etch(address account, bytes calldata code) external;
    function load(address account, bytes32 slot) external view returns (bytes32);
    function warp(uint256 timestamp) external;
    function roll(uint256 blockNumber) external;
    function chainId(uint256 id) external;
    function expectRevert() external;
    function expectRevert(bytes calldata reason) external;
    function lastCallGas() external view returns (Gas memory);
    function assertEq(uint256 got, uint256 want) external pure;
    function assertEq(address got, address want) external pure;
    function assertEq(string calldata got, string calldata want) external pure;
    function assertLe(uint256 got, uint256 limit) external pure;
}

Cheatcodes constant vm = Cheatcodes(address(uint160(uint256(keccak256("hevm cheat code")))));

/// An account with code, which makes the calls that it is told to. When it is paid, it can call back or fail.
contract Wallet {
    bytes private callback;
    bool private refuses;
    string public callbackError;
    address public sawSender;
    uint256 public sawGas;

    function onPayment(bytes calldata callback_, bool refuses_) external {
        callback = callback_;
        refuses = refuses_;
    }

    receive() external payable {
        sawGas = gasleft();
        require(!refuses);
        sawSender = Portal(payable(msg.sender)).l2Sender();
        if (callback.length == 0) return;
        (bool success, bytes memory result) = msg.sender.call(callback);
        callbackError = success ? "" : this.reasonOf(result);
    }

    function reasonOf(bytes calldata result) external pure returns (string memory) {
        return abi.decode(result[4:], (string));
    }
}

/// A model of an honest L2 and its committee. It hashes and signs by the specification, without the portal's code.
abstract contract Table {
    struct Waiting {
        address from;
        address to;
        uint256 mint;
        bytes32 inboxHash;
    }

    uint64 internal constant DEADLINE = 3600;
    address internal constant ALICE = address(0xa11ce);
    address internal constant BOB = address(0xb0b);
    address internal constant CAROL = address(0xca401);

    Trie private trie = new Trie();
    Passer internal passer = new Passer();
    Wallet internal wallet = new Wallet();
    Portal internal portal;
    /// The private keys of the committee's members are consecutive numbers.
    uint256 internal firstKey = 100;
    uint256 internal seats;

    address[] internal accounts = [ALICE, BOB, CAROL, aliasOf(address(wallet))];
    mapping(address => uint256) internal balances;
    Waiting[] internal inbox;
    uint64 internal executed;
    Portal.Withdrawal[] internal withdrawals;

    /// The state of the newest output.
    uint64 internal number;
    Trie.Entry[] private state;
    Trie.Entry[] private sent;
    Portal.OutputRootProof internal roots;

    function found(uint256 seats_) internal {
        seats = seats_;
        portal = new Portal("network", hashOf(members()), DEADLINE);
    }

    function members() internal view returns (address[] memory list) {
        list = new address[](seats);
        for (uint256 i = 0; i < seats; i++) list[i] = vm.addr(firstKey + i);
    }

    function hashOf(address[] memory list) internal pure returns (bytes32) {
        bytes memory words;
        for (uint256 i = 0; i < list.length; i++) words = bytes.concat(words, abi.encode(list[i]));
        return keccak256(words);
    }

    function aliasOf(address account) internal pure returns (address) {
        return address(uint160(uint256(uint160(account)) + uint160(0x1111000000000000000000000000000000001111)));
    }

    /// The next call comes from this account. Carol sends the transactions of the wallet.
    function actAs(address account) internal {
        vm.prank(account, account == address(wallet) ? CAROL : account);
    }

    function onL2(address account) internal view returns (address) {
        return account == address(wallet) ? aliasOf(account) : account;
    }

    function deposit(address sender, address to, uint256 mint) internal {
        vm.deal(sender, sender.balance + mint);
        actAs(sender);
        portal.depositTransaction{value: mint}(to, mint, 100_000, false, "");
        expectDeposit(onL2(sender), to, mint);
    }

    function expectDeposit(address from, address to, uint256 mint) internal {
        bytes32 hash = keccak256(abi.encode(inboxHash(inbox.length), from, to, mint, mint, 100_000, keccak256("")));
        inbox.push(Waiting(from, to, mint, hash));
    }

    function inboxHash(uint256 count) private view returns (bytes32) {
        return count == 0 ? bytes32(0) : inbox[count - 1].inboxHash;
    }

    function execute() internal {
        Waiting storage next = inbox[executed++];
        balances[next.to] += next.mint;
    }

    function withdraw(address sender, address target, uint256 value) internal returns (Portal.Withdrawal memory w) {
        w = Portal.Withdrawal(passer.messageNonce(), sender, target, value, 200_000, "");
        balances[sender] -= value;
        vm.deal(sender, sender.balance + value);
        vm.prank(sender, sender);
        passer.initiateWithdrawal{value: value}(target, w.gasLimit, w.data);
        require(vm.load(address(passer), slotOf(w)) == bytes32(uint256(1)), "the passer has set another slot");
        withdrawals.push(w);
    }

    function slotOf(Portal.Withdrawal memory w) private pure returns (bytes32) {
        return keccak256(abi.encode(keccak256(abi.encode(w.nonce, w.sender, w.target, w.value, w.gasLimit, w.data)), 0));
    }

    /// Describes the L2's present state, and keeps that state for proofs.
    function nextOutput() internal returns (Portal.Output memory) {
        delete state;
        for (uint256 i = 0; i < accounts.length; i++) {
            RLP.Encoder memory fields = RLP.push(RLP.push(RLP.encoder(), uint256(7)), balances[accounts[i]]);
            bytes memory account = RLP.encode(RLP.push(RLP.push(fields, keccak256(hex"80")), keccak256("")));
            state.push(Trie.Entry(keccak256(abi.encodePacked(accounts[i])), account));
        }
        while (sent.length < withdrawals.length) {
            bytes32 key = keccak256(abi.encode(slotOf(withdrawals[sent.length])));
            sent.push(Trie.Entry(key, hex"01"));
        }
        (roots.stateRoot,) = trie.build(state, 0);
        (roots.messagePasserStorageRoot,) = trie.build(sent, 0);
        roots.latestBlockhash = keccak256(abi.encode(++number));
        bytes32 committee = hashOf(members());
        bytes32 root = keccak256(abi.encode(roots));
        return Portal.Output(number, 10 * number, root, executed, inboxHash(executed), committee, committee);
    }

    function digestOf(Portal.Output memory output, address verifier) internal view returns (bytes32) {
        bytes32 domainType =
            keccak256("EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)");
        bytes32 outputType = keccak256(
            "Output(uint64 number,uint64 l2BlockNumber,bytes32 outputRoot,uint64 deposits,bytes32 inboxHash,bytes32 committee,bytes32 nextCommittee)"
        );
        bytes memory domain = abi.encode(domainType, keccak256("Roundtable Bridge"), keccak256("1"), block.chainid, verifier);
        return keccak256(bytes.concat(hex"1901", keccak256(domain), keccak256(abi.encode(outputType, output))));
    }

    function vote(uint256 key, bytes32 digest) internal pure returns (bytes memory) {
        (uint8 v, bytes32 r, bytes32 s) = vm.sign(key, digest);
        return abi.encodePacked(r, s, v);
    }

    /// The last members sign, which costs the most gas.
    function votes(bytes32 digest, uint256 count) internal view returns (bytes memory all) {
        for (uint256 i = seats - count; i < seats; i++) all = bytes.concat(all, vote(firstKey + i, digest));
    }

    function certify(Portal.Output memory output) internal view returns (bytes memory) {
        return votes(digestOf(output, address(portal)), 2 * seats / 3 + 1);
    }

    function submit(Portal.Output memory output) internal {
        portal.submit(output, members(), certify(output));
    }

    function storageProof(Portal.Withdrawal memory w) internal view returns (bytes[] memory proof) {
        (, proof) = trie.build(sent, keccak256(abi.encode(slotOf(w))));
    }

    function accountProof(address account) internal view returns (bytes[] memory proof) {
        (, proof) = trie.build(state, keccak256(abi.encodePacked(account)));
    }

    function freeze() internal {
        deposit(CAROL, CAROL, 0);
        (,,,, uint64 freezeAt,,) = portal.status();
        if (freezeAt > block.timestamp) vm.warp(freezeAt);
        portal.freeze();
    }
}
