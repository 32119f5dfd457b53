//! Exports the methods of `Engine` (types.ts) to engine.ts. revm executes under the rules of Osaka.
mod curve;
mod host;
mod sender;
mod transaction;
mod trie;
mod world;

use alloy_consensus::{Receipt, ReceiptEnvelope, Transaction};
use alloy_eips::eip4895::Withdrawal;
use alloy_eips::eip7702::{Authorization, SignedAuthorization};
use alloy_eips::{Encodable2718, eip2935::HISTORY_STORAGE_ADDRESS, eip4788::BEACON_ROOTS_ADDRESS};
use alloy_trie::{EMPTY_ROOT_HASH, root::ordered_trie_root_encoded};
use core::convert::Infallible;
use host::{Input, Output, serve};
use revm::context::{BlockEnv, CfgEnv, TxEnv};
use revm::context_interface::either::Either;
use revm::context_interface::result::{EVMError, ExecutionResult};
use revm::context_interface::transaction::AccessListItem;
use revm::handler::MainnetContext;
use revm::primitives::{Address, B256, Bytes, Log, TxKind, alloy_primitives::Bloom, hardfork::SpecId, keccak256};
use revm::state::{AccountInfo, Bytecode};
use revm::{Context, ExecuteCommitEvm, ExecuteEvm, MainBuilder, MainContext, MainnetEvm, SystemCallCommitEvm};
use world::World;

type Evm = MainnetEvm<MainnetContext<World>>;

#[unsafe(no_mangle)]
extern "C" fn genesis() -> *const u8 {
    serve(|input, output| {
        let mut world = World::at(EMPTY_ROOT_HASH);
        while input.has_more() {
            let (address, balance, nonce, code) = (input.address(), input.word(), input.number(), input.bytes());
            let bytecode = Bytecode::new_raw(Bytes::copy_from_slice(code));
            world.set_account(address, AccountInfo::new(balance, nonce, keccak256(code), bytecode));
        }
        world.finish(output);
    })
}

/// The result is empty for an invalid transaction. `recover_signer` rejects a high `s` (EIP-2).
#[unsafe(no_mangle)]
extern "C" fn recover() -> *const u8 {
    serve(|input, output| {
        let raw = input.bytes();
        if let Some(sender) = transaction::decode(raw).and_then(|transaction| sender::recover(&transaction)) {
            output.bytes(keccak256(raw)).bytes(sender);
        }
    })
}

