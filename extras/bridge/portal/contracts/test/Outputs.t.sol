// SPDX-License-Identifier: MIT
pragma solidity ^0.8.28;

import {Portal} from "../Portal.sol";
import {Table, vm} from "./Table.sol";

/// B5: which deposits and outputs the portal takes.
contract Outputs is Table {
    event log_named_uint(string name, uint256 value);

    string private constant STRANGER = "Portal: a signer is no member, or out of order";
    Portal.Output private output;

    function setUp() external {
        found(4);
        deposit(ALICE, ALICE, 1 ether);
        execute();
        output = nextOutput();
    }

    function refuses(bytes memory signatures, string memory reason) private {
        address[] memory list = members();
        vm.expectRevert(bytes(reason));
        portal.submit(output, list, signatures);
    }

    function test_portal_accepts_an_output_signed_by_a_quorum() external {
        submit(output);
        (uint64 newest, uint64 l2Block, uint64 done, uint64 count, uint64 freezeAt,,) = portal.status();
        require(newest == 1 && l2Block == 10 && done == 1 && count == 1 && freezeAt == 0);
        require(portal.getL2Output(1).outputRoot == output.outputRoot);
    }

    function test_output_numbers_may_be_skipped_and_lookups_return_the_newest_output() external {
        submit(output);
        nextOutput();
        submit(nextOutput());
        vm.assertEq(portal.getL2OutputIndexAfter(1), 3);
        vm.assertEq(portal.getL2OutputIndexAfter(30), 3);
        vm.expectRevert("L2OutputOracle: cannot get output for a block that has not been proposed");
        portal.getL2OutputIndexAfter(31);
    }

    function test_refuses_one_vote_less_than_a_quorum() external {
        uint8[6] memory sizes = [1, 2, 3, 4, 7, 64];
        uint8[6] memory quorums = [1, 2, 3, 3, 5, 43];
        for (uint256 i = 0; i < sizes.length; i++) {
            found(sizes[i]);
            executed = 0;
            output = nextOutput();
            bytes32 digest = digestOf(output, address(portal));
            refuses(votes(digest, quorums[i] - 1), "Portal: want exactly a quorum of signatures");
            portal.submit(output, members(), votes(digest, quorums[i]));
        }
    }

    function test_refuses_an_output_with_a_duplicate_signer() external {
        bytes32 digest = digestOf(output, address(portal));
        refuses(bytes.concat(vote(100, digest), vote(101, digest), vote(101, digest)), STRANGER);
        refuses(bytes.concat(vote(100, digest), vote(101, digest), vote(100, digest)), STRANGER);
    }

    function test_refuses_a_signer_or_a_list_from_outside_the_committee() external {
        bytes32 digest = digestOf(output, address(portal));
        refuses(bytes.concat(vote(100, digest), vote(101, digest), vote(999, digest)), STRANGER);
        firstKey = 200;
        refuses(certify(output), "Portal: not the committee's members");
    }

    function test_a_validator_without_a_registered_bridge_key_cannot_sign() external {
        address[] memory list = members();
        list[3] = address(0);
        output.nextCommittee = hashOf(list);
        submit(output);
        output = nextOutput();
        output.committee = hashOf(list);
        bytes32 digest = digestOf(output, address(portal));
        bytes memory two = bytes.concat(vote(100, digest), vote(101, digest));
        vm.expectRevert(abi.encodeWithSignature("ECDSAInvalidSignature()"));
        portal.submit(output, list, bytes.concat(two, new bytes(65)));
        portal.submit(output, list, bytes.concat(two, vote(102, digest)));
    }

    function test_refuses_the_votes_of_another_network_or_l1() external {
        refuses(votes(digestOf(output, address(new Portal("other", output.committee, DEADLINE))), 3), STRANGER);
        bytes memory signatures = certify(output);
        vm.chainId(5);
        refuses(signatures, STRANGER);
    }

    function test_refuses_an_output_that_was_changed_after_signing() external {
        bytes memory signatures = certify(output);
        Portal.Output memory signed = output;
        for (uint256 field = 0; field < 5; field++) {
            output = signed;
            if (field == 0) output.outputRoot = "changed";
            if (field == 1) output.number++;
            if (field == 2) output.l2BlockNumber++;
            if (field == 3) output.nextCommittee = "changed";
            if (field == 4) (output.deposits, output.inboxHash) = (0, 0);
            refuses(signatures, STRANGER);
        }
    }

    function test_refuses_an_output_whose_number_is_not_above_the_newest() external {
        submit(nextOutput());
        refuses(certify(output), "Portal: old output");
        output.number = 2;
        refuses(certify(output), "Portal: old output");
    }

    function test_refuses_outputs_of_a_former_committee_or_a_committee_not_yet_installed() external {
        Portal.Output memory handover = output;
        firstKey = 200;
        handover.nextCommittee = hashOf(members());
        output = nextOutput();
        refuses(certify(output), "Portal: not the present committee");
        firstKey = 100;
        submit(handover);
        refuses(certify(output), "Portal: not the committee's members");
        output = nextOutput();
        refuses(certify(output), "Portal: not the present committee");
        firstKey = 200;
        submit(nextOutput());
    }

    function test_refuses_an_output_whose_deposit_hash_or_count_is_wrong() external {
        output.inboxHash = "invented";
        refuses(certify(output), "Portal: false inbox");
        (output.deposits, output.inboxHash) = (2, 0);
        refuses(certify(output), "Portal: false inbox");
    }

    function test_refuses_an_output_with_fewer_executed_deposits_than_the_previous_output() external {
        submit(output);
        executed = 0;
        output = nextOutput();
        refuses(certify(output), "Portal: fewer deposits than before");
    }

    function test_portal_cannot_be_deployed_on_mainnet() external {
        vm.chainId(1);
        vm.expectRevert("Portal: for test networks only");
        new Portal("network", "committee", DEADLINE);
    }

    function test_refuses_a_deposit_that_creates_a_contract_or_breaks_the_gas_data_or_value_limits() external {
        portal.depositTransaction(BOB, 0, 1_000_000, false, new bytes(16_384));
        vm.expectRevert("Portal: want 21000 to 1000000 gas");
        portal.depositTransaction(BOB, 0, 1_000_001, false, "");
        vm.expectRevert("Portal: want 21000 to 1000000 gas");
        portal.depositTransaction(BOB, 0, 20_999, false, "");
        vm.expectRevert("Portal: want at most 16 KiB of data");
        portal.depositTransaction(BOB, 0, 21_000, false, new bytes(16_385));
        vm.expectRevert("Portal: a deposit cannot create a contract");
        portal.depositTransaction(address(0), 0, 21_000, true, "");
        vm.deal(address(this), 1 << 128);
        vm.expectRevert("Portal: too much ether");
        portal.depositTransaction{value: 1 << 128}(BOB, 0, 21_000, false, "");
    }

    /// Zero if the portal has refused the deposit.
    function gasOfDeposit(uint64 gasLimit, uint256 gas) private returns (uint256) {
        try portal.depositTransaction{gas: gas}(BOB, 0, gasLimit, false, "") {
            return vm.lastCallGas().used;
        } catch {
            return 0;
        }
    }

    function test_a_deposit_costs_extra_gas_only_during_a_backlog_of_deposits() external {
        gasOfDeposit(1_000_000, 200_000);
        uint256 usual = gasOfDeposit(1_000_000, 200_000);
        for (uint256 i = 2; i < 10; i++) vm.assertEq(gasOfDeposit(1_000_000, 200_000), usual);
        vm.expectRevert("Portal: too little gas for the backlog of deposits");
        portal.depositTransaction{gas: 200_000}(BOB, 0, 1_000_000, false, "");
        vm.assertEq((gasOfDeposit(100_000, 1_000_000) - usual + 500) / 1_000, 100);
        vm.warp(block.timestamp + 1);
        vm.assertLe(gasOfDeposit(100_000, 1_000_000), usual);
    }

    /// Counts the deposits with the least gas limit that the portal takes before it charges a price.
    function freeDeposits(bytes memory data) private returns (uint256 count) {
        vm.warp(block.timestamp + 100);
        for (uint256 usual; count < 500; count++) {
            portal.depositTransaction(BOB, 0, 21_000, false, data);
            uint256 used = vm.lastCallGas().used;
            if (count > 0 && used > usual + 40_000) break;
            usual = used;
        }
    }

    function test_the_congestion_charge_starts_after_200_empty_or_18_maximum_size_deposits() external {
        vm.assertEq(freeDeposits(""), 200);
        vm.assertEq(freeDeposits(new bytes(16_384)), 18);
    }

    /// For ten minutes, the flood fills blocks of 12,000,000 gas, one in 12 seconds.
    function test_during_a_deposit_flood_the_backlog_is_bounded_and_a_small_deposit_stays_affordable() external {
        uint256 accepted = 0;
        for (uint256 time = 12; time <= 600; time += 12) {
            vm.warp(1_000 + time);
            uint256 left = 12_000_000;
            for (uint256 used; (used = gasOfDeposit(1_000_000, left)) > 0; left -= used) accepted += 1_000_000;
            vm.assertLe(accepted, time * 250_000 + 50_000_000);
        }
        vm.assertLe(150_000_000, accepted);
        require(gasOfDeposit(100_000, 600_000) > 0);
    }

    function test_a_depositor_address_is_aliased_for_a_contract_but_not_for_an_eip7702_account() external {
        vm.etch(BOB, abi.encodePacked(hex"ef0100", wallet));
        address[3] memory payers = [ALICE, BOB, address(wallet)];
        for (uint256 i = 0; i < payers.length; i++) {
            vm.deal(payers[i], 5);
            vm.prank(payers[i], ALICE);
            (bool success,) = address(portal).call{value: 5}("");
            require(success);
            expectDeposit(onL2(payers[i]), onL2(payers[i]), 5);
            execute();
            submit(nextOutput());
        }
    }

    function test_portal_returns_the_l1_block_and_position_of_each_deposit() external {
        deposit(BOB, BOB, 1);
        vm.roll(77);
        deposit(BOB, BOB, 2);
        Portal.Deposit[] memory list = portal.deposits(1, 64);
        require(list.length == 2 && list[0].position == 1 && list[1].position == 0 && list[1].blockNumber == 77);
        require(portal.deposits(0, 1).length == 1 && portal.deposits(9, 64).length == 0);
    }

    /// forge-config: default.isolate = true
    function test_an_output_of_4_seats_costs_at_most_130k_gas() external {
        vm.assertLe(steadyGas(4), 130_000);
    }

    /// forge-config: default.isolate = true
    function test_an_output_of_64_seats_costs_at_most_400k_gas() external {
        vm.assertLe(steadyGas(64), 400_000);
    }

    /// In isolation, a call is a whole transaction with cold storage.
    function steadyGas(uint256 size) private returns (uint256 gas) {
        found(size);
        delete inbox;
        executed = 0;
        for (uint256 i = 0; i < 2; i++) {
            deposit(ALICE, ALICE, 1);
            execute();
            submit(nextOutput());
            gas = vm.lastCallGas().used;
        }
        emit log_named_uint("gas", gas);
    }
}
