//! Runs the actions of a rehearsal (rehearsal.ts): transactions and calls whose results no block depends on.
use crate::calls::{override_accounts, prepare_call};
use crate::deposit;
use crate::host::{self, Input, Output};
use crate::machine::{Evm, Executed, Skipped, evm_of, gas_before_refunds, run_system_calls, transact};
use crate::precompiles::Tariff;
use crate::tracer::{Recording, Tracer};
use crate::transaction;
use crate::world::World;
use revm::DatabaseCommit;
use revm::context::TxEnv;
use revm::context_interface::transaction::AuthorizationTr;
use revm::primitives::{Address, B256, TxKind, U256};
use std::collections::BTreeSet;

pub fn rehearse(input: &mut Input, output: &mut Output) {
    let mut evm = evm_of(input);
    evm.precompiles.polls = true;
    evm.ctx.journaled_state.database.allows_overrides = true;
    evm.inspector.recording = Recording::read(input);
    let keeps_state = input.flag();
    while input.has_more() {
        match input.bytes() {
            b"system-calls" => run_system_calls(&mut evm, input),
            b"overrides" => override_accounts(input, &mut evm.ctx.journaled_state.database),
            b"credit" => evm.ctx.journaled_state.database.credit(input.address(), input.word()),
            b"transaction" => {
                let (raw, sender, is_traced) = (input.bytes(), input.address(), input.flag());
                evm.precompiles.tariff = input.optional(Tariff::read);
                let result = match transaction::prepare(raw, sender, evm.ctx.block.gas_limit) {
                    (call, Some(mint)) => Ok(deposit::run(&mut evm, call, mint, raw.len() as u64, is_traced)),
                    (signed, None) => transact(&mut evm, signed, 0, is_traced),
                };
                if is_traced {
                    end_trace(&mut evm, result);
                } else {
                    evm.ctx.journaled_state.database.commit(result.ok().expect("a replay has failed").changes);
                }
            }
            b"call" => {
                let (call, raw_bytes) = prepare_call(&mut evm, input);
                let result = transact(&mut evm, call, raw_bytes, true);
                end_trace(&mut evm, result);
            }
            _ => panic!("an action is unknown"),
        }
        host::poll(evm.inspector.events.len());
    }
    output.append(&evm.inspector.events).bytes("end");
    if keeps_state {
        evm.ctx.journaled_state.database.finish(output);
    }
}

/// Writes the result after the tracer's events, and the accounts that the transaction has touched.
fn end_trace(evm: &mut Evm, result: Result<Executed, Skipped>) {
    let (tracer, world) = (&mut evm.inspector, &mut evm.ctx.journaled_state.database);
    let Executed { result, changes, .. } = match result {
        Ok(executed) => executed,
        Err(skipped) => return tracer.abandon(skipped.reason),
    };
    tracer.events.bytes("result").number(result.tx_gas_used()).number(gas_before_refunds(&result));
    tracer.events.bytes(result.output().cloned().unwrap_or_default());

    let needs_authorities = tracer.recording.accesses || tracer.recording.accounts;
    let signed = evm.ctx.tx.authorization_list.iter().filter(|_| needs_authorities);
    let authorities: Vec<_> = signed.filter_map(|authorization| authorization.authority()).collect();
    tracer.events.list(authorities.iter(), Output::bytes);
    if tracer.recording.accounts {
        touch_participants(tracer, world, &evm.ctx.tx, authorities, evm.ctx.block.beneficiary);
    }
    let (touched, destroyed) = tracer.take_accounts();
    tracer.events.list(touched.iter(), |events, (address, slots)| {
        events.bytes(address).number(destroyed.contains(address).into()).list(slots.iter(), Output::bytes)
    });
    let mut write_accounts = |world: &mut World| {
        for (address, slots) in touched.iter().filter(|_| tracer.recording.accounts) {
            write_account(&mut tracer.events, world, *address, slots, tracer.recording.code);
        }
    };
    write_accounts(world);
    world.commit(changes);
    write_accounts(world);
}

/// The accounts that a transaction uses without an instruction.
fn touch_participants(tracer: &mut Tracer, world: &mut World, tx: &TxEnv, mut others: Vec<Address>, coinbase: Address) {
    others.extend([tx.caller, coinbase]);
    if let TxKind::Call(to) = tx.kind {
        let hash = world.account(to).code_hash;
        others.push(to);
        others.extend(world.code(hash).eip7702_address());
    }
    for address in others {
        tracer.touch(address, None);
    }
}

fn write_account(events: &mut Output, world: &mut World, address: Address, slots: &BTreeSet<B256>, with_code: bool) {
    let account = world.account(address);
    events.number(world.exists(address).into()).number(account.nonce).word(account.balance).bytes(account.code_hash);
    events.bytes(if with_code { world.code(account.code_hash).original_bytes() } else { Default::default() });
    for slot in slots {
        events.bytes(U256::to_be_bytes::<32>(&world.slot(address, *slot)));
    }
    host::poll(events.len());
}
