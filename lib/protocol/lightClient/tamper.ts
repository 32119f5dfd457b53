/**
 * Corrupts one part of a block, to demonstrate that verification then fails. Each kind of corruption is caught by a
 * different check of `verifyBlock` (P20).
 */
import { fromHex, toHex } from "@/lib/base/bytes";
import { blockIdOf } from "@/lib/protocol/chain/header";
import type { LogRoot } from "@/lib/protocol/chain/ids";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import { flipBit } from "./inclusion";

export const TAMPERINGS = ["header", "forged root", "vrf proof", "signature", "transaction"] as const;
export type Tampering = (typeof TAMPERINGS)[number];

/** Returns a copy of the block with the given part altered, or the unchanged block if it has no such part. */
export function tampered(detail: BlockDetail, what: Tampering): BlockDetail {
  const { header, certificate, body } = detail;
  switch (what) {
    case "header":
      return { ...detail, header: { ...header, timestampMs: header.timestampMs + 1 } };
    case "forged root":
      return rehashed({
        ...detail,
        header: { ...header, logRoot: toHex(flipBit(fromHex(header.logRoot))) as LogRoot },
      });
    case "vrf proof":
      return rehashed({ ...detail, header: { ...header, commitmentProof: flipBit(header.commitmentProof) } });
    case "signature":
      if (certificate === null) return detail;
      return { ...detail, certificate: { ...certificate, signatures: firstFlipped(certificate.signatures) } };
    case "transaction":
      if (body === null) return detail;
      return { ...detail, body: body.map((tx, at) => (at === 0 ? { ...tx, payload: flipBit(tx.payload) } : tx)) };
  }
}

/** Recomputes the block ID for the changed header, so that the step "block id" passes and a later step fails. */
const rehashed = (detail: BlockDetail): BlockDetail => ({ ...detail, blockId: blockIdOf(detail.header) });

const firstFlipped = <T extends Parameters<typeof flipBit>[0]>(all: readonly T[]) =>
  all.map((bytes, at) => (at === 0 ? flipBit(bytes) : bytes));
