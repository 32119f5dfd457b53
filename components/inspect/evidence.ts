/** Evidence for display and export: both signed messages, in hexadecimal (P18). */
import { toHex } from "@/lib/base/bytes";
import { type SlotMessage, signedBytes, slotOf } from "@/lib/protocol/chain/votes";
import type { Session } from "@/lib/validator/session/session";

export interface EvidenceSheet {
  /** The signer's number at that height. */
  readonly seat: number;
  readonly signingKey: string;
  readonly height: number;
  readonly round: number;
  /** Kind of the slot: propose, attest or resolve (P16). */
  readonly kind: string;
  readonly signed: readonly Signed[];
}

interface Signed {
  readonly type: SlotMessage["type"];
  readonly value: string;
  /** The signed bytes (P26); empty if the network is unknown. */
  readonly bytes: string;
  readonly signature: string;
}

/**
 * @param seat in the present set
 * @throws NodeError if there is no table
 */
export async function evidenceSheets(session: Session, seat: number): Promise<readonly EvidenceSheet[]> {
  const { evidence } = await session.node().ask({ type: "evidence" });
  const { networkId, validators } = session.store.getState().view.table ?? {};
  const signingKey = validators?.[seat]?.signingKey ?? "";
  return evidence
    .filter((accusation) => accusation.signingKey === signingKey)
    .map(({ first, second }) => {
      const { height, round, kind } = slotOf(first);
      const signed = [first, second].map((message) => ({
        type: message.type,
        value: message.type === "nullify" ? `reason ${message.reason}` : message.blockId,
        bytes: networkId === undefined ? "" : toHex(signedBytes(networkId, message)),
        signature: toHex(message.signature),
      }));
      return { seat: first.seat, signingKey, height, round, kind, signed };
    });
}

/** An evidence file: both Ed25519 signatures can be verified over their bytes with `signingKey`. */
export const evidenceFile = (networkId: string, sheets: readonly EvidenceSheet[]): string =>
  JSON.stringify({ format: "roundtable evidence", version: 1, networkId, evidence: sheets }, null, 1);
