/** Passes each input of the state machine to its handler. */

import { unreachable } from "@/lib/base/assert";
import type { PeerId } from "@/lib/base/peer";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { VerifiedMessage } from "@/lib/protocol/chain/messages";
import { forgetRequest, noteClaim } from "@/lib/protocol/sync/sync";
import type { WireMessage } from "@/lib/protocol/wire/message";
import {
  onBlockContent,
  onChangeVerified,
  onDrawVerified,
  onRepeatsFound,
  onWantBlock,
  resumeBuild,
} from "@/lib/validator/machine/blocks/blocks";
import { onExecuted } from "@/lib/validator/machine/execution/feature";
import {
  onChangeLookedUp,
  onNotWritten,
  onSubmit,
  onSubmitLookedUp,
  onSubmitted,
  onWithdraw,
} from "@/lib/validator/machine/mempool/admission";
import {
  deliverChanges,
  loadOf,
  onAnnounce,
  onAnnouncedLookedUp,
  onAnswersVerified,
  onDelivered,
  onTransactions,
} from "@/lib/validator/machine/mempool/arrivals";
import { onFlush, onGreeting, onRemind } from "@/lib/validator/machine/mempool/spreading";
import { onSubmitterProved } from "@/lib/validator/machine/mempool/submitters";
import { onWant } from "@/lib/validator/machine/mempool/transactions";
import { withinWindow } from "@/lib/validator/machine/mempool/window";
import { detectSuspension } from "@/lib/validator/machine/requests/absence";
import { retract } from "@/lib/validator/machine/requests/ending";
import {
  greetAdmitted,
  greetReaders,
  nonReaders,
  onRequest,
  onRequestsStored,
  onStanding,
  repeatStanding,
} from "@/lib/validator/machine/requests/requests";
import {
  onApproval,
  onAsk,
  onLeave,
  onSeatingSigned,
  onVouch,
  repeatAsks,
  reviewAsks,
} from "@/lib/validator/machine/requests/seating";
import { onInvite, renewOwnAsk } from "@/lib/validator/machine/requests/standIn";
import { onAnswering, onAnswersLookedUp } from "@/lib/validator/machine/sealing/answering";
import { type Context, feed } from "@/lib/validator/machine/state/context";
import type { NodeInput, NodeTimer } from "@/lib/validator/machine/state/effect";
import { latenessAfter } from "@/lib/validator/machine/state/gatherTime";
import { isBelowCheckpoint } from "@/lib/validator/machine/state/joinState";
import { onTurnedAway } from "@/lib/validator/machine/state/readers";
import { withUnstored } from "@/lib/validator/machine/state/unstored";
import { onRangeLookedUp, onRangeVerified, syncLastBlock } from "@/lib/validator/machine/sync/catchUp";
import { onFinal } from "@/lib/validator/machine/sync/finalize";
import { onHistory, onHistoryTimer } from "@/lib/validator/machine/sync/history";
import { onSyncMessage } from "@/lib/validator/machine/sync/messages";
import { keepOnlyWindow } from "@/lib/validator/machine/sync/prune";
import { heardClaim, heardStatus, onHello, onNear, onPeerDown, onPeerUp } from "./peers";

export function apply(context: Context, input: NodeInput): void {
  detectSuspension(context.node, context.now.monotonicMs);
  switch (input.type) {
    case "peerUp":
      return onPeerUp(context, input);
    case "peerDown":
      return onPeerDown(context, input.peer);
    case "near":
      return onNear(context, input.peer);
    case "turnedAway":
      return onTurnedAway(context.node, context.now.wallMs, input.atMs);
    case "message":
      return onMessage(context, input.from, input.message);
    case "timer":
      return onTimer(context, input.timer, input.lateMs);
    case "submit":
      return onSubmit(context, input);
    case "withdraw":
      return onWithdraw(context, input.request);
    case "written":
      return onWritten(context, input);
    case "notWritten":
      return onNotWritten(context, input.purpose);
    case "lookedUp":
      return onLookedUp(context, input);
    case "drawVerified":
      return onDrawVerified(context, input.blockId, input.beta);
    case "rangeVerified":
      return onRangeVerified(context, input, input.valid);
    case "history":
      return onHistory(context, input.input);
    case "envelopesAnswered":
    case "unansweredFound":
      for (const height of onAnswering(context, input)) onHistory(context, { type: "damaged", height });
      return;
    case "answersVerified":
      return onAnswersVerified(context, input.delivery, input.valid);
    case "vouch":
    case "leave": {
      const shutOut = nonReaders(context);
      if (input.type === "vouch") onVouch(context, input.key, input.seat);
      else onLeave(context, input.successor);
      return greetAdmitted(context, shutOut);
    }
    case "operatorRequest":
      return onRequest(context, input.request);
    case "retract":
      return retract(context.node, input.id);
    case "seatingSigned":
      return onSeatingSigned(context, input.purpose, input.signature);
    case "changeVerified":
      onChangeVerified(context, input.id, input.valid);
      return deliverChanges(context);
    case "ahead":
      return heardClaim(context.node, input.peer, input.height);
    case "executed":
      return onExecuted(context.node, input) ? reviewAsks(context) : renewOwnAsk(context);
    case "woke":
      for (const peer of context.node.peers.keys()) forgetRequest(context.node.sync, peer, context.now.monotonicMs);
      return feed(context, input);
    case "proved":
    case "forked":
    case "exitIdle":
    case "forgot":
      return feed(context, input);
    case "storageFull":
      context.node.storageFull = input.full;
      if (input.prune) keepOnlyWindow(context);
      return;
    default:
      return unreachable(input);
  }
}

