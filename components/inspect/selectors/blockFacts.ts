/** A block for the Chain view: a line of the list, and what can be computed from its bytes without verifying them. */

import { toHex } from "@/lib/base/bytes";
import { roundInEra } from "@/lib/protocol/chain/era";
import { headerCodec } from "@/lib/protocol/chain/header";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import { vrfProofToHash } from "@/lib/protocol/crypto/ecvrf";
import { sha256 } from "@/lib/protocol/crypto/hash";
import type { BlockSummary, TableView } from "@/lib/trace/trace";

export interface BlockRow {
  readonly height: number;
  readonly id: string;
  readonly timestampMs: number;
  readonly proposer: number;
  readonly txCount: number;
  readonly proposedRound: number;
  readonly signers: readonly number[] | null;
  /** Whether this tab verified the signatures, or only stores them. */
  readonly from: "verified" | "reported";
}

export const rowOfSummary = (block: BlockSummary): BlockRow => ({
  ...block,
  from: block.signers === null ? "reported" : "verified",
});

export const rowOfDetail = ({
  header,
  blockId,
  certificate,
}: Pick<BlockDetail, "header" | "blockId" | "certificate">): BlockRow => ({
  height: header.height,
  id: blockId,
  timestampMs: header.timestampMs,
  proposer: header.proposer,
  txCount: header.txCount,
  proposedRound: roundInEra(header.round),
  signers: certificate?.signers ?? null,
  from: "reported",
});

export interface BlockFacts {
  /** 64 bytes, hexadecimal; null if the proof is malformed. */
  readonly beta: string | null;
  readonly proof: string;
  readonly signers: readonly number[];
  readonly missing: readonly number[];
  /** `root` is null if the parent block is pruned. */
  readonly before: { readonly size: number; readonly root: string | null };
  readonly after: { readonly size: number; readonly root: string };
}

export function factsOf({ header, parent, certificate }: BlockDetail, table: TableView): BlockFacts {
  const beta = vrfProofToHash(header.commitmentProof);
  const signers = certificate?.signers ?? [];
  return {
    beta: beta.ok ? toHex(beta.value) : null,
    proof: toHex(header.commitmentProof),
    signers,
    missing: Array.from({ length: table.n }, (_, seat) => seat).filter((seat) => !signers.includes(seat)),
    before: {
      size: header.logSize - header.txCount,
      root: header.height === 1 ? EMPTY_LOG_ROOT : (parent?.logRoot ?? null),
    },
    after: { size: header.logSize, root: header.logRoot },
  };
}

/** P1: the root of the log at height 0. */
const EMPTY_LOG_ROOT = toHex(sha256(new Uint8Array(0)));

/** The bytes whose hash, after a tag, is the block id. */
export const headerHex = ({ header }: BlockDetail): string => toHex(headerCodec.encode(header));

/** The whole block; bytes as hexadecimal. */
export const blockJson = (detail: BlockDetail): string =>
  JSON.stringify(detail, (_key, value: unknown) => (value instanceof Uint8Array ? toHex(value) : value), 2);
