//! Runs a deposit (B3): the OP Stack's transaction of type 0x7e, which only the derivation makes.
use crate::machine::{Evm, Executed, transact};
use alloy_rlp::{Decodable, Header};
use revm::ExecuteEvm;
use revm::context::TxEnv;
use revm::context_interface::result::{ExecutionResult, HaltReason, OutOfGasError, ResultGas};
use revm::context_interface::{JournalTr, journaled_state::account::JournaledAccountTr};
use revm::primitives::{Address, B256, TxKind, U256};

pub const TYPE: u8 = 0x7e;

/// Reads `rlp([sourceHash, from, to, mint, value, gas, isSystemTx, data])`, and returns the call and the mint.
/// revm checks neither the fee nor the chain ID of a type that it does not know.
pub fn decode(mut encoded: &[u8], block_gas_limit: u64) -> alloy_rlp::Result<(TxEnv, U256)> {
    let fields = &mut Header::decode_bytes(&mut encoded, true)?;
    B256::decode(fields)?;
    let (caller, kind) = (Address::decode(fields)?, TxKind::Call(Address::decode(fields)?));
    let (mint, value) = (U256::decode(fields)?, U256::decode(fields)?);
    let gas_limit = u64::decode(fields)?.min(block_gas_limit);
    bool::decode(fields)?;
    let data = Decodable::decode(fields)?;
    Ok((TxEnv { tx_type: TYPE, caller, kind, value, gas_limit, data, chain_id: None, ..TxEnv::default() }, mint))
}

/// Where another transaction would be skipped, a deposit fails and uses all its gas. It keeps its mint and its nonce.
pub fn run(evm: &mut Evm, call: TxEnv, mint: U256, raw_bytes: u64, is_traced: bool) -> Executed {
    let (sender, recorded_bytes) = (call.caller, evm.inspector.events.len());
    let checks = evm.ctx.cfg.clone();
    evm.ctx.cfg.disable_nonce_check = true;
    evm.ctx.cfg.disable_eip3607 = true;
    let Ok(mut account) = evm.ctx.journaled_state.load_account_mut(sender);
    account.incr_balance(mint);
    let result = transact(evm, call, raw_bytes, is_traced);
    evm.ctx.cfg = checks;

    result.unwrap_or_else(|skipped| {
        if is_traced {
            evm.inspector.replace_with_failure(recorded_bytes, &evm.ctx.tx, skipped.reason);
        }
        // The mint has been discarded with the call.
        let Ok(mut account) = evm.ctx.journaled_state.load_account_mut(sender);
        account.incr_balance(mint);
        account.bump_nonce();
        let gas = ResultGas::default().with_total_gas_spent(evm.ctx.tx.gas_limit);
        let byte_work = evm.precompiles.tariff.as_ref().map_or(0, |tariff| tariff.byte_work);
        Executed {
            result: ExecutionResult::Halt { reason: HaltReason::OutOfGas(OutOfGasError::Basic), gas, logs: Vec::new() },
            changes: evm.finalize(),
            surcharge: skipped.work + byte_work * raw_bytes,
        }
    })
}