function onMessage(context: Context, from: PeerId, message: WireMessage): void {
  const { node } = context;
  switch (message.type) {
    case "hello":
      if (message.sealed === null) return onGreeting(context, from);
      forgetRequest(node.sync, from, context.now.monotonicMs);
      return onHello(context, from);
    case "level":
    case "upgrade":
      return; // Ignored, because every peer's wire level is high enough for this node.
    case "executor":
      return; // The runtime passes this message to the executor.
    case "announce":
      return onAnnounce(context, from, message.ids);
    case "want":
      return onWant(context, from, message.ids);
    case "transactions":
      return onTransactions(context, from, message);
    case "submitter":
      onSubmitterProved(context, from, message.key);
      return greetReaders(context, [from]);
    case "standing":
      return onStanding(context, from, message);
    case "wantBlock":
      return onWantBlock(context, from, message.blockId);
    case "block":
      return onBlockContent(context, from, message.header, message.txIds);
    case "wantRange":
    case "range":
    case "outline":
    case "wantAnchor":
    case "anchor":
    case "wantHeaders":
    case "headers":
      return onSyncMessage(context, from, message);
    case "ask":
      return onAsk(context, from, message);
    case "approval":
      return onApproval(context, from, message.id, message.approval);
    case "invite":
      return onInvite(context, from, message.seat);
    default:
      if (message.type === "status") heardStatus(context, from, message.status);
      // P34: while the tip is below the trusted checkpoint, the node knows only former validators, whose signatures
      // prove nothing. The consensus core then gets only Status messages, marked as untrusted.
      if (!isBelowCheckpoint(node)) feed(context, { type: "message", from, message: message as VerifiedMessage });
      else if (message.type === "status") {
        noteClaim(node.sync, from, message.status.height - 1);
        feed(context, { type: "untrustedStatus", from, status: message.status });
      }
  }
}

function onTimer(context: Context, timer: NodeTimer, lateMs: number): void {
  context.node.latenessMs = latenessAfter(context.node.latenessMs, lateMs);
  switch (timer.type) {
    case "consensus":
      return feed(context, { type: "timer", timer: timer.timer, lateMs });
    case "flush":
      return onFlush(context);
    case "admission":
      context.node.admission.wakeMs = null;
      return;
    case "gather":
      return resumeBuild(context);
    case "remind":
      return onRemind(context);
    case "seating":
      context.node.seating.timerScheduled = false;
      repeatAsks(context);
      repeatStanding(context);
      return reviewAsks(context);
    case "history":
      return onHistoryTimer(context.node, timer.atMs);
    case "retry":
      context.node.retryScheduled = false;
      context.node.wantsChanged = true;
      return syncLastBlock(context.node);
  }
}

function onWritten(context: Context, { purpose, slot }: NodeInput & { type: "written" }): void {
  switch (purpose.type) {
    case "slot":
      // `slot` holds the signed vote that the store saved. It is null if the store refused the vote, for example
      // because the vote's height is already finalized. The validator never sends a refused vote (P16).
      return slot === null ? undefined : feed(context, { type: "stored", asked: purpose.asked, message: slot });
    case "final":
      return onFinal(context, purpose.tip, purpose.certificate);
    case "background":
      context.node.finalized.unstored.writes--;
      return;
    case "submitted":
      return onSubmitted(context, purpose);
    case "floor":
      return feed(context, { type: "floorRaised", voteFloor: purpose.voteFloor });
    case "requests":
      return onRequestsStored(context.node);
    case "fork": // Only a halted validator gets this input (halt.ts).
    case "nothing":
      return;
  }
}

function onLookedUp(context: Context, { purpose, ids, places: stored }: NodeInput & { type: "lookedUp" }): void {
  const tip = context.node.core.tip.height;
  const places = withUnstored(context.node.finalized.unstored, ids, stored);
  if (purpose.type === "submit") return onSubmitLookedUp(context, purpose, places);
  // The lookup checks whether transactions are already finalized. Repeat it if new blocks were finalized while it ran,
  // because it may have missed their transactions. A missed transaction would enter the mempool again, and would make
  // this validator's proposals invalid (P20).
  if ("tip" in purpose && purpose.tip !== tip) {
    context.out.push({ type: "lookUp", ids, purpose: { ...purpose, tip } });
    return;
  }
  if (purpose.type === "deliver" || purpose.type === "announce") {
    const peer = context.node.peers.get(purpose.from);
    if (peer !== undefined) peer.lookUps -= loadOf(ids, purpose.type === "deliver" ? purpose.txs : []);
  }
  switch (purpose.type) {
    case "deliver":
      return onDelivered(context, purpose, ids, withinWindow(context.node, places));
    case "announce":
      return onAnnouncedLookedUp(context, purpose.from, ids, withinWindow(context.node, places));
    case "change":
      return onChangeLookedUp(context, ids[0] as TxId, purpose.tx, places[0] !== null);
    case "answers":
      // An answer holds a validator's decryption shares. An answer in the log is a duplicate however old it is, so do
      // not apply `withinWindow`. The deduplication window lets clients resubmit old transactions, but no client
      // resubmits an answer.
      return onAnswersLookedUp(context, ids, places);
    case "block":
      return onRepeatsFound(context, purpose.blockId, ids, places);
    case "range":
      return onRangeLookedUp(context, purpose, ids, places);
  }
}
