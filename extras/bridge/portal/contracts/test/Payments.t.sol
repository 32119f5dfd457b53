// SPDX-License-Identifier: MIT
pragma solidity ^0.8.28;

import {Portal} from "../Portal.sol";
import {Table, vm} from "./Table.sol";

/// B5: withdrawals, the freeze, escapes and refunds.
contract Payments is Table {
    Portal.Withdrawal private toBob;
    Portal.Withdrawal private toWallet;

    /// In the first output, Alice has 7 ether and the wallet has 4. Alice has withdrawn 1 to Bob and 2 to the wallet.
    function setUp() external {
        found(4);
        deposit(ALICE, ALICE, 10 ether);
        deposit(address(wallet), aliasOf(address(wallet)), 4 ether);
        execute();
        execute();
        toBob = withdraw(ALICE, BOB, 1 ether);
        toWallet = withdraw(ALICE, address(wallet), 2 ether);
        submit(nextOutput());
    }

    function prove(Portal.Withdrawal memory w) private {
        portal.proveWithdrawalTransaction(w, number, roots, storageProof(w));
    }

    function escape(address account, bytes[] memory proof, bytes memory refusal) private {
        if (refusal.length > 0) vm.expectRevert(refusal);
        actAs(account);
        portal.escape(roots, proof);
    }

    function test_pays_a_proven_withdrawal_once() external {
        vm.expectRevert("Portal: not proven");
        portal.finalizeWithdrawalTransaction(toBob);
        prove(toBob);
        portal.finalizeWithdrawalTransaction(toBob);
        vm.assertEq(BOB.balance, 1 ether);
        submit(nextOutput());
        prove(toBob);
        vm.expectRevert("Portal: already paid");
        portal.finalizeWithdrawalTransaction(toBob);
    }

    function test_proves_each_of_many_withdrawals() external {
        for (uint256 i = 0; i < 20; i++) withdraw(ALICE, CAROL, 1);
        submit(nextOutput());
        for (uint256 i = 2; i < 22; i++) {
            prove(withdrawals[i]);
            portal.finalizeWithdrawalTransaction(withdrawals[i]);
        }
        vm.assertEq(CAROL.balance, 20);
    }

    function test_accepts_a_withdrawal_proof_against_an_older_output() external {
        (Portal.OutputRootProof memory first, bytes[] memory proof) = (roots, storageProof(toBob));
        withdraw(ALICE, CAROL, 1);
        submit(nextOutput());
        portal.proveWithdrawalTransaction(toBob, 1, first, proof);
        portal.finalizeWithdrawalTransaction(toBob);
    }

    function test_refuses_a_changed_withdrawal() external {
        bytes[] memory proof = storageProof(toBob);
        prove(toBob);
        for (uint256 field = 0; field < 6; field++) {
            Portal.Withdrawal memory w = toBob;
            if (field == 0) w.nonce++;
            if (field == 1) w.sender = CAROL;
            if (field == 2) w.target = CAROL;
            if (field == 3) w.value++;
            if (field == 4) w.gasLimit--;
            if (field == 5) w.data = "changed";
            // A proof that ends in an empty branch fails in the RLP decoder, with another error.
            vm.expectRevert();
            portal.proveWithdrawalTransaction(w, 1, roots, proof);
            vm.expectRevert("Portal: not proven");
            portal.finalizeWithdrawalTransaction(w);
        }
    }

    function test_refuses_a_proof_against_roots_that_were_not_submitted() external {
        Portal.Withdrawal memory w = withdraw(ALICE, BOB, 5 ether);
        nextOutput();
        bytes[] memory proof = storageProof(w);
        for (uint256 index = 0; index < 3; index++) {
            vm.expectRevert("Portal: not the output's roots");
            portal.proveWithdrawalTransaction(w, index, roots, proof);
        }
    }

    function test_refuses_a_withdrawal_to_the_portal_itself() external {
        Portal.Withdrawal memory w = withdraw(ALICE, address(portal), 1);
        submit(nextOutput());
        bytes[] memory proof = storageProof(w);
        vm.expectRevert("Portal: the portal cannot be a target");
        portal.proveWithdrawalTransaction(w, 2, roots, proof);
    }

    function test_a_failed_withdrawal_can_be_retried_and_its_recipient_sees_the_l2_sender() external {
        prove(toWallet);
        wallet.onPayment("", true);
        vm.expectRevert("Portal: the call failed");
        portal.finalizeWithdrawalTransaction(toWallet);
        wallet.onPayment("", false);
        portal.finalizeWithdrawalTransaction(toWallet);
        vm.assertEq(address(wallet).balance, 2 ether);
        vm.assertEq(wallet.sawSender(), ALICE);
        vm.assertEq(portal.l2Sender(), address(0xdead));
    }

    function test_a_withdrawal_reverts_unless_its_recipient_gets_the_requested_gas() external {
        prove(toWallet);
        bytes memory data = abi.encodeCall(portal.finalizeWithdrawalTransaction, toWallet);
        bool success;
        for (uint256 gas = 50_000; !success; gas += 1000) (success,) = address(portal).call{gas: gas}(data);
        vm.assertLe(toWallet.gasLimit, wallet.sawGas());
    }

    function test_refuses_reentrancy_during_a_withdrawal_or_an_escape() external {
        deposit(BOB, BOB, 1 ether);
        freeze();
        prove(toBob);
        prove(toWallet);
        bytes[] memory proof = accountProof(aliasOf(address(wallet)));
        wallet.onPayment(abi.encodeCall(portal.escape, (roots, proof)), false);
        portal.finalizeWithdrawalTransaction(toWallet);
        vm.assertEq(wallet.callbackError(), "Portal: reentry");
        wallet.onPayment(abi.encodeCall(portal.finalizeWithdrawalTransaction, toBob), false);
        escape(address(wallet), proof, "");
        vm.assertEq(wallet.callbackError(), "Portal: reentry");
        vm.assertEq(wallet.sawSender(), address(0xdead));
        vm.assertEq(address(wallet).balance + BOB.balance, 6 ether);
    }

    function test_a_withdrawal_recipient_may_deposit_from_its_callback() external {
        prove(toWallet);
        wallet.onPayment(abi.encodeCall(portal.depositTransaction, (BOB, 0, 100_000, false, "")), false);
        portal.finalizeWithdrawalTransaction(toWallet);
        vm.assertEq(portal.deposits(2, 1)[0].sender, address(wallet));
    }

    function test_the_l2_contract_refuses_a_withdrawal_with_too_much_gas_or_data() external {
        passer.initiateWithdrawal(BOB, 10_000_000, new bytes(16_384));
        vm.expectRevert("Passer: want at most 10000000 gas");
        passer.initiateWithdrawal(BOB, 10_000_001, "");
        vm.expectRevert("Passer: want at most 16 KiB of data");
        passer.initiateWithdrawal(BOB, 0, new bytes(16_385));
    }

    function test_portal_cannot_be_frozen_until_a_deposit_is_overdue() external {
        vm.warp(100_000);
        vm.expectRevert("Portal: no deposit is overdue");
        portal.freeze();
        deposit(BOB, BOB, 1);
        vm.warp(100_000 + DEADLINE - 1);
        deposit(BOB, BOB, 1);
        vm.expectRevert("Portal: no deposit is overdue");
        portal.freeze();
        vm.warp(100_000 + DEADLINE);
        portal.freeze();
    }

    function test_only_an_output_that_executes_the_overdue_deposit_prevents_freezing_the_portal() external {
        deposit(BOB, BOB, 1);
        (,,,, uint64 due,,) = portal.status();
        vm.warp(due);
        submit(nextOutput());
        (,,,, uint64 stillDue,,) = portal.status();
        vm.assertEq(stillDue, due);
        execute();
        submit(nextOutput());
        vm.expectRevert("Portal: no deposit is overdue");
        portal.freeze();
    }

    function test_a_frozen_portal_refuses_deposits_and_outputs() external {
        freeze();
        vm.expectRevert("Portal: frozen");
        portal.depositTransaction(BOB, 0, 21_000, false, "");
        Portal.Output memory output = nextOutput();
        (address[] memory list, bytes memory signatures) = (members(), certify(output));
        vm.expectRevert("Portal: frozen");
        portal.submit(output, list, signatures);
    }

    function test_refuses_escapes_and_refunds_before_the_freeze() external {
        deposit(BOB, BOB, 1);
        escape(ALICE, accountProof(ALICE), "Portal: not frozen");
        vm.expectRevert("Portal: not frozen");
        portal.refund(2);
    }

    function test_escapes_and_open_withdrawals_add_up_to_the_deposits() external {
        freeze();
        escape(ALICE, accountProof(ALICE), "");
        escape(ALICE, accountProof(ALICE), "Portal: already paid");
        escape(address(wallet), accountProof(aliasOf(address(wallet))), "");
        for (uint256 i = 0; i < 2; i++) {
            prove(withdrawals[i]);
            portal.finalizeWithdrawalTransaction(withdrawals[i]);
        }
        vm.assertEq(ALICE.balance, 7 ether);
        vm.assertEq(address(wallet).balance, 6 ether);
        vm.assertEq(address(portal).balance, 0);
    }

    function test_refuses_an_escape_with_the_proof_of_another_account() external {
        freeze();
        escape(BOB, accountProof(ALICE), "Portal: false proof");
        // A contract on the L1 does not own the L2 account that has its address. The trie has no branch for its alias.
        vm.etch(ALICE, hex"00");
        bytes[] memory proof = accountProof(ALICE);
        vm.expectRevert(abi.encodeWithSignature("RLPInvalidEncoding()"));
        vm.prank(ALICE, BOB);
        portal.escape(roots, proof);
    }

    function test_an_eip7702_account_can_escape_in_a_sponsored_transaction_and_is_paid_only_once() external {
        freeze();
        vm.etch(ALICE, abi.encodePacked(hex"ef0100", wallet));
        bytes[] memory proof = accountProof(ALICE);
        vm.prank(ALICE, BOB);
        portal.escape(roots, proof);
        vm.assertEq(ALICE.balance, 7 ether);
        escape(ALICE, proof, "Portal: already paid");
    }

    function test_refuses_an_escape_from_an_older_output() external {
        (Portal.OutputRootProof memory first, bytes[] memory proof) = (roots, accountProof(ALICE));
        withdraw(ALICE, BOB, 7 ether);
        submit(nextOutput());
        freeze();
        roots = first;
        escape(ALICE, proof, "Portal: not the output's roots");
    }

    function test_refunds_a_deposit_that_the_l2_executed_after_the_last_output() external {
        deposit(BOB, ALICE, 3 ether);
        execute();
        freeze();
        portal.refund(2);
        escape(ALICE, accountProof(ALICE), "");
        vm.assertEq(BOB.balance, 3 ether);
        vm.assertEq(ALICE.balance, 7 ether);
        vm.expectRevert("Portal: already paid");
        portal.refund(2);
    }

    function test_refuses_the_refund_of_an_executed_or_unknown_deposit() external {
        freeze();
        vm.expectRevert("Portal: the deposit was executed");
        portal.refund(1);
        vm.expectRevert("Portal: no such deposit");
        portal.refund(3);
    }

    function test_refunds_a_contract_and_not_its_alias_even_without_any_output() external {
        found(4);
        deposit(address(wallet), BOB, 5);
        freeze();
        portal.refund(0);
        vm.assertEq(address(wallet).balance, 5);
        escape(ALICE, accountProof(ALICE), "Portal: not the output's roots");
    }
}
