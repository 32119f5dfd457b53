/**
 * Handles three responses of the runtime, the code that carries out the core's effects: a vote or proposal was stored,
 * a commitment (VRF proof) was computed, or a block was built.
 */
import { proposerOf } from "@/lib/protocol/chain/delegation";
import type { CheckedCommitment } from "@/lib/protocol/chain/messages";
import { type SlotMessage, sameValue, type Unsigned } from "@/lib/protocol/chain/votes";
import { setBlock } from "./blocks";
import type { Input } from "./input";
import { bundleOf, recordCommitment, recordProposal } from "./proposal";
import { standDown } from "./recovery/memory";
import { persistProposal, votingSeat } from "./rules";
import { commitEarlyForNextHeight, settleEarlyCommitment } from "./speed/ahead";
import { publishVote } from "./speed/collect";
import { editHeight, editRound, emit, note, roundOf, type StepContext } from "./stepContext";
import { countVote } from "./tally";

/**
 * P16: the runtime has stored a vote or proposal durably, so the validator sends the message exactly as it is stored.
 */
export function onStored(context: StepContext, asked: Unsigned<SlotMessage>, message: SlotMessage): void {
  const { current, seat, mode } = context.state;
  if (!sameValue(asked, message)) return standDown(context); // Another process has signed for this seat.
  if (message.height !== current.height) return;
  // P16, P17: the validator may have stopped voting while the write was in progress, because another process signs for
  // its seat or because its store has lost votes. In that case, do not send the stored message.
  if (seat === null || mode.type !== "active") return;
  editHeight(context).own = [...current.own, message];
  if (message.type === "propose") return broadcastProposal(context, message);
  publishVote(context, message);
  countVote(context, message);
  if (message.type === "finality") commitEarlyForNextHeight(context, message);
}

function broadcastProposal(context: StepContext, proposal: Extract<SlotMessage, { type: "propose" }>): void {
  const { height, round, seat, blockId, carriedFrom } = proposal;
  const at = roundOf(context, round);
  const atMs = context.now.monotonicMs;
  if (at.received === null) editRound(context, round).received = { proposal, from: null, statusSent: true, atMs };
  const bundle = bundleOf(context, round);
  if (bundle === null || at.commitment === null) return;
  // Report this validator's own proposal to the trace and the web UI. `recordProposal` does not report it, because
  // `received` is already set.
  const { txCount } = bundle.header;
  if (at.received === null)
    note(context, { type: "proposed", height, round, proposer: seat, blockId, carriedFrom, txCount });
  emit(context, { type: "broadcast", message: { type: "proposal", bundle } });
  recordProposal(context, null, { ...bundle, commitment: at.commitment });
}

/**
 * P5: broadcasts the commitment that the runtime has proved. The commitment need not be stored first, because a VRF has
 * only one output, so a committer cannot equivocate.
 */
export function onProved(context: StepContext, commitment: CheckedCommitment): void {
  if (commitment.height < context.state.current.height) return;
  const isStillValid = settleEarlyCommitment(context, commitment);
  if (!isStillValid) return;
  emit(context, { type: "broadcast", message: { type: "commitment", commitment } });
  recordCommitment(context, commitment);
}

/**
 * P7: proposes the fresh block that the runtime has built. Building takes time, so this function first checks that the
 * round is still current and still needs this validator's proposal.
 */
export function onBuilt(context: StepContext, { height, round, block }: Extract<Input, { type: "built" }>): void {
  const seat = votingSeat(context.state);
  const { current } = context.state;
  if (height !== current.height || round !== current.round || seat === null) return;
  const { commitment, attestCertificate, received } = roundOf(context, round);
  if (commitment === null || attestCertificate !== null || received !== null) return;
  if (proposerOf(context.table, commitment.beta) !== seat) return;
  setBlock(context, block.blockId, { header: block.header, txIds: block.txIds, verdict: "valid" });
  persistProposal(context, seat, block.blockId, null);
}
