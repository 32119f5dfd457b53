/**
 * P37: seals (encrypts) a payload into an envelope. Any f + 1 validators together can open the envelope, but f cannot.
 *
 * The payload's key is derived from a 32-byte seed, which is split into one secret share per validator (seat). The
 * envelope has one slot per seat. The slot holds the seat's share, encrypted to the seat's key.
 *
 * Sealing is deterministic: the same payload, seed and context (network, validator set, namespace and salt) give the
 * same envelope. A reader who has recovered the seed can therefore seal the payload again and compare the two
 * envelopes. The comparison checks every slot, even the slots of validators that have not published their shares.
 */
import { assert } from "@/lib/base/assert";
import { type Bytes, equalBytes, fromHex } from "@/lib/base/bytes";
import { ANSWERS_NAMESPACE } from "@/lib/protocol/chain/envelopeTags";
import type { Seat } from "@/lib/protocol/chain/ids";
import type { Params } from "@/lib/protocol/chain/params";
import { faultyMax } from "@/lib/protocol/chain/quorum";
import { encodedTxBytes, TRANSACTION_VERSION, type Transaction } from "@/lib/protocol/chain/transaction";
import type { SignatureCheck } from "@/lib/protocol/chain/votes";
import { AEAD_NONCE_BYTES, type AeadKey, aeadDecrypt, aeadEncrypt } from "@/lib/protocol/crypto/chacha";
import { ascii } from "@/lib/protocol/crypto/hash";
import { expand, extract } from "@/lib/protocol/crypto/hkdf";
import { combineShares, shareAt } from "@/lib/protocol/crypto/shamir";
import {
  contextHash,
  type Envelope,
  envelopeBytes,
  envelopeIn,
  envelopeOverheadBytes,
  envelopePayload,
  pad,
  paddedPayloadMax,
  SHARE_BYTES,
  shareHashOf,
  slotInfo,
  unpad,
} from "./format";
import type { Primitives, SealTable } from "./types";

export type { SealTable } from "./types";

export type Plain = Pick<Transaction, "namespace" | "salt" | "payload">;

/**
 * Encrypts the payload of `plain`. Returns a transaction with the same namespace and salt, whose payload is the
 * envelope.
 * @param secret 32 fresh random bytes
 * @throws RangeError for an empty payload, a reserved namespace, or a validator set that does not support sealing
 */
export function seal(p: Primitives, table: SealTable, plain: Plain, secret: Bytes): Transaction {
  const { namespace, salt, payload } = plain;
  const seats = table.validators.length;
  if (secret.length !== SHARE_BYTES)
    throw new RangeError(`got a secret of ${secret.length} bytes, want ${SHARE_BYTES}`);
  if (payload.length === 0) throw new RangeError("got an empty payload, want at least 1 byte");
  if (namespace >= ANSWERS_NAMESPACE) throw new RangeError(`got namespace ${namespace}, want one that is not reserved`);
  // With f = 0, one share opens an envelope, so every validator could read the payload by itself.
  if (faultyMax(seats) === 0) throw new RangeError(`got ${seats} seats, want at least 4 for sealing`);
  if (table.setHash === null) throw new RangeError("got a table of genesis version 1, want one that allows sealing");
  const context = contextHash({ networkId: table.networkId, setHash: table.setHash, namespace, salt });
  const envelope = envelopeOf(p, table, context, seedOf(context, secret, payload), payload);
  return { version: TRANSACTION_VERSION, namespace, salt, payload: envelopePayload(envelope) };
}

/** The longest payload whose envelope fits `maxTxBytes`; 0 if none does. */
export function sealedPayloadMax(params: Pick<Params, "maxTxBytes">, seats: number, saltBytes: number): number {
  const empty = { version: TRANSACTION_VERSION, namespace: 0, salt: EMPTY, payload: EMPTY };
  return paddedPayloadMax(params.maxTxBytes - encodedTxBytes(empty) - saltBytes - envelopeOverheadBytes(seats));
}

/**
 * Derives an envelope's seed from the sender's secret, the payload and the context. All of the envelope's keys come
 * from this seed.
 *
 * Opening an envelope makes its seed public. Another payload or context gives an unrelated seed, so the sender's other
 * envelopes stay sealed even if the sender reused the secret.
 * @param context a hash of the network, validator set, namespace and salt
 */
export const seedOf = (context: Bytes, secret: Bytes, payload: Bytes): Bytes =>
  extract(secret, [SEED_LABEL, context, payload]);

/** Derives an envelope's keys and random values from its seed. Each value has its own HKDF label and index. */
export function keysOf(context: Bytes, seed: Bytes) {
  const prk = extract(context, [seed]);
  const derive = (name: string, index: number): Bytes =>
    expand(prk, [ascii(`rt/sealed/${name}/v1`), Uint8Array.of(index)], SHARE_BYTES);
  return {
    // The key encrypts one message, so a constant nonce is safe.
    content: (): AeadKey => ({ key: derive("content-key", 0), nonce: new Uint8Array(AEAD_NONCE_BYTES) }),
    signingSecret: () => derive("signing-key", 0),
    coefficients: (f: number) => Array.from({ length: f }, (_, i) => derive("coefficient", i + 1)),
    ikmE: (seat: Seat) => derive("ephemeral", seat),
  };
}

