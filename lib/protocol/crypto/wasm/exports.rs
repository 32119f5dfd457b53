//! Exports functions of curve25519-dalek, ed25519-zebra, hmac and sha2 to wasmCurve.ts. It has no arithmetic of its own.
//!
//! The caller writes the arguments of a function into the memory that `room` returns, one after the other, and finds
//! the result at the same place. A point, or a table of its multiples, is passed as it lies in memory, and is always
//! the result of an earlier call. A scalar has 32 bytes, little-endian.
use core::{cell::RefCell, convert::Infallible};
use curve25519_dalek::{
    EdwardsPoint, MontgomeryPoint, Scalar, edwards::CompressedEdwardsY, traits::VartimeMultiscalarMul,
};
use curve25519_dalek::{constants::ED25519_BASEPOINT_POINT, edwards::EdwardsBasepointTable, traits::BasepointTable};
use ed25519_zebra::{Signature, SigningKey, VerificationKey, VerificationKeyBytes, batch};
use hmac::{Hmac, KeyInit, Mac};
use rand_core::{TryCryptoRng, TryRng, utils::next_word_via_fill};
use sha2::{Digest, Sha256, Sha512};

const POINT_BYTES: usize = size_of::<EdwardsPoint>();
const TABLE_BYTES: usize = size_of::<EdwardsBasepointTable>();

thread_local! {
    static ROOM: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

/// Makes room for the arguments of the next call.
#[unsafe(no_mangle)]
extern "C" fn room(length: usize) -> *mut u8 {
    ROOM.with_borrow_mut(|room| {
        room.clear();
        // No result is longer than a table, so the room does not move when one is written.
        room.reserve(TABLE_BYTES);
        room.resize(length, 0);
        room.as_mut_ptr()
    })
}

/// Replaces the arguments by the result, and returns its length.
fn call<R: AsRef<[u8]>>(body: impl FnOnce(&mut Arguments) -> Option<R>) -> usize {
    ROOM.with_borrow_mut(|room| {
        let result = body(&mut Arguments(room));
        room.clear();
        room.extend_from_slice(result.as_ref().map_or(&[], R::as_ref));
        room.len()
    })
}

/// The point of which 32 bytes are the canonical encoding, or nothing.
#[unsafe(no_mangle)]
extern "C" fn decode() -> usize {
    call(|args| {
        let encoded = CompressedEdwardsY(args.array());
        // Compressing is slow. Only y ≥ p, and y = ±1 with a sign, are not canonical, and their inner bytes are all alike.
        let is_plain = encoded.0[1..30] != encoded.0[2..31];
        let point = encoded.decompress();
        raw(point.filter(|point| is_plain || point.compress() == encoded)?)
    })
}

/// The encodings of several points, which share one field inversion.
#[unsafe(no_mangle)]
extern "C" fn encode() -> usize {
    call::<Vec<u8>>(|args| {
        let points: Vec<_> = (0..args.0.len() / POINT_BYTES).map(|_| args.point()).collect();
        let encoded = EdwardsPoint::compress_batch_alloc(&points);
        Some(encoded.iter().flat_map(|each| each.0).collect())
    })
}

#[unsafe(no_mangle)]
extern "C" fn is_small_order() -> usize {
    call(|args| Some([args.point().is_small_order().into()]))
}

#[unsafe(no_mangle)]
extern "C" fn clear_cofactor() -> usize {
    call(|args| raw(args.point().mul_by_cofactor()))
}

/// k·P in a time that does not depend on k.
#[unsafe(no_mangle)]
extern "C" fn multiply() -> usize {
    call(|args| match (args.scalar(), args.point()) {
        (k, p) if p == ED25519_BASEPOINT_POINT => raw(EdwardsPoint::mul_base(&k)),
        (k, p) => raw(k * p),
    })
}

/// s·P − c·Q in variable time.
#[unsafe(no_mangle)]
extern "C" fn difference() -> usize {
    call(|args| {
        let (s, p, c, q) = (args.scalar(), args.point(), args.scalar(), args.point());
        if p == ED25519_BASEPOINT_POINT {
            // Apart, the products need only as many doublings as c has bits.
            let product = EdwardsPoint::vartime_double_scalar_mul_basepoint(&c, &q, &Scalar::ZERO);
            return raw(EdwardsPoint::mul_base(&s) - product);
        }
        // Q may lie outside the prime-order subgroup, where negating c modulo that order gives another point.
        raw(EdwardsPoint::vartime_multiscalar_mul([s, c], [p, -q]))
    })
}

#[unsafe(no_mangle)]
extern "C" fn sha256() -> usize {
    call::<[u8; 32]>(|args| Some(Sha256::digest(args.0).into()))
}

#[unsafe(no_mangle)]
extern "C" fn sha512() -> usize {
    call::<[u8; 64]>(|args| Some(Sha512::digest(args.0).into()))
}

/// HMAC-SHA256. The arguments are the length of the key (u8), the key and the text.
#[unsafe(no_mangle)]
extern "C" fn hmac_sha256() -> usize {
    call::<[u8; 32]>(|args| {
        let [length] = args.array();
        let mac = Hmac::<Sha256>::new_from_slice(args.bytes(length.into())).ok()?;
        Some(mac.chain_update(args.0).finalize().into_bytes().into())
    })
}

/// X25519 of a secret and the base point, in constant time.
#[unsafe(no_mangle)]
extern "C" fn x25519_base() -> usize {
    call(|args| Some(MontgomeryPoint::mul_base_clamped(args.array()).0))
}

/// X25519 of a public key and a secret, in constant time. The result may be all zeros.
#[unsafe(no_mangle)]
extern "C" fn x25519() -> usize {
    call(|args| Some(MontgomeryPoint(args.array()).mul_clamped(args.array()).0))
}

/// Multiples of a point, for `x25519_exchange`.
#[unsafe(no_mangle)]
extern "C" fn table() -> usize {
    call::<[u8; TABLE_BYTES]>(|args| {
        // SAFETY: a table consists of arrays of integers of one type, so it has no padding.
        Some(unsafe { core::mem::transmute(EdwardsBasepointTable::create(&args.point())) })
    })
}

/// X25519 of a secret and the base point, followed by X25519 of the secret and the Montgomery form of a table's point.
/// Runs in constant time. The two results share one field inversion.
#[unsafe(no_mangle)]
extern "C" fn x25519_exchange() -> usize {
    call::<[u8; 64]>(|args| {
        // SAFETY: these bytes come from `table`.
        let table: EdwardsBasepointTable = unsafe { core::mem::transmute(args.array::<TABLE_BYTES>()) };
        let secret = args.array();
        let points = [EdwardsPoint::mul_base_clamped(secret), table.mul_base_clamped(secret)];
        let results = EdwardsPoint::to_montgomery_batch(&points);
        [results[0].0, results[1].0].as_flattened().try_into().ok()
    })
}

/// The Ed25519 public key of a secret key.
#[unsafe(no_mangle)]
extern "C" fn public_key() -> usize {
    call::<[u8; 32]>(|args| Some(VerificationKeyBytes::from(&SigningKey::from(args.array::<32>())).into()))
}

/// The Ed25519 signature by a secret key of the remaining bytes.
#[unsafe(no_mangle)]
extern "C" fn sign() -> usize {
    call(|args| Some(SigningKey::from(args.array::<32>()).sign(args.0).to_bytes()))
}

/// Whether a key and a signature are valid under ZIP-215 for the remaining bytes.
#[unsafe(no_mangle)]
extern "C" fn verify() -> usize {
    call(|args| {
        let key = VerificationKey::try_from(args.array::<32>());
        let signature = Signature::from_bytes(&args.array());
        Some([key.and_then(|key| key.verify(&signature, args.0)).is_ok().into()])
    })
}

/// Whether all signatures are valid under ZIP-215. Each is: key, signature, length of the message (u32), message.
#[unsafe(no_mangle)]
extern "C" fn verify_batch() -> usize {
    call(|args| {
        let mut verifier = batch::Verifier::new();
        while !args.0.is_empty() {
            let key = VerificationKeyBytes::from(args.array::<32>());
            let signature = Signature::from_bytes(&args.array());
            let length = u32::from_le_bytes(args.array());
            verifier.queue((key, signature, args.bytes(length as usize)));
        }
        Some([verifier.verify(HostRandom).is_ok().into()])
    })
}

/// The arguments that are not read yet. Reading past their end traps.
struct Arguments<'a>(&'a [u8]);

