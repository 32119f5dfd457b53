/**
 * The working data of one call of `step` (step.ts): the consensus state, the effects so far, and the time.
 *
 * `step` must not mutate the state that its caller passed in. To change a part of the state, a rule therefore asks for
 * an editable copy of that part and assigns to the copy: `editHeight(context).decision = …`. The top-level state, the
 * current height's state and its map of rounds are copied on their first edit, and later edits in the same step reuse
 * the copy. Every other part is copied on each edit. No copy is mutated after the step returns.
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
  /** This step's editable copies of `state`, `state.current` and its `rounds`. Each is null until its first edit. */
  stateCopy: Draft<State> | null;
  heightCopy: Draft<HeightState> | null;
  roundsCopy: Map<Round, RoundState> | null;
  /** True if this step has changed state that the voting rules (rules.ts) read, so that they must run again. */
  isDecisive: boolean;
}

export type Draft<T> = { -readonly [K in keyof T]: T[K] };

export function beginStep(state: State, now: Instant, table: ChainConfig): StepContext {
  const effects: Effect[] = []; // Not inlined below, because V8 is slow to create a literal inside a literal.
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

/**
 * Records the time at which the latest vote was counted. The voting rules do not read this time, so this function does
 * not make them run again.
 */
export function noteLastVoteTime(context: StepContext): void {
  copiedHeight(context).heardMs = context.now.monotonicMs;
}

/**
 * Returns an editable copy of a round, for adding attestations or finality votes. Unlike `editRound`, this function
 * does not make the voting rules run again. The rules react only when the votes form a certificate.
 */
export const editVotes = (context: StepContext, round: Round): Pick<Draft<RoundState>, "attestations" | "finalities"> =>
  copiedRound(context, round);

function copiedState(context: StepContext): Draft<State> {
  if (context.stateCopy === null) {
    context.stateCopy = copyOfState(context.state);
    context.state = context.stateCopy;
  }
  return context.stateCopy;
}

/** Returns an editable copy of `state.current`. It is made once per step, and again if the step enters a new height. */
function copiedHeight(context: StepContext): Draft<HeightState> {
  const { current } = context.state;
  if (context.heightCopy !== null && context.heightCopy === current) return context.heightCopy;
  context.heightCopy = copyOfHeight(current);
  copiedState(context).current = context.heightCopy;
  return context.heightCopy;
}

/**
 * Returns an editable copy of the round. Every call makes a new copy, even within one step, because a caller may still
 * have a reference to the previous copy, and expects that copy not to change.
 */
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

// For speed, the functions below copy every field by name. In Node 20, spreading an object that was itself made by a
// spread creates a new V8 hidden class each time. A function that receives objects of many hidden classes runs several
// times slower.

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
