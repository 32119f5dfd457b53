/**
 * The messages a seat signs (P26). The signed bytes are `"rt/<kind>/v1" ‖ networkId ‖ height ‖ round ‖ seat ‖ value`.
 * They include the message's kind, network, height and round, so that a signature is valid for one message only.
 */
import { assert } from "@/lib/base/assert";
import { type Bytes, writeHex } from "@/lib/base/bytes";
import { ascii } from "@/lib/protocol/crypto/hash";
import { fixedBytes, literal, mapped, type Part, refine, struct, u8, u32, u64, union } from "./codec";
import { type BlockId, blockIdPart, type Height, type NetworkId, type Round, type Seat } from "./ids";
import { VRF_PROOF_BYTES } from "./seed";

export interface Signed {
  readonly height: Height;
  readonly round: Round;
  readonly seat: Seat;
  /** Ed25519, 64 bytes, by the seat's signing key. */
  readonly signature: Bytes;
}

/** A signature to verify. */
export interface SignatureCheck {
  readonly key: Bytes;
  readonly bytes: Bytes;
  readonly signature: Bytes;
}

export interface Commitment extends Signed {
  readonly type: "commitment";
  readonly proof: Bytes;
}
export interface Proposal extends Signed {
  readonly type: "propose";
  readonly blockId: BlockId;
  /** For a re-proposed ("carried") block, the round of its attestation certificate; null for a new block (P7). */
  readonly carriedFrom: Round | null;
}
export interface Attestation extends Signed {
  readonly type: "attest";
  readonly blockId: BlockId;
}
export interface FinalityVote extends Signed {
  readonly type: "finality";
  readonly blockId: BlockId;
}
export interface NullifyVote extends Signed {
  readonly type: "nullify";
  readonly reason: NullifyReason;
}

/** A vote. A quorum of matching votes makes a certificate. */
export type Vote = Attestation | FinalityVote | NullifyVote;
/**
 * A proposal or a vote. A validator may sign only one such message per "slot", which is a combination of height, round
 * and kind ({@link SlotKind}). A second, different message for the same slot is evidence of equivocation (P16, P18).
 */
export type SlotMessage = Proposal | Vote;
export type SignedMessage = Commitment | SlotMessage;
export type Unsigned<M extends SignedMessage> = M extends SignedMessage ? Omit<M, "signature"> : never;

/**
 * P10: the reasons why a validator votes to nullify a round. The signature covers the reason, but votes with different
 * reasons still count toward the same quorum. The whitepaper calls `noCommitment`, `noProposal` and `noQuorum` the
 * three "edge cases" (docs/specification/whitepaper.md).
 */
export const REASON = {
  noCommitment: 1,
  noProposal: 2,
  invalidProposal: 3,
  bodyMissing: 4,
  noQuorum: 5,
  /** f + 1 other validators had voted to nullify the round. */
  followed: 6,
} as const;

/** The names of the reasons in logs and metrics. */
export const NULLIFY_REASONS = {
  [REASON.noCommitment]: "no-commitment",
  [REASON.noProposal]: "no-proposal",
  [REASON.invalidProposal]: "invalid-proposal",
  [REASON.bodyMissing]: "body-missing",
  [REASON.noQuorum]: "no-quorum",
  [REASON.followed]: "followed",
} as const;
export type NullifyReason = keyof typeof NULLIFY_REASONS;

/**
 * A validator signs and stores at most one message for each height, round and kind (P16). That combination is called a
 * slot, and this type lists the kinds. Nullify votes and finality votes share the kind `resolve`, so a validator can
 * cast only one of the two in a round.
 */
export type SlotKind = "propose" | "attest" | "resolve";
export interface Slot {
  readonly height: Height;
  readonly round: Round;
  readonly kind: SlotKind;
}

const SLOT_KIND: Record<SlotMessage["type"], SlotKind> = {
  propose: "propose",
  attest: "attest",
  nullify: "resolve",
  finality: "resolve",
};

export const slotOf = ({ height, round, type }: Pick<SlotMessage, "height" | "round" | "type">): Slot => ({
  height,
  round,
  kind: SLOT_KIND[type],
});

const TAGS = Object.fromEntries(
  (["commitment", "propose", "attest", "finality", "nullify"] as const).map((kind) => [kind, ascii(`rt/${kind}/v1`)]),
) as Record<SignedMessage["type"], Bytes>;

const NETWORK_BYTES = 32;
const BLOCK_ID_BYTES = 32;
/** The encoded size of the height, the round and the seat. */
const SLOT_BYTES = 8 + 4 + 1;

/**
 * The bytes that a seat signs. They are written into a single buffer for speed, because this function runs for every
 * signature check.
 */