function envelopeOf(p: Primitives, table: SealTable, context: Bytes, seed: Bytes, payload: Bytes): Envelope {
  const { setHash, validators } = table;
  assert(setHash !== null, "a set that takes envelopes has a hash");
  const keys = keysOf(context, seed);
  const signingSecret = keys.signingSecret();
  const oneTimeKey = p.publicKeyOf(signingSecret);
  const coefficients = keys.coefficients(faultyMax(validators.length));
  const slots = validators.map(({ vrfKey }, seat) => {
    const share = shareAt(seed, coefficients, seat + 1);
    return {
      shareHash: shareHashOf(context, oneTimeKey, seat, share),
      sealedShare: p.encryptTo(fromHex(vrfKey), slotInfo(context, oneTimeKey, seat), keys.ikmE(seat), share),
    };
  });
  const unsigned = { setHash, oneTimeKey, slots, ciphertext: aeadEncrypt(keys.content(), EMPTY, pad(payload)) };
  return { ...unsigned, signature: p.sign(signingSecret, envelopeBytes(context, unsigned)) };
}

/**
 * An envelope that has passed `checkEnvelope`: it is sealed for the validator set `table`, and its signature is valid.
 * The validators' encrypted shares inside it have not been checked, and may be wrong.
 */
export interface CheckedEnvelope {
  readonly table: SealTable;
  readonly context: Bytes;
  readonly envelope: Envelope;
}

/**
 * Why an envelope fails `checkEnvelope`. Validators publish no decryption shares for such an envelope, so readers at
 * once treat it as void: it never yields a payload. `former-set` means that it was sealed for another validator set.
 */
export type EnvelopeError = "malformed" | "former-set" | "bad-signature";

/**
 * Checks what needs no secret key: the envelope's encoding, its validator set and its signature. Validators (P38) and
 * readers of the log (P39) run the same checks. Never throws.
 */
export function checkEnvelope(p: Primitives, table: SealTable, tx: Transaction): CheckedEnvelope | EnvelopeError {
  return verified(p, unverifiedIn(table, tx));
}

/**
 * Runs {@link checkEnvelope} on each transaction. The signatures are verified as a batch, which about halves the cost
 * if all of them are valid.
 */
export function checkEnvelopes(
  p: Primitives,
  table: SealTable,
  txs: readonly Transaction[],
): (CheckedEnvelope | EnvelopeError)[] {
  const all = txs.map((tx) => unverifiedIn(table, tx));
  const checks = all.flatMap((each) => (typeof each === "string" ? [] : each.check));
  const areValid = checks.length > 1 && p.verifyBatch?.(checks) === true;
  return all.map((each) => (areValid && typeof each !== "string" ? each.ifValid : verified(p, each)));
}

/** An envelope that has passed all other checks, but whose signature is not verified yet. */
interface Unverified {
  readonly check: SignatureCheck;
  readonly ifValid: CheckedEnvelope;
}

function verified(p: Primitives, unverified: Unverified | EnvelopeError): CheckedEnvelope | EnvelopeError {
  if (typeof unverified === "string") return unverified;
  return p.verify(unverified.check) ? unverified.ifValid : "bad-signature";
}

function unverifiedIn(table: SealTable, tx: Transaction): Unverified | EnvelopeError {
  const envelope = envelopeIn(tx);
  if (envelope === null) return "malformed";
  const { setHash, oneTimeKey, slots, signature } = envelope;
  if (setHash !== table.setHash) return "former-set";
  if (slots.length !== table.validators.length) return "malformed";
  const context = contextHash({ networkId: table.networkId, setHash, namespace: tx.namespace, salt: tx.salt });
  const check = { key: oneTimeKey, bytes: envelopeBytes(context, envelope), signature };
  return { check, ifValid: { table, context, envelope } };
}

/** Whether the share matches the hash that the envelope holds for this seat's share. */
export function fits({ context, envelope }: CheckedEnvelope, seat: Seat, share: Bytes): boolean {
  const slot = envelope.slots[seat];
  if (slot === undefined || share.length !== SHARE_BYTES) return false;
  return equalBytes(slot.shareHash, shareHashOf(context, envelope.oneTimeKey, seat, share));
}

/**
 * Decrypts an envelope's payload from the validators' shares. Returns null if the envelope was sealed wrongly, and
 * never throws.
 *
 * A dishonest sender could craft shares so that different groups of validators get different results. To rule that out,
 * this function seals the decrypted payload again, and requires the same envelope.
 * @param shares f + 1 shares by seat, each of which has passed {@link fits}
 */
export function open(p: Primitives, checked: CheckedEnvelope, shares: ReadonlyMap<Seat, Bytes>): Bytes | null {
  const { table, context, envelope } = checked;
  const seed = combineShares(new Map([...shares].map(([seat, share]) => [seat + 1, share])));
  const padded = aeadDecrypt(keysOf(context, seed).content(), EMPTY, envelope.ciphertext);
  const payload = padded === null ? null : unpad(padded);
  if (payload === null) return null;
  const again = envelopeOf(p, table, context, seed, payload);
  return equalBytes(envelopePayload(again), envelopePayload(envelope)) ? payload : null;
}

const EMPTY = new Uint8Array(0);
const SEED_LABEL = ascii("rt/sealed/seed/v1");
