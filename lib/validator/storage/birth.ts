/**
 * P17: detects a signing key that was copied without the record of its votes. When a store is created, a hash of its
 * identity (keys and role) is written to the record `born`. If that hash is missing or does not match, the key was
 * copied on its own, or copied into another seat's store.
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
 * The initial metadata records (marks) of a new store. They are written although their values are zero, so that a
 * missing record always means lost data.
 */
export const FIRST_MARKS: readonly Put[] = [
  put("marks", "floor", heightRecord, 0),
  put("marks", "promised", attemptRecord, 0),
];