export function signedBytes(networkId: NetworkId, message: Unsigned<SignedMessage>): Bytes {
  const tag = TAGS[message.type];
  const at = tag.length + NETWORK_BYTES;
  const bytes = new Uint8Array(at + SLOT_BYTES + valueBytes(message));
  bytes.set(tag);
  writeHex(bytes, tag.length, networkId);
  writeUint(bytes, at, 8, message.height);
  writeUint(bytes, at + 8, 4, message.round);
  bytes[at + 12] = message.seat;
  writeValue(bytes, at + SLOT_BYTES, message);
  return bytes;
}

function valueBytes(message: Unsigned<SignedMessage>): number {
  switch (message.type) {
    case "commitment":
      return message.proof.length;
    case "propose":
      return BLOCK_ID_BYTES + 4;
    case "attest":
    case "finality":
      return BLOCK_ID_BYTES;
    case "nullify":
      return 1;
  }
}

function writeValue(bytes: Bytes, at: number, message: Unsigned<SignedMessage>): void {
  switch (message.type) {
    case "commitment":
      return bytes.set(message.proof, at);
    case "propose":
      writeHex(bytes, at, message.blockId);
      return writeUint(bytes, at + BLOCK_ID_BYTES, 4, message.carriedFrom === null ? 0 : message.carriedFrom + 1);
    case "attest":
    case "finality":
      return writeHex(bytes, at, message.blockId);
    case "nullify":
      bytes[at] = message.reason;
  }
}

/** Writes `value` in big-endian order. The target bytes must be zero, because leading zeros are not written. */
function writeUint(bytes: Bytes, at: number, length: number, value: number): void {
  let rest = value;
  for (let i = at + length - 1; i >= at && rest > 0; i--, rest = Math.floor(rest / 256)) bytes[i] = rest;
  assert(Number.isSafeInteger(value) && rest === 0, "a height or round fits its field");
}

/**
 * Returns the message with its signature added. The fields are deliberately in the same order as in the decoders below
 * (such as `proposalPart`). Locally signed votes and decoded votes then have the same object shape, which lets the
 * JavaScript engine optimize the functions that read votes.
 */
export function signed(message: Unsigned<SlotMessage>, signature: Bytes): SlotMessage {
  const { height, round, seat } = message;
  switch (message.type) {
    case "propose": {
      const { type, blockId, carriedFrom } = message;
      return { type, height, round, seat, signature, blockId, carriedFrom };
    }
    case "nullify":
      return { type: message.type, height, round, seat, signature, reason: message.reason };
    default:
      return { type: message.type, height, round, seat, signature, blockId: message.blockId };
  }
}

/**
 * True if two messages of the same height, round and kind sign the same value. Two nullify votes count as the same even
 * if their reasons differ (P10).
 */
export function sameValue(a: Unsigned<SlotMessage>, b: Unsigned<SlotMessage>): boolean {
  if (a.type !== b.type) return false;
  if (a.type === "nullify" || b.type === "nullify") return true;
  if (a.blockId !== b.blockId) return false;
  return a.type !== "propose" || b.type !== "propose" || a.carriedFrom === b.carriedFrom;
}

const slot = { height: u64, round: u32, seat: u8, signature: fixedBytes(64) };

const reasonPart: Part<NullifyReason> = refine(u8 as Part<NullifyReason>, (reason) =>
  reason in NULLIFY_REASONS ? undefined : `got nullify reason ${reason}, want 1 to 6`,
);

const carriedFromPart: Part<Round | null> = mapped(
  u32,
  (wire) => (wire === 0 ? null : wire - 1),
  (round: Round | null) => (round === null ? 0 : round + 1),
);

export const commitmentPart = struct<Commitment>({
  type: literal("commitment"),
  ...slot,
  proof: fixedBytes(VRF_PROOF_BYTES),
});

export const proposalPart = struct<Proposal>({
  type: literal("propose"),
  ...slot,
  blockId: blockIdPart,
  carriedFrom: carriedFromPart,
});

const attestPart = struct<Attestation>({ type: literal("attest"), ...slot, blockId: blockIdPart });
const finalityPart = struct<FinalityVote>({ type: literal("finality"), ...slot, blockId: blockIdPart });
const nullifyPart = struct<NullifyVote>({ type: literal("nullify"), ...slot, reason: reasonPart });

const voteTags = { attest: [3, attestPart], finality: [4, finalityPart], nullify: [5, nullifyPart] } as const;

export const votePart: Part<Vote> = union<Vote>(voteTags);
export const slotMessagePart: Part<SlotMessage> = union<SlotMessage>({ propose: [2, proposalPart], ...voteTags });
