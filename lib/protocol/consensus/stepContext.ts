/**
 * The working copy of one `step`: the state and the effects so far, and the time. A rule that changes a part of the state
 * asks for an editable copy, and assigns to that: `editHeight(context).decision = …`. The step copies the state, its height and the map of
 * rounds once, and all else with each edit. No copy outlives the call, so `step` is pure to its callers.
 */
import type { PeerId } from "@/lib/base/peer";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { Round } from "@/lib/protocol/chain/ids";
import type { Effect, Note } from "./effect";
import type { Instant } from "./input";
import {
  type BySeat,
  emptyRound,
  type HeightState,
  type OwnRound,
  type PeerState,
  type RoundPhase,
  type RoundState,
  type State,
} from "./state";

export interface StepContext {
  state: State;
  readonly effects: Effect[];
  readonly now: Instant;
  readonly table: ChainConfig;
  /** The copies that this step has made; null before the first change. */
  stateCopy: Draft<State> | null;
  heightCopy: Draft<HeightState> | null;
  roundsCopy: Map<Round, RoundState> | null;
  /** Whether anything changed that a rule depends on (rules.ts). */
  isDecisive: boolean;
}

export type Draft<T> = { -readonly [K in keyof T]: T[K] };

export function beginStep(state: State, now: Instant, table: ChainConfig): StepContext {
  const effects: Effect[] = []; // V8 creates a literal within a literal much more slowly.
  return { state, effects, now, table, stateCopy: null, heightCopy: null, roundsCopy: null, isDecisive: false };
}

export const emit = (context: StepContext, effect: Effect): void => {
  context.effects.push(effect);
};

export const note = (context: StepContext, what: Note): void => emit(context, { type: "note", note: what });

export const roundOf = (context: StepContext, round: Round): RoundState =>
  context.state.current.rounds.get(round) ?? emptyRound(context.table);

export const currentRound = (context: StepContext): RoundState => roundOf(context, context.state.current.round);

export function editState(context: StepContext): Draft<State> {
  context.isDecisive = true;
  return copiedState(context);
}

export function changeBySeat(context: StepContext, change: Partial<BySeat>): void {
  const { silent, returned, voteMs, reported } = context.state.bySeat;
  editState(context).bySeat = { silent, returned, voteMs, reported, ...change };
}

export function changePeer(context: StepContext, id: PeerId, change: Partial<PeerState>): void {
  const peer = context.state.peers.get(id);
  if (peer !== undefined) editState(context).peers = new Map(context.state.peers).set(id, { ...peer, ...change });
}

export function editHeight(context: StepContext): Draft<HeightState> {
  context.isDecisive = true;
  return copiedHeight(context);
}

export function editPhase(context: StepContext): Draft<RoundPhase> {
  const phase = copyOfPhase(context.state.current.phase);
  editHeight(context).phase = phase;
  return phase;
}

export function editRound(context: StepContext, round: Round): Draft<RoundState> {
  context.isDecisive = true;
  return copiedRound(context, round);
}

export function editOwnRound(context: StepContext, round: Round): Draft<OwnRound> {
  const mine = copyOfMine(roundOf(context, round).mine);
  editRound(context, round).mine = mine;
  return mine;
}

/** Only a timer reads this time, so no rule needs to run. */
export function noteLastVoteTime(context: StepContext): void {
  copiedHeight(context).heardMs = context.now.monotonicMs;
}

/** For votes that are no certificate yet: no rule depends on how many attestations or finality votes there are. */
export const editVotes = (context: StepContext, round: Round): Pick<Draft<RoundState>, "attestations" | "finalities"> =>
  copiedRound(context, round);

function copiedState(context: StepContext): Draft<State> {
  if (context.stateCopy === null) {
    context.stateCopy = copyOfState(context.state);
    context.state = context.stateCopy;
  }
  return context.stateCopy;
}

/** A new height replaces the copy of the one before. */
function copiedHeight(context: StepContext): Draft<HeightState> {
  const { current } = context.state;
  if (context.heightCopy !== null && context.heightCopy === current) return context.heightCopy;
  context.heightCopy = copyOfHeight(current);
  copiedState(context).current = context.heightCopy;
  return context.heightCopy;
}

/** A new copy each time, since callers compare what a round was before with what it is after. */
function copiedRound(context: StepContext, round: Round): Draft<RoundState> {
  const height = copiedHeight(context);
  if (context.roundsCopy === null || context.roundsCopy !== height.rounds) {
    context.roundsCopy = new Map(height.rounds);
    height.rounds = context.roundsCopy;
  }
  const copy = copyOfRound(roundOf(context, round));
  context.roundsCopy.set(round, copy);
  return copy;
}

// The copies are written out. Node 20 gives each spread of a copy a hidden class of its own, and every function that then
// reads states of many classes takes several times as long.

const copyOfState = (state: State): Draft<State> => ({
  seat: state.seat,
  mode: state.mode,
  voteFloor: state.voteFloor,
  tip: state.tip,
  tipCertificate: state.tipCertificate,
  current: state.current,
  ahead: state.ahead,
  poolWaiting: state.poolWaiting,
  idleFrom: state.idleFrom,
  peers: state.peers,
  heardMs: state.heardMs,
  bySeat: state.bySeat,
  alwaysSkips: state.alwaysSkips,
  revival: state.revival,
  hasLostSeat: state.hasLostSeat,
  hasSecondSigner: state.hasSecondSigner,
});

const copyOfHeight = (current: HeightState): Draft<HeightState> => ({
  height: current.height,
  round: current.round,
  entry: current.entry,
  enteredAtMs: current.enteredAtMs,
  baseStep: current.baseStep,
  leaderless: current.leaderless,
  heardMs: current.heardMs,
  phase: current.phase,
  rounds: current.rounds,
  blocks: current.blocks,
  far: current.far,
  durable: current.durable,
  own: current.own,
  decision: current.decision,
  statusMs: current.statusMs,
});

const copyOfRound = (at: RoundState): Draft<RoundState> => ({
  commitment: at.commitment,
  received: at.received,
  proposals: at.proposals,
  attestations: at.attestations,
  nullifications: at.nullifications,
  finalities: at.finalities,
  attestCertificate: at.attestCertificate,
  nullifyCertificate: at.nullifyCertificate,
  finalityCertificate: at.finalityCertificate,
  mine: at.mine,
});

const copyOfMine = ({ hasProved, hasProposed, hasAttested, resolved }: OwnRound): Draft<OwnRound> => ({
  hasProved,
  hasProposed,
  hasAttested,
  resolved,
});

const copyOfPhase = (phase: RoundPhase): Draft<RoundPhase> => ({
  clearing: phase.clearing,
  inIdleMode: phase.inIdleMode,
  idleOver: phase.idleOver,
  slept: phase.slept,
  deadlinePassed: phase.deadlinePassed,
  graceOver: phase.graceOver,
  graceScheduled: phase.graceScheduled,
  holdScheduled: phase.holdScheduled,
  collectScheduled: phase.collectScheduled,
  isUncollected: phase.isUncollected,
});
