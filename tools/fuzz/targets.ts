/** The decoders and verifiers that are fuzzed: the input of each, and what counts as a failure. */
import { assert, present } from "@/lib/base/assert";
import { type Bytes, equalBytes } from "@/lib/base/bytes";
import { certificateCodec } from "@/lib/protocol/chain/certificate";
import type { Codec } from "@/lib/protocol/chain/codec";
import { genesisCodec } from "@/lib/protocol/chain/genesis";
import { signedGenesisCodec } from "@/lib/protocol/chain/signedGenesis";
import {
  type Draw,
  sampleBundle,
  sampleBytes,
  sampleCertificate,
  sampleCommitment,
  sampleFinalized,
  sampleHash,
  sampleHeader,
  sampleSignedGenesis,
  sampleStatus,
  sampleTx,
  sampleTxIds,
  sampleVote,
  seededDraw,
} from "@/lib/protocol/chain/testing/samples";
import { transactionCodec } from "@/lib/protocol/chain/transaction";
import { leafHash } from "@/lib/protocol/merkle/hasher";
import { assembleProof, planConsistency, planInclusion } from "@/lib/protocol/merkle/proof";
import { append, EMPTY_RANGE, rootOf } from "@/lib/protocol/merkle/range";
import { verifyConsistency, verifyInclusion } from "@/lib/protocol/merkle/verify";
import { createWire } from "@/lib/protocol/wire/codec";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { mutate, pick } from "./mutate";

export interface Target {
  readonly name: string;
  /**
   * The target gets every n-th case. Targets with curve arithmetic or a connection are slow, so they get fewer cases.
   */
  readonly every: number;
  /**
   * Tries one mutated input. Resolves to a description of the failure, or to undefined. An exception is also a failure.
   */
  attack(draw: Draw): Promise<string | undefined> | string | undefined;
}

const SEATS = 4;
const wire = createWire(SEATS);

/** A message of a random type, small enough for thousands of cases per second. */
function sampleMessage(draw: Draw): WireMessage {
  const kinds: readonly (() => WireMessage)[] = [
    () => ({ type: "commitment", commitment: sampleCommitment(draw, SEATS) }),
    () => ({ type: "proposal", bundle: sampleBundle(draw, SEATS) }),
    () => ({ type: "vote", vote: sampleVote(draw, SEATS) }),
    () => ({ type: "certificate", certificate: sampleCertificate(draw, SEATS) }),
    () => ({ type: "status", status: sampleStatus(draw, SEATS) }),
    () => ({ type: "hello", sealed: draw(1) === 0 ? null : sampleSignedGenesis(draw, SEATS) }),
    () => ({ type: "announce", ids: sampleTxIds(draw, 6) }),
    () => ({ type: "transactions", txs: Array.from({ length: draw(4) }, () => sampleTx(draw)) }),
    () => ({ type: "block", header: sampleHeader(draw), txIds: sampleTxIds(draw, 6) }),
    () => ({ type: "wantBlock", blockId: sampleHash(draw) }),
    () => ({
      type: "range",
      from: 1,
      blocks: [{ header: sampleHeader(draw), body: [sampleTx(draw)], certificate: sampleFinalized(draw, SEATS) }],
      prunedBelow: 0,
    }),
    () => ({
      type: "outline",
      from: 1,
      skipped: { filled: [{ height: 1, count: 1 }], ids: [sampleHash(draw)] },
      last: { header: sampleHeader(draw), body: [sampleTx(draw)], certificate: sampleFinalized(draw, SEATS) },
    }),
  ];
  return pick(kinds, draw)();
}

/** P26: every value has one encoding, so a decoded value must encode to the same bytes. */
export function decoding<T>(
  name: string,
  codec: Pick<Codec<T>, "encode" | "decode">,
  sample: (draw: Draw) => T,
): Target {
  return {
    name: `decode a ${name}`,
    every: 1,
    attack(draw) {
      const bytes = mutate(codec.encode(sample(draw)), draw);
      const decoded = codec.decode(bytes);
      if (!decoded.ok) return decoded.error.detail === "" ? "rejected the input without a reason" : undefined;
      return equalBytes(codec.encode(decoded.value), bytes) ? undefined : "accepted a second encoding of a value";
    },
  };
}

const LEAVES = 1_000;
const leaves = Array.from({ length: LEAVES }, (_, i) => leafHash(sampleBytes(seededDraw(i), 32)));
const roots = (() => {
  const nodes = new Map<string, Bytes>();
  let range = EMPTY_RANGE;
  const at = [rootOf(range)];
  for (const leaf of leaves) {
    range = append(range, [leaf], (level, index, hash) => nodes.set(`${level}/${index}`, hash));
    at.push(rootOf(range));
  }
  return { nodes, at };
})();

