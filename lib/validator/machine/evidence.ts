/**
 * P18: stores, reports and forwards evidence of equivocation. A seat number can pass to another validator, so evidence
 * counts against the signing key that had the seat at the evidence's height.
 */
import { present } from "@/lib/base/assert";
import { type Accusation, EVIDENCE_PER_KEY_MAX, type Evidence } from "@/lib/protocol/chain/evidence";
import { seatOf } from "@/lib/protocol/chain/genesis";
import type { Height, PublicKey } from "@/lib/protocol/chain/ids";
import { type Context, neighbours, sendTo, trace } from "@/lib/validator/machine/state/context";
import { finalTableAt } from "@/lib/validator/machine/state/sets";
import type { NodeState } from "@/lib/validator/machine/state/state";

/**
 * Stores and broadcasts the first verified evidence for each validator and height. Once the node has stored
 * `EVIDENCE_PER_KEY_MAX` pieces against a validator, it only reports further evidence in the trace.
 */
export function onEvidence(context: Context, evidence: Evidence): void {
  const { node, out } = context;
  const { height, round } = evidence.first;
  const { signingKey } = present(finalTableAt(node, height).validators[evidence.first.seat], "the accused validator");
  const accused = accusedOf(node, signingKey);
  const hasRoom = accused.heights.size < EVIDENCE_PER_KEY_MAX;
  // Report a validator at most once per height. `heights` holds the heights of the stored evidence. Once `heights` is
  // full, `countedAt` holds the last reported height, and the node ignores evidence up to that height. Evidence mostly
  // arrives in order of height, so this rarely hides new evidence.
  if (accused.heights.has(height) || (!hasRoom && height <= accused.countedAt)) return;
  if (hasRoom) {
    accused.heights.add(height);
    out.push({ type: "write", batch: { evidence: [evidence] }, vote: null, purpose: { type: "nothing" } });
    sendTo(context, neighbours(context), { type: "evidence", evidence });
  } else accused.countedAt = height;
  // P34: emit no event about a former validator. Trace events use the seat numbers of the current validator set, in
  // which a former validator has no seat.
  const seat = seatOf(node.table, signingKey);
  if (seat !== null) trace(context, { type: "accused", seat, signingKey, height, round });
}

export const isAccused = ({ accused }: NodeState, key: PublicKey | undefined, height: Height): boolean =>
  key !== undefined && accused.get(key)?.heights.has(height) === true;

function accusedOf({ accused }: NodeState, key: PublicKey) {
  const known = accused.get(key) ?? { heights: new Set<Height>(), countedAt: 0 };
  accused.set(key, known);
  return known;
}

export function restoreEvidence(node: NodeState, stored: readonly Accusation[]): void {
  for (const { signingKey, first } of stored)
    if (signingKey !== null) accusedOf(node, signingKey).heights.add(first.height);
}

/**
 * Returns the keys that may have signed a piece of stored evidence, the most likely key first. The first key held the
 * seat at the evidence's height, and the other keys held it earlier. An earlier holder can be the signer because
 * releases up to 1.4.0 also stored evidence for future heights.
 */
export function suspectsOf({ sets }: Pick<NodeState, "sets">, { first }: Evidence): PublicKey[] {
  const owners = sets.flatMap(({ from, seats }) => (from <= first.height && seats[first.seat]?.signingKey) || []);
  return [...new Set(owners.reverse())];
}

/** Returns the stored evidence with the signer's key added to each piece. The key is null if the signer is unknown. */
export const withSigners = (node: NodeState, stored: readonly Evidence[]): Accusation[] =>
  stored.map((evidence) => ({
    ...evidence,
    signingKey: suspectsOf(node, evidence).find((key) => isAccused(node, key, evidence.first.height)) ?? null,
  }));
