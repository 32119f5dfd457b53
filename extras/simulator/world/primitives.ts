/**
 * The public-key operations of envelopes (P37). The symbolic ones have the lengths of the real ones, and fail for the
 * same reasons: another key, another `info`, or a changed byte. They hide nothing from code that wants to look.
 */
import { present } from "@/lib/base/assert";
import { type Bytes, concatBytes, equalBytes } from "@/lib/base/bytes";
import { NOBLE_PRIMITIVES, type Primitives } from "@/lib/protocol/envelope/primitives";
import type { SimConfig, Tier } from "./config";
import { expand, mac, SYMBOLIC, secretOf, secretOfSeed } from "./keys";

const KEY_BYTES = 32;
const TAG_BYTES = 16;
const SIGNATURE_BYTES = 64;

/** A sandbox has no envelope dials. Its envelopes come from a page, so they always need the real primitives. */
export const sealingTierOf = ({ envelopes, tier }: SimConfig): Tier => (envelopes === undefined ? "real" : tier);

export const primitivesOf = (config: SimConfig): Primitives =>
  sealingTierOf(config) === "real" ? NOBLE_PRIMITIVES : SYMBOLIC_PRIMITIVES;

const SYMBOLIC_PRIMITIVES: Primitives = {
  encryptTo(vrfKey, info, ikmE, plain) {
    const enc = expand(mac(1, ikmE), KEY_BYTES);
    const key = mac(present(secretOf(vrfKey), "a key of the simulator"), concatBytes(enc, info));
    return concatBytes(enc, masked(key, plain), expand(mac(key, plain), TAG_BYTES));
  },
  decryptWith(vrfSecret, info, ciphertext) {
    const key = mac(secretOfSeed(vrfSecret), concatBytes(ciphertext.subarray(0, KEY_BYTES), info));
    const plain = masked(key, ciphertext.subarray(KEY_BYTES, -TAG_BYTES));
    return equalBytes(expand(mac(key, plain), TAG_BYTES), ciphertext.subarray(-TAG_BYTES)) ? plain : null;
  },
  publicKeyOf: oneTimeKeyOf,
  sign: (secret, message) => oneTimeSignature(oneTimeKeyOf(secret), message),
  verify: (check) => equalBytes(oneTimeSignature(check.key, check.bytes), check.signature) || SYMBOLIC.verify(check),
};

function oneTimeKeyOf(secret: Bytes): Bytes {
  return concatBytes(expand(mac(2, secret), KEY_BYTES / 2), expand(mac(3, secret), KEY_BYTES / 2));
}

const oneTimeSignature = (key: Bytes, message: Bytes): Bytes => expand(mac(mac(4, key), message), SIGNATURE_BYTES);

const masked = (key: number, bytes: Bytes): Bytes => expand(key, bytes.length).map((byte, i) => byte ^ (bytes[i] ?? 0));
