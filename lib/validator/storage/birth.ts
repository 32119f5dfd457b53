/**
 * P17: detects a signing key that was copied without the record of its votes, which could lead to double signing. A new
 * store writes a hash of its identity (keys and role) to the record `born`. If that record is missing, the key was
 * copied on its own. If the hash does not match, the key was copied into another validator's store.
 */
import { type Bytes, concatBytes, equalBytes } from "@/lib/base/bytes";
import { vrfKeygen } from "@/lib/protocol/crypto/ecvrf";
import { ascii, taggedHash } from "@/lib/protocol/crypto/hash";
import type { Put } from "./engine";
import { attemptRecord, heightRecord, put } from "./records";
import type { Identity } from "./store";

/**
 * Returns a 32-byte hash of the identity. The secret of a WebCrypto key cannot be read, so its public key is hashed
 * instead.
 */
export function birthMark({ roomCode, purpose, signingKey, vrfSecret }: Identity): Bytes {
  const key = signingKey.type === "raw" ? signingKey.secretKey : signingKey.publicKey;
  return taggedHash("rt/born/v1", concatBytes(ascii(`${purpose}/${roomCode}/${signingKey.type}/`), key, vrfSecret));
}

export const bornWhole = (identity: Identity, mark: Bytes | undefined): boolean =>
  mark !== undefined && equalBytes(mark, birthMark(identity));

/**
 * P32: the identity of a validator that has given up its seat. The signing key is replaced with a random key that never
 * signs anything.
 */
export const retiredIdentity = (identity: Identity): Identity => ({
  ...identity,
  purpose: "observer",
  signingKey: { type: "raw", secretKey: vrfKeygen() },
});

/**
 * The metadata records (marks) with which a new store starts. Their values are zero, but they are written anyway. If
 * one of these records is missing later, the store then knows that it has lost data.
 */
export const FIRST_MARKS: readonly Put[] = [
  put("marks", "floor", heightRecord, 0),
  put("marks", "promised", attemptRecord, 0),
];
