// SPDX-License-Identifier: MIT
pragma solidity ^0.8.28;

import {Portal} from "../Portal.sol";
import {Table, vm} from "./Table.sol";

/// The committee is honest. The users try every payment at any time, also a second time and from within a payment.
contract Users is Table {
    /// Without this gift, a payment too many would fail for lack of ether, and go unnoticed.
    uint256 private constant GIFT = 1e30;

    address[4] private users = [ALICE, BOB, CAROL, address(wallet)];
    uint256 public received;
    uint256 private fees;
    uint256 private submittedFees;
    bool private frozen;
    mapping(uint256 index => address) private payers;
    mapping(bytes32 claim => uint256) private payments;
    bool public paidTwice;
    bool public paidAnother;

    constructor() {
        found(4);
        vm.deal(address(portal), GIFT);
    }

    function paid() public view returns (uint256) {
        return GIFT + received - address(portal).balance;
    }

    function depositFor(uint8 sender, uint8 to, uint64 mint, bool isExecuted) external {
        if (frozen) return;
        payers[inbox.length] = users[sender % 4];
        deposit(users[sender % 4], accounts[to % 4], mint);
        received += mint;
        while (isExecuted && executed < inbox.length) execute();
    }

    /// The L2 can go on after the freeze, until its seats have seen it.
    function payOnL2(uint8 sender, uint8 to, uint64 amount) external {
        uint256 value = amount % (balances[accounts[sender % 4]] + 1);
        balances[accounts[sender % 4]] -= value;
        balances[accounts[to % 4]] += value - value / 10;
        fees += value / 10;
    }

    function withdrawTo(uint8 sender, uint8 target, uint64 amount) external {
        withdraw(accounts[sender % 4], users[target % 4], amount % (balances[accounts[sender % 4]] + 1));
    }

    function relay() external {
        if (frozen) return;
        submit(nextOutput());
        submittedFees = fees;
    }

    /// Only a run with a history freezes early.
    function stall(uint8 chance) external {
        if (frozen || number < 2 || chance % 2 == 1) return;
        freeze();
        frozen = true;
    }

    function finalize(uint256 index) public {
        if (withdrawals.length == 0) return;
        Portal.Withdrawal memory w = withdrawals[index % withdrawals.length];
        try portal.proveWithdrawalTransaction(w, number, roots, storageProof(w)) {} catch {}
        attempt(CAROL, w.target, abi.encodeCall(portal.finalizeWithdrawalTransaction, w), abi.encode(w));
    }

    function escape(uint8 user) public {
        bytes memory data = abi.encodeCall(portal.escape, (roots, accountProof(accounts[user % 4])));
        attempt(users[user % 4], users[user % 4], data, abi.encode("escape", user % 4));
    }

    function refund(uint256 seed) public {
        uint64 index = uint64(seed % (inbox.length + 1));
        attempt(BOB, payers[index], abi.encodeCall(portal.refund, index), abi.encode("refund", index));
    }

    function attempt(address caller, address owed, bytes memory data, bytes memory claim) private {
        wallet.onPayment(data, false);
        uint256 sum = address(portal).balance + owed.balance;
        actAs(caller);
        (bool success,) = address(portal).call(data);
        if (success && ++payments[keccak256(claim)] > 1) paidTwice = true;
        if (address(portal).balance + owed.balance != sum) paidAnother = true;
    }

    /// Returns what the portal has kept, and the L2's fees up to the last output.
    function leaveAll() external returns (uint256, uint256) {
        if (!frozen) freeze();
        for (uint256 i = 0; i < withdrawals.length; i++) finalize(i);
        for (uint256 i = 0; i < inbox.length; i++) refund(i);
        for (uint8 user = 0; user < 4; user++) escape(user);
        return (received - paid(), submittedFees);
    }
}

/// B5: the portal never pays out more than it has received, and pays nothing twice or to the wrong account.
contract Solvency {
    struct Selection {
        address target;
        bytes4[] selectors;
    }

    Users private users;

    function setUp() external {
        users = new Users();
    }

    function targetContracts() external view returns (address[] memory list) {
        list = new address[](1);
        list[0] = address(users);
    }

    function excludeSelectors() external view returns (Selection[] memory list) {
        list = new Selection[](1);
        list[0] = Selection(address(users), new bytes4[](1));
        list[0].selectors[0] = Users.leaveAll.selector;
    }

    function invariant_pays_no_more_than_it_received_and_nothing_twice() public view {
        vm.assertLe(users.paid(), users.received());
        require(!users.paidTwice(), "paid twice");
        require(!users.paidAnother(), "paid another account");
    }

    /// After all users have left, the portal has exactly the L2's fees.
    function afterInvariant() external {
        (uint256 kept, uint256 fees) = users.leaveAll();
        vm.assertEq(kept, fees);
        invariant_pays_no_more_than_it_received_and_nothing_twice();
    }
}
