/**
 * P18: evidence of equivocation. A slot is a height, a round and a kind of message. A validator equivocates if it signs
 * two different values for one slot. Evidence contains both messages, so anyone who knows the validator set can check
 * it. An honest validator never equivocates, because its store refuses a second message for the same slot (P16).
 */

import { refine, struct } from "./codec";
import type { PublicKey } from "./ids";
import { type SlotMessage, sameValue, slotMessagePart, slotOf } from "./votes";

export interface Evidence {
  readonly first: SlotMessage;
  readonly second: SlotMessage;
}

export interface Accusation extends Evidence {
  /** The key that signed both messages. Null if no past or present holder of the messages' seat signed them. */
  readonly signingKey: PublicKey | null;
}

/** Why the two messages are not evidence, or undefined if they are. Signatures are checked elsewhere. */
export function validateEvidence({ first, second }: Evidence): string | undefined {
  const [a, b] = [slotOf(first), slotOf(second)];
  if (first.seat !== second.seat) return `got seats ${first.seat} and ${second.seat}, want one seat`;
  if (a.height !== b.height || a.round !== b.round || a.kind !== b.kind) return "got two slots, want one";
  if (sameValue(first, second)) return "got the same value twice, want two different values";
  return undefined;
}

/** Builds evidence from two messages. The result is the same for either order of the arguments. */
export function evidenceOf(a: SlotMessage, b: SlotMessage): Evidence {
  return valueKey(a) <= valueKey(b) ? { first: a, second: b } : { first: b, second: a };
}

const valueKey = (message: SlotMessage): string =>
  message.type === "nullify"
    ? "nullify"
    : `${message.type}/${message.blockId}/${message.type === "propose" ? message.carriedFrom : ""}`;

export const evidencePart = refine(
  struct<Evidence>({ first: slotMessagePart, second: slotMessagePart }),
  validateEvidence,
);

/** P23: the most pieces of evidence that a node stores against one validator. Further evidence is only counted. */
export const EVIDENCE_PER_KEY_MAX = 16;
