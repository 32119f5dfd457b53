//! Recovers a transaction's sender (SEC 1, version 2, section 4.1.6). The function of k256 also verifies the signature
//! against the recovered key, which doubles the time and cannot fail for a low `s`.
use crate::curve::{ORDER, Point, combine};
use alloy_consensus::TxEnvelope;
use revm::primitives::{Address, U256};

/// Rejects a high `s` (EIP-2).
pub fn recover(transaction: &TxEnvelope) -> Option<Address> {
    let signature = transaction.signature();
    let (r, s) = (signature.r(), signature.s());
    if r.is_zero() || r >= ORDER || s.is_zero() || s > ORDER >> 1 {
        return None;
    }
    let point = Point::with_x(r, signature.v())?;
    let digest = U256::from_be_bytes(transaction.signature_hash().0).reduce_mod(ORDER);
    let inverse = r.inv_mod(ORDER).expect("r is zero");
    // The point at infinity is no key.
    let key = combine(inverse.mul_mod(ORDER - digest, ORDER), inverse.mul_mod(s, ORDER), point)?;
    Some(Address::from_raw_public_key(&key.to_bytes()))
}
