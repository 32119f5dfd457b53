//! Exports the methods of `Engine` (types.ts) to engine.ts. revm executes under the rules of Osaka.
mod calls;
mod deposit;
mod host;
mod machine;
mod precompiles;
mod rehearsal;
mod sender;
mod tracer;
mod transaction;
mod trie;
mod world;

use alloy_consensus::Receipt;
use alloy_eips::eip4895::Withdrawal;
use alloy_trie::{EMPTY_ROOT_HASH, root::ordered_trie_root_encoded};
use host::{Input, Output, serve};
use machine::{Executed, Skipped, evm_of, gas_before_refunds, run_system_calls, transact};
use precompiles::Tariff;
use revm::ExecuteCommitEvm;
use revm::context_interface::result::ExecutionResult;
use revm::primitives::{B256, Bytes, alloy_primitives::Bloom, keccak256};
use revm::state::AccountInfo;
use world::{World, bytecode_of};

const REVERT_BYTES_MAX: usize = 1024;

#[unsafe(no_mangle)]
extern "C" fn genesis() -> *const u8 {
    serve(|input, output| {
        let mut world = World::at(EMPTY_ROOT_HASH);
        while input.has_more() {
            let (address, balance, nonce, code) = (input.address(), input.word(), input.number(), input.bytes());
            let bytecode = bytecode_of(Bytes::copy_from_slice(code));
            world.set_account(address, AccountInfo::new(balance, nonce, keccak256(code), bytecode));
            world.override_slots(address, true, input.list(|input| (input.hash(), input.word())));
        }
        world.finish(output);
    })
}

/// The result is empty for an invalid transaction.
#[unsafe(no_mangle)]
extern "C" fn recover() -> *const u8 {
    serve(|input, output| {
        let raw = input.bytes();
        if let Some(sender) = transaction::decode(raw).and_then(|transaction| sender::recover(&transaction)) {
            output.bytes(keccak256(raw)).bytes(sender);
        }
    })
}

/// What E11 asks of a whole execution. work.ts describes the fields.
struct Metering {
    keyless: bool,
    work_max: u64,
    unpaid_work_max: u64,
    skip_work: u64,
    skip_byte_work: u64,
}

#[unsafe(no_mangle)]
extern "C" fn execute() -> *const u8 {
    serve(|input, output| {
        let mut evm = evm_of(input);
        run_system_calls(&mut evm, input);
        let metering = Metering {
            keyless: input.flag(),
            work_max: input.number(),
            unpaid_work_max: input.number(),
            skip_work: input.number(),
            skip_byte_work: input.number(),
        };
        evm.precompiles.tariff = input.optional(Tariff::read);
        let withdrawals = input.list(|input| Withdrawal {
            index: input.number(),
            validator_index: 0,
            address: input.address(),
            amount: input.number(),
        });
        let (mut included, mut receipts, mut bloom, mut gas_used) = (Vec::new(), Vec::new(), Bloom::ZERO, 0);
        // No gas pays for surcharges and for skipped transactions.
        let (mut paid_work, mut unpaid_work) = (0, 0);
        let gas_limit = evm.ctx.block.gas_limit;
        while input.has_more() && paid_work + unpaid_work < metering.work_max && unpaid_work < metering.unpaid_work_max
        {
            let (raw, sender) = (input.bytes(), input.address());
            let (transaction, mint) = transaction::prepare(raw, sender, gas_limit);
            if transaction.gas_limit <= gas_limit && transaction.gas_limit > gas_limit - gas_used {
                break;
            }
            let (kind, raw_bytes) = (transaction.tx_type, raw.len() as u64);
            let result = match (mint, transaction.chain_id) {
                (Some(mint), _) => Ok(deposit::run(&mut evm, transaction, mint, raw_bytes, false)),
                // Such a transaction can be replayed on every table.
                (None, None) if !metering.keyless => Err(Skipped { reason: "wrong-chain", work: 0 }),
                _ => transact(&mut evm, transaction, raw_bytes, false),
            };
            match result {
                Err(Skipped { reason, work }) => {
                    output.bytes("skipped").bytes(reason);
                    unpaid_work += work + metering.skip_work + metering.skip_byte_work * raw_bytes;
                }
                Ok(Executed { result, changes, surcharge }) => {
                    evm.commit(changes);
                    paid_work += gas_before_refunds(&result);
                    unpaid_work += surcharge;
                    let (success, gas) = (result.is_success(), result.tx_gas_used());
                    let reverted = result.output().filter(|_| !success).map_or(&[][..], |data| data);
                    output.bytes("included").number(success.into()).number(gas);
                    output.bytes(&reverted[..reverted.len().min(REVERT_BYTES_MAX)]);
                    let logs = if success { result.into_logs() } else { Vec::new() };
                    output.list(logs.iter(), Output::log);
                    gas_used += gas;
                    let receipt = Receipt { status: success.into(), cumulative_gas_used: gas_used, logs }.with_bloom();
                    bloom |= receipt.logs_bloom;
                    // EIP-2718. As before the OP Stack's Canyon fork, a deposit's receipt has no further fields.
                    receipts.push([if kind == 0 { vec![] } else { vec![kind] }, alloy_rlp::encode(receipt)].concat());
                    included.push(raw);
                }
            }
        }
        output.bytes("end").bytes(ordered_trie_root_encoded(&included)).bytes(ordered_trie_root_encoded(&receipts));
        let mut world = evm.ctx.journaled_state.database;
        for withdrawal in &withdrawals {
            world.credit(withdrawal.address, withdrawal.amount_wei());
        }
        let encoded: Vec<_> = withdrawals.iter().map(alloy_rlp::encode).collect();
        output.bytes(ordered_trie_root_encoded(&encoded)).bytes(bloom).number(gas_used);
        output.number(if evm.precompiles.tariff.is_some() { paid_work + unpaid_work } else { 0 });
        world.finish(output);
    })
}