const nodeOf = ({ level, index }: { readonly level: number; readonly index: number }) =>
  roots.nodes.get(`${level}/${index}`);

interface Proof {
  readonly numbers: readonly number[];
  readonly hashes: readonly Bytes[];
  readonly path: readonly Bytes[];
}

/**
 * A target that changes one field of a valid proof. `bound` is the number of leading entries of `numbers` that the
 * proof authenticates. The log's size is authenticated by the block header and not by the proof (RFC 9162 §2.1.3.2).
 */
const proving = (
  name: string,
  bound: number,
  make: (draw: Draw) => Proof,
  holds: (proof: Proof) => boolean,
): Target => ({
  name,
  every: 1,
  attack(draw) {
    const proof = make(draw);
    if (!holds(proof)) return "rejected a valid proof";
    const { which, changed } = changeOne(proof, draw);
    const isTaken = holds(changed);
    if (isSame(changed, proof) || (which >= bound && which < proof.numbers.length)) return undefined;
    return isTaken ? "accepted an invalid proof" : undefined;
  },
});

function changeOne(proof: Proof, draw: Draw): { readonly which: number; readonly changed: Proof } {
  const { numbers, hashes, path } = proof;
  const fields = numbers.length + hashes.length + path.length;
  const which = draw(fields + 1);
  const change = <T>(list: readonly T[], from: number, by: (old: T) => T): T[] =>
    list.map((item, i) => (from + i === which ? by(item) : item));
  const other = (old: number): number => pick([old + 1, old - 1, 0, -1, 2 ** 31, 2 ** 53, 0.5, Number.NaN], draw);
  const fresh = (old: Bytes): Bytes => mutate(old, draw);
  const steps = change(path, numbers.length + hashes.length, fresh);
  if (which === fields) steps.push(sampleBytes(draw, 32));
  if (which > fields) steps.splice(draw(Math.max(0, path.length - 1)), 1);
  const changed = { numbers: change(numbers, 0, other), hashes: change(hashes, numbers.length, fresh), path: steps };
  return { which, changed };
}

const isSame = (a: Proof, b: Proof): boolean =>
  a.numbers.every((n, i) => n === b.numbers[i]) && sameHashes(a.hashes, b.hashes) && sameHashes(a.path, b.path);
const sameHashes = (a: readonly Bytes[], b: readonly Bytes[]): boolean =>
  a.length === b.length && a.every((hash, i) => equalBytes(hash, b[i] ?? new Uint8Array(0)));

const rootAt = (size: number): Bytes => present(roots.at[size], "the root of that size");

function inclusion(draw: Draw): Proof {
  const size = 1 + draw(LEAVES - 1);
  const index = draw(size - 1);
  const plan = planInclusion(index, size);
  const path = plan.ok ? assembleProof(plan.value, nodeOf) : plan;
  assert(path.ok, "a leaf of the log has a proof");
  return { numbers: [index, size], hashes: [present(leaves[index], "the leaf"), rootAt(size)], path: path.value };
}

function consistency(draw: Draw): Proof {
  const second = 2 + draw(LEAVES - 2);
  const first = 1 + draw(second - 2);
  const plan = planConsistency(first, second);
  const path = plan.ok ? assembleProof(plan.value, nodeOf) : plan;
  assert(path.ok, "two sizes of the log have a proof");
  return { numbers: [first, second], hashes: [rootAt(first), rootAt(second)], path: path.value };
}

export const DECODERS: readonly Target[] = [
  decoding("message", wire, sampleMessage),
  decoding("transaction", transactionCodec, (draw) => sampleTx(draw)),
  decoding("certificate", certificateCodec(SEATS), (draw) => sampleCertificate(draw, SEATS)),
  decoding("genesis", genesisCodec, (draw) => sampleSignedGenesis(draw, SEATS).genesis),
  decoding("signed genesis", signedGenesisCodec, (draw) => sampleSignedGenesis(draw, SEATS)),
];

export const PROOFS: readonly Target[] = [
  proving(
    "verify an inclusion proof",
    1,
    inclusion,
    ({ numbers: [index, size], hashes: [leaf, root], path }) =>
      verifyInclusion(leaf as Bytes, index as number, size as number, path, root as Bytes).ok,
  ),
  proving(
    "verify a consistency proof",
    0,
    consistency,
    ({ numbers: [first, second], hashes: [before, after], path }) =>
      verifyConsistency(first as number, second as number, before as Bytes, after as Bytes, path).ok,
  ),
];
