/**
 * The oracle's own implementation of quorums, encodings and the draw. It shares no code with lib/protocol/chain or
 * lib/protocol/consensus, so that a mistake there does not hide here.
 */

import { cryptoOf, drawerOf } from "@/extras/simulator/world/keys";
import type { World } from "@/extras/simulator/world/world";
import { type Bytes, concatBytes, fromHex, toHex } from "@/lib/base/bytes";
import type { Header } from "@/lib/protocol/chain/header";
import type { Height, Round, Seat } from "@/lib/protocol/chain/ids";
import { ascii, sha256 } from "@/lib/protocol/crypto/hash";
import { setAt } from "./setBooks";

/** A client's proof has at most this many headers. */
export const RECEIPT_HEADERS_MAX = 16;

/** The least number above two thirds of n, found with integers only. */
export const quorumOf = (n: number): number => {
  let q = 1;
  while (3 * q <= 2 * n) q++;
  return q;
};

/** The greatest number below a third of n. */
export const faultyMax = (n: number): number => {
  let f = 0;
  while (3 * (f + 1) < n) f++;
  return f;
};

export const bitsIn = (mask: number): number => {
  let bits = 0;
  for (let rest = mask; rest !== 0; rest &= rest - 1) bits++;
  return bits;
};

/** The bytes that a vote's signature covers. */
export function votedBytes(
  world: World,
  kind: "attest" | "finality" | "nullify",
  { height, round, seat }: { readonly height: Height; readonly round: Round; readonly seat: Seat },
  value: Bytes,
): Bytes {
  return concatBytes(
    ascii(`rt/${kind}/v1`),
    fromHex(world.table.networkId),
    bigEndian(height, 8),
    bigEndian(round, 4),
    Uint8Array.of(seat),
    value,
  );
}

/** A block's id, from its header. */
export function idOfHeader(header: Header): string {
  const version = header.version ?? 2;
  const { namespaceCount, namespaceRoot, seatsAfter } = header;
  const isFirst = namespaceCount === null || namespaceRoot === null || seatsAfter === null;
  const fields = concatBytes(
    bigEndian(header.height, 8),
    bigEndian(header.round, 4),
    fromHex(header.parentId),
    bigEndian(header.timestampMs, 8),
    Uint8Array.of(header.proposer),
    header.commitmentProof,
    fromHex(header.seedAfter),
    bigEndian(header.txCount, 4),
    bigEndian(header.logSize, version === 3 ? 8 : 4),
    fromHex(header.logRoot),
  );
  const bytes = isFirst
    ? fields
    : concatBytes(
        Uint8Array.of(version),
        fields,
        bigEndian(namespaceCount, 4),
        fromHex(namespaceRoot),
        fromHex(seatsAfter),
      );
  return toHex(sha256(concatBytes(ascii("rt/block/v1"), bytes)));
}

export interface Draw {
  readonly committer: Seat;
  readonly proposer: Seat;
  readonly beta: Bytes;
  readonly proof: Bytes;
}

/** The draw of a round, computed with the committer's secret; null while the height before it is not final. */
export function drawOf(world: World, height: Height, round: Round): Draw | null {
  const seed = seedBefore(world, height);
  if (seed === null) return null;
  const { keys } = setAt(world.oracle, height);
  const n = keys.length;
  const fair = world.table.params.delegation === "fair";
  const committer = fair ? (height - 1 + inEra(round)) % n : inEra(round) % (n - 1);
  const alpha = concatBytes(
    ascii("rt/vrf/v1"),
    fromHex(world.table.networkId),
    bigEndian(height, 8),
    bigEndian(round, 4),
    seed,
  );
  const crypto = cryptoOf(world.config.tier);
  const key = drawerOf(keys[committer] as number);
  const beta = crypto.beta(key, alpha);
  const proposer = Number(BigInt(`0x${toHex(beta)}`) % BigInt(fair ? n : n - 1));
  return { committer, proposer, beta, proof: crypto.prove(key, alpha) };
}

/** P43: the number of a round within its era. */
export const inEra = (round: Round): Round => round % 8_192;

/** The seed that a height draws with. */
function seedBefore({ oracle, table }: World, height: Height): Bytes | null {
  if (height === 1) return sha256(concatBytes(ascii("rt/seed/v1"), fromHex(table.networkId)));
  const seed = oracle.chain.get(height - 1)?.seedAfter;
  return seed === undefined ? null : fromHex(seed);
}

/** The seed after a block that was drawn by β. */
export const seedAfter = (world: World, height: Height, beta: Bytes): string =>
  toHex(sha256(concatBytes(ascii("rt/seed/v1"), seedBefore(world, height) as Bytes, beta)));

/** P27: how many namespaces the transactions of a block have, and the root over them. */
export function namespacesRoot(
  txIds: readonly string[],
  namespaces: readonly number[],
): { readonly count: number; readonly root: string } {
  const ascending = [...new Set(namespaces)].sort((a, b) => a - b);
  const entries = ascending.map((namespace) => {
    const ids = txIds.filter((_, i) => namespaces[i] === namespace);
    return concatBytes(bigEndian(namespace, 4), bigEndian(ids.length, 4), naiveRoot(ids.map(naiveLeaf)));
  });
  return { count: entries.length, root: toHex(naiveRoot(entries.map(leafOf))) };
}

// Merkle trees by the definition: RFC 9162 §2.1, without lib/protocol/merkle.
const leafOf = (bytes: Bytes): Bytes => sha256(concatBytes(Uint8Array.of(0), bytes));
export const naiveLeaf = (id: string): Bytes => leafOf(fromHex(id));
const naiveNode = (left: Bytes, right: Bytes): Bytes => sha256(concatBytes(Uint8Array.of(1), left, right));

export function naiveRoot(leaves: readonly Bytes[]): Bytes {
  if (leaves.length === 0) return sha256(new Uint8Array(0));
  if (leaves.length === 1) return leaves[0] as Bytes;
  const k = powerBelow(leaves.length);
  return naiveNode(naiveRoot(leaves.slice(0, k)), naiveRoot(leaves.slice(k)));
}

/** The greatest power of two below a size. */
export function powerBelow(size: number): number {
  let k = 1;
  while (2 * k < size) k *= 2;
  return k;
}

export function bigEndian(value: number, length: number): Bytes {
  const bytes = new Uint8Array(length);
  for (let i = length - 1, rest = value; i >= 0; i--, rest = Math.floor(rest / 256)) bytes[i] = rest % 256;
  return bytes;
}
