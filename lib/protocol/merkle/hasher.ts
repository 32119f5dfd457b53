/**
 * The hashes of the Merkle tree, RFC 9162 §2.1.1. The inputs of leaves and inner nodes begin with different bytes, so
 * that no inner node is a valid leaf. The entries of the log are 32-byte transaction ids (P21).
 */

import { assert } from "@/lib/base/assert";
import { type Bytes, concatBytes, writeHex } from "@/lib/base/bytes";
import { remember } from "@/lib/base/recent";
import { HASH_BYTES, sha256 } from "@/lib/protocol/crypto/hash";

/** The root of an empty log. RFC 9162 defines it as the SHA-256 of the empty string. */
export const EMPTY_ROOT: Bytes = sha256(new Uint8Array(0));

/** The 32-byte hash of a leaf: SHA-256(0x00 ‖ entry). */
export function leafHash(entry: Uint8Array): Bytes {
  return sha256(concatBytes(LEAF_PREFIX, entry));
}

/** {@link leafHash} of a log entry that is given in hexadecimal, as transaction IDs are throughout the code. */
export function leafHashOf(id: string): Bytes {
  assert(id.length === 2 * HASH_BYTES, "the entries of the log are hashes");
  writeHex(leafInput, 1, id);
  return sha256(leafInput);
}

/**
 * The number of transaction ID lists whose leaf hashes `leafHashesOf` caches. Each cached hash takes about 240 bytes of
 * heap, so the cache is kept small and covers only the newest blocks.
 */
export const KNOWN_LISTS_MAX = 4;
const knownLeaves = new Map<readonly string[], readonly Bytes[]>();

/**
 * The leaf hashes of a list of transaction IDs. The result is cached, because a block's IDs go into two Merkle trees:
 * the log, and the block's tree for their namespace.
 * @param ids the cache key; the caller must not change the array afterwards
 */
export function leafHashesOf(ids: readonly string[]): readonly Bytes[] {
  const known = knownLeaves.get(ids);
  const leaves = known?.length === ids.length ? known : ids.map(leafHashOf);
  remember(knownLeaves, ids, leaves, KNOWN_LISTS_MAX);
  return leaves;
}

/** The 32-byte hash of an inner node: SHA-256(0x01 ‖ left ‖ right). Each child is a 32-byte hash. */
export function nodeHash(left: Uint8Array, right: Uint8Array): Bytes {
  assert(left.length === HASH_BYTES && right.length === HASH_BYTES, "the children of a node are hashes");
  nodeInput.set(left, 1);
  nodeInput.set(right, 1 + HASH_BYTES);
  return sha256(nodeInput);
}

const LEAF_PREFIX = Uint8Array.of(0x00);

/** The input buffers for hashing inner nodes and leaves. Hashing is synchronous, so all calls can share them. */
const nodeInput = new Uint8Array(1 + 2 * HASH_BYTES).fill(0x01, 0, 1);
const leafInput = new Uint8Array(1 + HASH_BYTES);
