//! Reads unsigned calls and their overrides.
use crate::host::Input;
use crate::machine::Evm;
use crate::precompiles::Tariff;
use crate::world::{World, bytecode_of};
use alloy_eips::eip7702::{Authorization, SignedAuthorization};
use revm::context::TxEnv;
use revm::context_interface::block::BlobExcessGasAndPrice;
use revm::context_interface::{either::Either, transaction::AccessListItem};
use revm::primitives::{Address, Bytes, TxKind, keccak256};
use revm::state::AccountInfo;

/// Changes the machine for a `Call` of types.ts. Returns the call and the length of its encoding as a transaction.
///
/// As in geth's `eth_call`, the sender may be a contract, and the gas may exceed the limits of EIP-7825 and the block.
pub fn prepare_call(evm: &mut Evm, input: &mut Input) -> (TxEnv, u64) {
    let cfg = &mut evm.ctx.cfg;
    cfg.disable_nonce_check = true;
    cfg.disable_eip3607 = true;
    cfg.disable_block_gas_limit = true;
    cfg.tx_gas_limit_cap = Some(u64::MAX);
    let call = call_of(input, cfg.chain_id);
    cfg.disable_base_fee = call.gas_price == 0;
    if !input.flag() && call.gas_price == 0 {
        evm.ctx.block.basefee = 0;
    }
    if let Some(blob_gasprice) = input.optional(|input| input.word().to()) {
        evm.ctx.block.blob_excess_gas_and_price = Some(BlobExcessGasAndPrice { excess_blob_gas: 0, blob_gasprice });
    }
    evm.precompiles.moved.extend(input.list(|input| (input.address(), input.optional(Input::address))));
    evm.precompiles.tariff = input.optional(Tariff::read);
    let raw_bytes = input.number();
    override_accounts(input, &mut evm.ctx.journaled_state.database);
    (call, raw_bytes)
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

pub fn override_accounts(input: &mut Input, world: &mut World) {
    for _ in 0..input.number() {
        let address = input.address();
        let old = world.account(address);
        let balance = input.optional(Input::word).unwrap_or(old.balance);
        let nonce = input.optional(Input::number).unwrap_or(old.nonce);
        let code = input.optional(Input::bytes).map(Bytes::copy_from_slice);
        let code_hash = code.as_ref().map_or(old.code_hash, keccak256);
        let code = code.map(bytecode_of);
        world.set_account(address, AccountInfo { balance, nonce, code_hash, code, ..AccountInfo::default() });
        let clears_storage = input.flag();
        world.override_slots(address, clears_storage, input.list(|input| (input.hash(), input.word())));
    }
}