impl<'a> Arguments<'a> {
    fn bytes(&mut self, length: usize) -> &'a [u8] {
        self.0.split_off(..length).unwrap()
    }

    fn array<const N: usize>(&mut self) -> [u8; N] {
        self.bytes(N).try_into().unwrap()
    }

    fn scalar(&mut self) -> Scalar {
        Scalar::from_bytes_mod_order(self.array())
    }

    fn point(&mut self) -> EdwardsPoint {
        // SAFETY: these bytes come from `raw`.
        unsafe { core::mem::transmute(self.array::<POINT_BYTES>()) }
    }
}

fn raw(point: EdwardsPoint) -> Option<[u8; POINT_BYTES]> {
    // SAFETY: a point is four arrays of integers of one type, so it has no padding.
    Some(unsafe { core::mem::transmute::<EdwardsPoint, [u8; POINT_BYTES]>(point) })
}

/// The coefficients of a batch must be unpredictable, or two wrong signatures could cancel each other.
struct HostRandom;

#[link(wasm_import_module = "host")]
unsafe extern "C" {
    fn random(at: *mut u8, length: usize);
}

impl TryCryptoRng for HostRandom {}

impl TryRng for HostRandom {
    type Error = Infallible;

    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), Infallible> {
        // SAFETY: the host fills exactly these bytes.
        unsafe { random(bytes.as_mut_ptr(), bytes.len()) };
        Ok(())
    }

    fn try_next_u32(&mut self) -> Result<u32, Infallible> {
        next_word_via_fill(self)
    }

    fn try_next_u64(&mut self) -> Result<u64, Infallible> {
        next_word_via_fill(self)
    }
}