#[unsafe(no_mangle)]
extern "C" fn call() -> *const u8 {
    serve(|input, output| {
        let mut evm = evm_of(input);
        let (call, raw_bytes) = calls::prepare_call(&mut evm, input);
        match transact(&mut evm, call, raw_bytes, false).map(|executed| executed.result) {
            Err(skipped) => output.bytes("invalid").bytes(skipped.reason),
            Ok(ExecutionResult::Halt { reason, .. }) => output.bytes("halt").bytes(reason.to_string()),
            Ok(result) => output
                .bytes(if result.is_success() { "success" } else { "revert" })
                .bytes(result.output().cloned().unwrap_or_default())
                .number(result.tx_gas_used())
                .number(result.gas().final_refunded()),
        };
    })
}

#[unsafe(no_mangle)]
extern "C" fn rehearse() -> *const u8 {
    serve(rehearsal::rehearse)
}

#[unsafe(export_name = "listRoot")]
extern "C" fn list_root() -> *const u8 {
    serve(|input, output| {
        output.bytes(ordered_trie_root_encoded(&input.list(Input::bytes)));
    })
}

#[unsafe(no_mangle)]
extern "C" fn account() -> *const u8 {
    serve(|input, output| {
        let account = World::at(input.hash()).account(input.address());
        output.number(account.nonce).bytes(B256::from(account.balance));
        output.bytes(account.storage_root).bytes(account.code_hash);
    })
}

#[unsafe(no_mangle)]
extern "C" fn code() -> *const u8 {
    serve(|input, output| {
        let mut world = World::at(input.hash());
        let hash = world.account(input.address()).code_hash;
        output.bytes(world.code(hash).original_byte_slice());
    })
}

#[unsafe(no_mangle)]
extern "C" fn storage() -> *const u8 {
    serve(|input, output| {
        output.bytes(B256::from(World::at(input.hash()).slot(input.address(), input.hash())));
    })
}

#[unsafe(no_mangle)]
extern "C" fn proof() -> *const u8 {
    serve(|input, output| {
        let (mut world, address) = (World::at(input.hash()), input.address());
        let mut prove = |mut trie: trie::Trie, key: &[u8]| {
            let mut nodes = Vec::new();
            trie.get(key, |node| nodes.push(node.to_vec()));
            output.list(nodes.iter(), Output::bytes);
        };
        prove(world.account_trie(), address.as_slice());
        let root = world.account(address).storage_root;
        while input.has_more() {
            prove(world.storage_trie(address, root), input.hash().as_slice());
        }
    })
}
