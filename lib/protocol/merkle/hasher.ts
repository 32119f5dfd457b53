/**
 * The hashes of the Merkle tree, RFC 9162 §2.1.1. The inputs of leaves and inner nodes begin with different bytes, so
 * that no inner node is a valid leaf. The entries of the log are 32-byte transaction ids (P21).
 */

import { assert } from "@/lib/base/assert";
import { type Bytes, concatBytes, writeHex } from "@/lib/base/bytes";
import { remember } from "@/lib/base/recent";
import { HASH_BYTES, sha256 } from "@/lib/protocol/crypto/hash";

/** MTH({}) = SHA-256 of nothing: the root of a log without entries. */
export const EMPTY_ROOT: Bytes = sha256(new Uint8Array(0));

/** MTH({d}) = SHA-256(0x00 ‖ d): 32 bytes. */
export function leafHash(entry: Uint8Array): Bytes {
  return sha256(concatBytes(LEAF_PREFIX, entry));
}

/** {@link leafHash} of an entry of the log in hexadecimal, which is how the program handles them. */
export function leafHashOf(id: string): Bytes {
  assert(id.length === 2 * HASH_BYTES, "the entries of the log are hashes");
  writeHex(leafInput, 1, id);
  return sha256(leafInput);
}

/** A hash takes about 240 bytes of the heap, so only the lists of the newest blocks are kept. */
export const KNOWN_LISTS_MAX = 4;
const knownLeaves = new Map<readonly string[], readonly Bytes[]>();

/**
 * A block's IDs are the leaves of the log and of its namespace, so the hashes of one list are computed once.
 * @param ids must not change afterwards
 */
export function leafHashesOf(ids: readonly string[]): readonly Bytes[] {
  const known = knownLeaves.get(ids);
  const leaves = known?.length === ids.length ? known : ids.map(leafHashOf);
  remember(knownLeaves, ids, leaves, KNOWN_LISTS_MAX);
  return leaves;
}

/** SHA-256(0x01 ‖ left ‖ right) of two 32-byte hashes: 32 bytes. */
export function nodeHash(left: Uint8Array, right: Uint8Array): Bytes {
  assert(left.length === HASH_BYTES && right.length === HASH_BYTES, "the children of a node are hashes");
  nodeInput.set(left, 1);
  nodeInput.set(right, 1 + HASH_BYTES);
  return sha256(nodeInput);
}

const LEAF_PREFIX = Uint8Array.of(0x00);

/** Hashing is synchronous, so all calls can share one buffer of each kind. */
const nodeInput = new Uint8Array(1 + 2 * HASH_BYTES).fill(0x01, 0, 1);
const leafInput = new Uint8Array(1 + HASH_BYTES);
