/**
 * P18: keeps, reports and forwards evidence. A seat number passes to other validators, so evidence counts against the signing key
 * that had the seat at the evidence's height.
 */
import { present } from "@/lib/base/assert";
import { type Accusation, EVIDENCE_PER_KEY_MAX, type Evidence } from "@/lib/protocol/chain/evidence";
import { seatOf } from "@/lib/protocol/chain/genesis";
import type { Height, PublicKey } from "@/lib/protocol/chain/ids";
import { type Context, neighbours, sendTo, trace } from "@/lib/validator/machine/state/context";
import { finalTableAt } from "@/lib/validator/machine/state/sets";
import type { NodeState } from "@/lib/validator/machine/state/state";

/** Stores and broadcasts the first verified evidence for each validator and height. */
export function onEvidence(context: Context, evidence: Evidence): void {
  const { node, out } = context;
  const { height, round } = evidence.first;
  const { signingKey } = present(finalTableAt(node, height).validators[evidence.first.seat], "the accused validator");
  const accused = accusedOf(node, signingKey);
  const isKept = accused.heights.size < EVIDENCE_PER_KEY_MAX;
  // Heights mostly rise, so the last one is enough to count each height once.
  if (accused.heights.has(height) || (!isKept && height <= accused.countedAt)) return;
  if (isKept) {
    accused.heights.add(height);
    out.push({ type: "write", batch: { evidence: [evidence] }, vote: null, purpose: { type: "nothing" } });
    sendTo(context, neighbours(context), { type: "evidence", evidence });
  } else accused.countedAt = height;
  // P34: as in every event, the seat is of the present set, so a former validator gets no event.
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
 * The keys that can have signed stored evidence, the most likely first. Release 1.4.0 and earlier also stored evidence for a
 * future height, by whichever validator had the seat at the time.
 */
export function suspectsOf({ sets }: Pick<NodeState, "sets">, { first }: Evidence): PublicKey[] {
  const owners = sets.flatMap(({ from, seats }) => (from <= first.height && seats[first.seat]?.signingKey) || []);
  return [...new Set(owners.reverse())];
}

/** Names the signer of each piece of this node's stored evidence. */
export const withSigners = (node: NodeState, stored: readonly Evidence[]): Accusation[] =>
  stored.map((evidence) => ({
    ...evidence,
    signingKey: suspectsOf(node, evidence).find((key) => isAccused(node, key, evidence.first.height)) ?? null,
  }));
