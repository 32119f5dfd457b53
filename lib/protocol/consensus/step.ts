/**
 * The consensus core: a pure function from a state and one input to the next state and a list of effects. It has no
 * clock, randomness, promises or I/O. docs/specification defines it; rules.ts holds the voting rules.
 *
 * The runtime (lib/validator/machine, or a test) does everything else:
 *
 * 1. It starts with `restore` (recovery/restore.ts), from what its store holds.
 * 2. It passes in only messages whose signatures and proofs it has checked (lib/protocol/chain/checks.ts).
 * 3. It carries out the effects in the order given. For a `persist` effect, it signs the vote, and stores the vote and
 *    the effect's other data in one database transaction. It then responds with a `stored` input. That input carries
 *    the vote that the store now holds for this height, round and kind of vote. The core sends a vote to its peers only
 *    after that response (P16).
 * 4. It responds to five other effects with an input: `prove` with `proved`, `build` with `built`, `checkBlock` with
 *    `blockChecked`, `decide` with `decided`, and `raiseFloor` with `floorRaised`. A response may be late, and after a
 *    crash it may never come.
 * 5. It passes every scheduled timer back in after its delay, and reports how late the timer fired. It need not cancel
 *    timers, because the core ignores the timers of rounds that it has left (P14).
 *
 *     let { state, effects } = restore(durable, now(), table);
 *     for (;;) {
 *       for (const effect of effects) perform(effect);
 *       ({ state, effects } = step(state, await nextInput(), now(), table));
 *     }
 */
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import { onBlockChecked, onReplied } from "./blocks";
import type { Effect } from "./effect";
import type { Input, Instant } from "./input";
import { onMessage } from "./receive";
import { onForked } from "./recovery/fork";
import { enterAmnesia, onFloorRaised } from "./recovery/memory";
import { respondToStatus } from "./recovery/respondToStatus";
import { onRevival } from "./recovery/revival";
import { broadcastStatus, sendStatus } from "./recovery/status";
import { checkOwnVotes, enterHeight, postponeIdle } from "./rounds";
import { settle } from "./rules";
import { onBuilt, onProved, onStored } from "./runtimeReplies";
import { changeSeats } from "./seating";
import { hasLostCollector, voteToAll } from "./speed/collect";
import type { State } from "./state";
import { beginStep, changePeer, editState, type StepContext } from "./stepContext";
import { onTimer } from "./timers";

export interface StepResult {
  readonly state: State;
  readonly effects: readonly Effect[];
}

export function step(state: State, input: Input, now: Instant, table: ChainConfig): StepResult {
  if (state.mode.type === "stopped") return { state, effects: [] };
  const context = beginStep(state, now, table);
  apply(context, input);
  // After a message, run the voting rules only if their inputs have changed. The previous step already ran the rules
  // until none applied. Most messages leave those inputs unchanged, because they are votes that complete no quorum.
  if (input.type !== "message" || context.isDecisive) settle(context);
  return { state: context.state, effects: context.effects };
}

function apply(context: StepContext, input: Input): void {
  switch (input.type) {
    case "message":
      return onMessage(context, input.from, input.message);
    case "untrustedStatus":
      return respondToStatus(context, input.from, input.status);
    case "timer":
      return onTimer(context, input.timer, input.lateMs);
    case "stored":
      return onStored(context, input.asked, input.message);
    case "proved":
      return onProved(context, input.commitment);
    case "built":
      return onBuilt(context, input);
    case "blockChecked":
      return onBlockChecked(context, input);
    case "tellHeight":
      return input.peer === undefined ? broadcastStatus(context) : sendStatus(context, input.peer);
    case "answered":
      return onReplied(context, input.blockId);
    case "decided":
      if (input.seating !== undefined) changeSeats(context, input.seating, input.certificate);
      else checkOwnVotes(context, input.certificate);
      return enterHeight(context, input.tip, input.certificate, input.seating === undefined);
    case "floorRaised":
      return onFloorRaised(context, input.voteFloor);
    case "pool":
      if (input.waiting > 0) postponeIdle(context, context.state.current.height);
      editState(context).poolWaiting = input.waiting;
      return;
    case "peerUp": {
      const peers = new Map(context.state.peers).set(input.peer, {
        seat: input.seat,
        isNear: false,
        uncollected: 0,
        uncollectedMs: 0,
        answeredAtMs: { behind: [], level: [] },
      });
      editState(context).peers = peers;
      postponeIdle(context, context.state.current.height); // P14: a new connection postpones idle mode.
      return sendStatus(context, input.peer); // P13
    }
    case "near":
      return changePeer(context, input.peer, { isNear: true });
    case "linked":
      return changePeer(context, input.peer, { linkedAt: context.state.current.height });
    case "peerDown": {
      const peers = new Map(context.state.peers);
      peers.delete(input.peer);
      editState(context).peers = peers;
      if (hasLostCollector(context)) voteToAll(context);
      return;
    }
    case "woke":
    case "exitIdle":
      postponeIdle(context, context.state.current.height);
      return broadcastStatus(context);
    case "forgot":
      return enterAmnesia(context);
    case "revival":
      return onRevival(context, input.revival, input.seat);
    case "forked":
      return onForked(context, input.certificates);
  }
}
