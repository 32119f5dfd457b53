/** P17: builds the core's initial state from the store, at the start of a chain and after every restart. */

import { type Certificate, certificateKey, type FinalityCertificate } from "@/lib/protocol/chain/certificate";
import { eraStart } from "@/lib/protocol/chain/era";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Height, Round, Seat } from "@/lib/protocol/chain/ids";
import type { Revival } from "@/lib/protocol/chain/standing";
import type { Tip } from "@/lib/protocol/chain/validity";
import type { SlotMessage } from "@/lib/protocol/chain/votes";
import { wantBlock } from "@/lib/protocol/consensus/blocks";
import { heightsUntilIdle } from "@/lib/protocol/consensus/clock";
import type { BuiltBlock, Instant } from "@/lib/protocol/consensus/input";
import { emptyHeight, enterRound, schedule } from "@/lib/protocol/consensus/rounds";
import { NOTHING_BY_SEAT, type State } from "@/lib/protocol/consensus/state";
import type { StepResult } from "@/lib/protocol/consensus/step";
import {
  beginStep,
  editHeight,
  editOwnRound,
  editRound,
  note,
  type StepContext,
} from "@/lib/protocol/consensus/stepContext";
import { countVote, recordPeerCertificate } from "@/lib/protocol/consensus/tally";
import { listenersNeeded } from "./memory";

/**
 * What the store holds for the core. `slots` (this validator's signed votes and proposals), `certificates` and `blocks`
 * belong to the height after the tip.
 */
export interface Durable {
  readonly seat: Seat | null;
  readonly voteFloor: Height;
  readonly tip: Tip;
  readonly tipCertificate: FinalityCertificate | null;
  readonly slots: readonly SlotMessage[];
  readonly certificates: readonly Certificate[];
  readonly blocks: readonly BuiltBlock[];
  readonly poolWaiting: number;
  /**
   * True if the node has run this chain before. A restarted validator waits for the Status of other validators before
   * it votes. At the first start, the validator waits only if `mustHearOthers` is set.
   */
  readonly restarted: boolean;
  /**
   * P36: true if the validator's keys come from a key file, and the validator has no final block yet. The validator
   * then does not vote until f + 1 other validators have sent a Status, however long that takes. Any f + 1 validators
   * include an honest one, so those messages show that an honest validator has started the chain.
   */
  readonly mustHearOthers?: boolean;
  readonly revival?: Revival | undefined;
  /**
   * P44: if true, the validator gives up round 0 at once when the leader is silent, as it does in later rounds. The
   * flag matters only at a table for teaching (`clearingMs` > 0), which by default lets round 0 time out.
   */
  readonly alwaysSkips?: boolean;
}

export function restore(durable: Durable, now: Instant, table: ChainConfig): StepResult {
  const height = durable.tip.height + 1;
  const own = durable.slots.filter((message) => message.height === height);
  const { mustHearOthers = false } = durable;
  const listening = (durable.restarted || mustHearOthers) && durable.seat !== null && listenersNeeded(table) > 0;
  const state: State = {
    seat: durable.seat,
    mode: listening ? { type: "listening" } : { type: "active" },
    voteFloor: Math.max(durable.voteFloor, height),
    tip: durable.tip,
    tipCertificate: durable.tipCertificate,
    // Start no lower than the round of this validator's newest stored vote. Otherwise `recall` might not count that
    // vote, because the tally ignores votes that are too far ahead of the current round (P23).
    current: {
      ...emptyHeight(height, 0),
      round: Math.max(eraStart(durable.tipCertificate?.round ?? 0), highestRound(own)),
    },
    ahead: null,
    poolWaiting: durable.poolWaiting,
    // P14: starting the node counts as activity, which postpones idle mode.
    idleFrom: height + heightsUntilIdle(table),
    peers: new Map(),
    heardMs: now.monotonicMs,
    bySeat: NOTHING_BY_SEAT,
    alwaysSkips: durable.alwaysSkips ?? false,
    ...(durable.revival !== undefined && durable.revival.height >= table.from && { revival: durable.revival }),
  };
  const context = beginStep(state, now, table);
  for (const message of own) recall(context, message);
  for (const block of durable.blocks) wantBlock(context, { ...block, holders: [block.header.proposer] });
  for (const certificate of durable.certificates)
    if (certificate.height === height) recordPeerCertificate(context, certificate);
  editHeight(context).durable = new Set(durable.certificates.map(certificateKey));
  enterRound(context, roundToReenter(context.state), durable.restarted ? "restart" : "start");
  if (listening) {
    if (!mustHearOthers) schedule(context, "listen", table.params.roundMs);
    note(context, { type: "listening", heard: 0, needed: listenersNeeded(table) });
  }
  return { state: context.state, effects: context.effects };
}

/** Puts one of this validator's stored votes or proposals back into the state. If it is a vote, also tallies it. */
function recall(context: StepContext, message: SlotMessage): void {
  const { round } = message;
  editHeight(context).own = [...context.state.current.own, message];
  if (message.type === "propose") {
    editRound(context, round).received = { proposal: message, from: null, statusSent: true };
    editOwnRound(context, round).hasProposed = true;
    return;
  }
  const mine = editOwnRound(context, round);
  if (message.type === "attest") mine.hasAttested = true;
  else mine.resolved = message.type;
  countVote(context, message);
}

/**
 * The round to enter after a restart, which is the highest of these:
 * - the round in which the height starts: round 0, unless a revival has started a new range of rounds (an era, P43)
 * - the round after the highest nullified round
 * - the highest attested round
 * - the highest round in which this validator has voted or proposed
 */
function roundToReenter({ current }: State): Round {
  let { round } = current;
  for (const [at, { nullifyCertificate, attestCertificate }] of current.rounds) {
    if (nullifyCertificate !== null) round = Math.max(round, at + 1);
    if (attestCertificate !== null) round = Math.max(round, at);
  }
  return round;
}

const highestRound = (messages: readonly SlotMessage[]): Round =>
  messages.reduce((highest, message) => Math.max(highest, message.round), 0);
