//! Recovers a transaction's sender. alloy's `recover_signer` uses an older k256, which multiplies in constant time and then
//! verifies the signature against the recovered key, and so takes several times as long.
use alloy_consensus::TxEnvelope;
use k256::ecdsa::{RecoveryId, Signature, VerifyingKey};
use k256::elliptic_curve::scalar::IsHigh;
use revm::primitives::Address;

/// Rejects a high `s` (EIP-2). k256 rejects an `r` or `s` that is zero or not below the order, and the point at infinity.
pub fn recover(transaction: &TxEnvelope) -> Option<Address> {
    let signed = transaction.signature();
    let signature = Signature::from_scalars(signed.r().to_be_bytes::<32>(), signed.s().to_be_bytes::<32>()).ok()?;
    if signature.s().is_high().into() {
        return None;
    }
    let (digest, id) = (transaction.signature_hash(), RecoveryId::new(signed.v(), false));
    let key = VerifyingKey::recover_from_prehash(digest.as_slice(), &signature, id).ok()?;
    Some(Address::from_raw_public_key(&key.to_sec1_point(false).as_bytes()[1..]))
}