#[unsafe(no_mangle)]
extern "C" fn execute() -> *const u8 {
    serve(|input, output| {
        let mut evm = evm_of(input);
        // The contracts of EIP-7002 and EIP-7251 do nothing (systemContracts.ts), so the engine does not call them.
        for contract in [HISTORY_STORAGE_ADDRESS, BEACON_ROOTS_ADDRESS] {
            let result = evm.system_call_commit(contract, input.hash().into());
            assert!(result.is_ok_and(|result| result.is_success()), "a system call failed");
        }
        let withdrawals = input.list(|input| Withdrawal {
            index: input.number(),
            validator_index: 0,
            address: input.address(),
            amount: input.number(),
        });
        let (mut included, mut receipts, mut bloom, mut gas_used) = (Vec::new(), Vec::new(), Bloom::ZERO, 0);
        let gas_limit = evm.ctx.block.gas_limit;
        while input.has_more() {
            let (raw, sender) = (input.bytes(), input.address());
            let transaction = transaction::decode(raw).expect("a transaction does not decode");
            if transaction.gas_limit() <= gas_limit && transaction.gas_limit() > gas_limit - gas_used {
                break;
            }
            let result = match transaction.chain_id() {
                // Such a transaction could be replayed on every table.
                None => Err("wrong-chain"),
                Some(_) => evm.transact_commit(transaction::environment(&transaction, sender)).map_err(skip_reason),
            };
            match result {
                Err(reason) => _ = output.bytes("skipped").bytes(reason),
                Ok(result) => {
                    let (success, gas) = (result.is_success(), result.tx_gas_used());
                    let logs = if success { result.into_logs() } else { Vec::new() };
                    output.bytes("included").number(success.into()).number(gas).list(logs.iter(), write_log);
                    gas_used += gas;
                    let receipt = Receipt { status: success.into(), cumulative_gas_used: gas_used, logs }.with_bloom();
                    bloom |= receipt.logs_bloom;
                    receipts.push(ReceiptEnvelope::from_typed(transaction.tx_type(), receipt).encoded_2718());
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
        world.finish(output);
    })
}

/// As in geth's `eth_call`, the sender may be a contract, and the gas may exceed the limits of EIP-7825 and the block.
#[unsafe(no_mangle)]
extern "C" fn call() -> *const u8 {
    serve(|input, output| {
        let mut evm = evm_of(input);
        let cfg = &mut evm.ctx.cfg;
        cfg.disable_nonce_check = true;
        cfg.disable_eip3607 = true;
        cfg.disable_block_gas_limit = true;
        cfg.tx_gas_limit_cap = Some(u64::MAX);
        let call = call_of(input, cfg.chain_id);
        if call.gas_price == 0 {
            evm.ctx.block.basefee = 0;
        }
        while input.has_more() {
            override_account(input, &mut evm.ctx.journaled_state.database);
        }
        // Without a commit, because overrides can make accounts that `World::commit` rules out.
        match evm.transact_one(call).map_err(skip_reason) {
            Err(reason) => output.bytes("invalid").bytes(reason),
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

fn evm_of(input: &mut Input) -> Evm {
    let world = World::at(input.hash());
    let cfg = CfgEnv::new_with_spec(SpecId::OSAKA).with_chain_id(input.number());
    // The default has no excess blob gas and no difficulty.
    let block = BlockEnv {
        number: input.word(),
        beneficiary: input.address(),
        timestamp: input.word(),
        gas_limit: input.number(),
        basefee: input.number(),
        prevrandao: Some(input.hash()),
        ..BlockEnv::default()
    };
    Context::mainnet().with_db(world).with_cfg(cfg).with_block(block).build_mainnet()
}

fn call_of(input: &mut Input, chain_id: u64) -> TxEnv {
    let mut call = TxEnv {
        tx_type: 1,
        chain_id: Some(chain_id),
        caller: input.address(),
        kind: match input.bytes() {
            [] => TxKind::Create,
            to => TxKind::Call(Address::from_slice(to)),
        },
        data: Bytes::copy_from_slice(input.bytes()),
        value: input.word(),
        gas_limit: input.number(),
        gas_price: input.word().saturating_to(),
        ..TxEnv::default()
    };
    call.access_list.0 =
        input.list(|input| AccessListItem { address: input.address(), storage_keys: input.list(Input::hash) });
    call.authorization_list = input.list(|input| {
        let signed = Authorization { chain_id: input.word(), address: input.address(), nonce: input.number() };
        Either::Left(SignedAuthorization::new_unchecked(signed, input.word().to(), input.word(), input.word()))
    });
    if !call.authorization_list.is_empty() {
        call.tx_type = 4;
        call.gas_priority_fee = Some(call.gas_price);
    }
    call
}

/// An optional field is a list of at most one item.
fn override_account(input: &mut Input, world: &mut World) {
    let address = input.address();
    let old = world.account(address);
    let balance = input.list(Input::word).pop().unwrap_or(old.balance);
    let nonce = input.list(Input::number).pop().unwrap_or(old.nonce);
    let code = input.list(Input::bytes).pop().map(Bytes::copy_from_slice);
    let code_hash = code.as_ref().map_or(old.code_hash, keccak256);
    let code = code.map(|code| Bytecode::new_raw_checked(code.clone()).unwrap_or_else(|_| Bytecode::new_legacy(code)));
    world.set_account(address, AccountInfo { balance, nonce, code_hash, code, ..AccountInfo::default() });
    let clears_storage = input.number() == 1;
    world.override_slots(address, clears_storage, input.list(|input| (input.hash(), input.word())));
}

/// Only an invalid transaction has a reason. Any other error is the engine's, and must not skip the transaction.
fn skip_reason(error: EVMError<Infallible>) -> &'static str {
    match error {
        EVMError::Transaction(invalid) => transaction::skip_reason(invalid),
        error => panic!("{error}"),
    }
}

fn write_log<'a>(output: &'a mut Output, log: &Log) -> &'a mut Output {
    output.bytes(log.address).list(log.topics().iter(), Output::bytes).bytes(&log.data.data)
}
