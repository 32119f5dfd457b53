//! Decodes transactions, and names the reasons for which revm rejects them.
use crate::deposit;
use alloy_consensus::{Transaction, TxEnvelope};
use alloy_eips::{Decodable2718, Encodable2718, Typed2718};
use revm::context::TxEnv;
use revm::context_interface::{either::Either, result::InvalidTransaction};
use revm::primitives::{Address, U256};

/// Accepts only the canonical encoding of a transaction of type 0, 1, 2 or 4.
pub fn decode(raw: &[u8]) -> Option<TxEnvelope> {
    let transaction = TxEnvelope::decode_2718_exact(raw).ok()?;
    (!transaction.is_eip4844() && transaction.encoded_2718() == raw).then_some(transaction)
}

/// For a transaction that `decode` accepts, or a deposit. Only a deposit has a mint.
pub fn prepare(raw: &[u8], sender: Address, block_gas_limit: u64) -> (TxEnv, Option<U256>) {
    if let [deposit::TYPE, fields @ ..] = raw {
        let (call, mint) = deposit::decode(fields, block_gas_limit).expect("a deposit does not decode");
        return (call, Some(mint));
    }
    (environment(&decode(raw).expect("a transaction does not decode"), sender), None)
}

fn environment(transaction: &TxEnvelope, caller: Address) -> TxEnv {
    let authorizations = transaction.authorization_list().unwrap_or_default();
    TxEnv {
        tx_type: transaction.ty(),
        caller,
        gas_limit: transaction.gas_limit(),
        gas_price: transaction.max_fee_per_gas(),
        gas_priority_fee: transaction.max_priority_fee_per_gas(),
        kind: transaction.kind(),
        value: transaction.value(),
        data: transaction.input().clone(),
        nonce: transaction.nonce(),
        chain_id: transaction.chain_id(),
        access_list: transaction.access_list().cloned().unwrap_or_default(),
        authorization_list: authorizations.iter().cloned().map(Either::Left).collect(),
        blob_hashes: Vec::new(),
        max_fee_per_blob_gas: 0,
    }
}

/// A `SkipReason` of types.ts.
pub fn skip_reason(error: &InvalidTransaction) -> &'static str {
    use InvalidTransaction::*;
    match error {
        NonceTooLow { .. } => "nonce-too-low",
        NonceTooHigh { .. } => "nonce-too-high",
        LackOfFundForMaxFee { .. } | OverflowPaymentInTransaction => "insufficient-funds",
        GasPriceLessThanBasefee => "fee-too-low",
        CallGasCostMoreThanGasLimit { .. } | GasFloorMoreThanGasLimit { .. } => "intrinsic-gas",
        CallerGasLimitMoreThanBlock | TxGasLimitGreaterThanCap { .. } => "gas-limit",
        InvalidChainId | MissingChainId => "wrong-chain",
        _ => "invalid",
    }
}
