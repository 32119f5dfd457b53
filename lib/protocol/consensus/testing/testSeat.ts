/**
 * Test support: one validator's core, with the test as its runtime. The test passes in inputs one at a time, and decides
 * when writes and block checks complete and when timers fire. The invariants are checked after every input.
 */
import { present } from "@/lib/base/assert";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import type { BlockId, Height, Seat } from "@/lib/protocol/chain/ids";
import type { ConsensusMessage, OwnProposal, VerifiedMessage } from "@/lib/protocol/chain/messages";
import type { Params } from "@/lib/protocol/chain/params";
import type { Rejection } from "@/lib/protocol/chain/rejection";
import { sampleTable } from "@/lib/protocol/chain/testing/samples";
import { genesisTip } from "@/lib/protocol/chain/validity";
import type { SlotMessage } from "@/lib/protocol/chain/votes";
import type { Effect, Persist, Timer, TimerKind } from "@/lib/protocol/consensus/effect";
import type { BuiltBlock, Input, Instant } from "@/lib/protocol/consensus/input";
import { type Durable, restore } from "@/lib/protocol/consensus/recovery/restore";
import type { State } from "@/lib/protocol/consensus/state";
import { step } from "@/lib/protocol/consensus/step";
import { createWatch, type Watch } from "./testInvariants";
import { carrying, peerOf } from "./testMessages";

export interface TestSeat {
  readonly table: ChainConfig;
  readonly state: State;
  /** The monotonic clock in milliseconds. The wall clock is the genesis time plus this value. */
  readonly nowMs: number;
  /** Effects of the start or restart. */
  readonly began: readonly Effect[];
  dispatch(input: Input): readonly Effect[];
  hear(from: Seat, what: Parameters<typeof carrying>[0]): readonly Effect[];
  /** Delivers a message, and treats it as verified. */
  hearMessage(from: Seat, message: ConsensusMessage | OwnProposal): readonly Effect[];
  /** Advances the clock. Timers that become due do not fire until {@link fire} is called. */
  wait(ms: number): void;
  /** Fires the newest timer of this kind, at least `lateMs` after its due time. */
  fire(kind: TimerKind, lateMs?: number): readonly Effect[];
  pending(kind: TimerKind): Timer | undefined;
  /** Completes all pending writes, in order. */
  store(): readonly Effect[];
  /** Completes the next pending write as if its slot already held this message. */
  storeInstead(message: SlotMessage): readonly Effect[];
  /** The pending writes of votes and proposals. */
  readonly asked: readonly Persist[];
  /** Delivers the runtime's verdict on a block. Without `error`, the block is valid. */
  check(block: BuiltBlock, error?: Rejection | null): readonly Effect[];
}

export interface TestSeatOptions extends Partial<Durable> {
  readonly n?: number;
  readonly params?: Partial<Params>;
  /** The seats that are connected at the start. Default: all other seats. */
  readonly links?: readonly Seat[];
  /** The first height that these validators decide. */
  readonly from?: Height;
}

/** Creates a test validator. By default it has seat 0 of 4, starts a new chain, and is connected to all other seats. */
export function createTestSeat(options: TestSeatOptions = {}): TestSeat {
  const { n = 4, params = {}, links, from = 1, ...given } = options;
  const table = { ...sampleTable(n, { clearingMs: 0, ...params }), from };
  const durable: Durable = { ...freshStart(table), ...given };
  const { state, effects } = restore(durable, instantAt(table, BEGIN_MS), table);
  const bench: Bench = {
    table,
    watch: createWatch(table, durable),
    disk: [],
    timers: new Map(),
    nowMs: BEGIN_MS,
    state,
  };
  remember(bench, effects);
  for (const seat of links ?? othersThan(table, durable.seat))
    dispatch(bench, { type: "peerUp", peer: peerOf(seat), seat });
  return {
    table,
    began: effects,
    asked: bench.disk,
    get state() {
      return bench.state;
    },
    get nowMs() {
      return bench.nowMs;
    },
    dispatch: (input) => dispatch(bench, input),
    hear: (from, what) => dispatch(bench, { type: "message", from: peerOf(from), message: carrying(what) }),
    hearMessage: (from, message) =>
      dispatch(bench, { type: "message", from: peerOf(from), message: message as VerifiedMessage }),
    wait(ms) {
      bench.nowMs += ms;
    },
    fire: (kind, lateMs = 0) => fire(bench, kind, lateMs),
    pending: (kind) => bench.timers.get(kind)?.timer,
    store() {
      const responses: Effect[] = [];
      while (bench.disk.length > 0) responses.push(...answerDisk(bench, null));
      return responses;
    },
    storeInstead: (message) => answerDisk(bench, message),
    check: ({ blockId, header, txIds }, error = null) =>
      dispatch(bench, { type: "blockChecked", blockId, parentId: bench.state.tip.id, header, txIds, fault: error }),
  };
}

/** The simulated environment of the test validator: its clock, disk and timers. */
interface Bench {
  readonly table: ChainConfig;
  readonly watch: Watch;
  readonly disk: Persist[];
  readonly timers: Map<TimerKind, { readonly timer: Timer; readonly dueMs: number }>;
  nowMs: number;
  state: State;
}

const BEGIN_MS = 1_000;

const instantAt = ({ genesis }: ChainConfig, nowMs: number): Instant => ({
  monotonicMs: nowMs,
  wallMs: genesis.genesisTimeMs + nowMs,
});

function dispatch(bench: Bench, input: Input): readonly Effect[] {
  const before = bench.state;
  const { state, effects } = step(before, input, instantAt(bench.table, bench.nowMs), bench.table);
  bench.state = state;
  bench.watch.check(before, input, state, effects);
  return remember(bench, effects);
}

function remember({ disk, timers, nowMs }: Bench, effects: readonly Effect[]): readonly Effect[] {
  for (const effect of effects) {
    if (effect.type === "persist") disk.push(effect);
    if (effect.type === "schedule")
      timers.set(effect.timer.kind, { timer: effect.timer, dueMs: nowMs + effect.timer.delayMs });
  }
  return effects;
}

function fire(bench: Bench, kind: TimerKind, lateMs: number): readonly Effect[] {
  const { timer, dueMs } = present(bench.timers.get(kind), `a timer of kind ${kind}`);
  bench.timers.delete(kind);
  bench.nowMs = Math.max(bench.nowMs, dueMs + lateMs);
  return dispatch(bench, { type: "timer", timer, lateMs: bench.nowMs - dueMs });
}

function answerDisk(bench: Bench, message: SlotMessage | null): readonly Effect[] {
  const { vote } = present(bench.disk.shift(), "a question to the disk");
  const signed = { ...vote, signature: new Uint8Array(64).fill(vote.seat + 1) } as SlotMessage;
  return dispatch(bench, { type: "stored", asked: vote, message: message ?? signed });
}

const othersThan = ({ n }: ChainConfig, seat: Seat | null): Seat[] =>
  Array.from({ length: n }, (_, other) => other).filter((other) => other !== seat);

const freshStart = (table: ChainConfig): Durable => ({
  seat: 0,
  voteFloor: 0,
  tip: genesisTip(table),
  tipCertificate: null,
  slots: [],
  certificates: [],
  blocks: [],
  poolWaiting: 0,
  restarted: false,
});

/** The votes and proposals that these effects broadcast. */
export const said = (effects: readonly Effect[]): SlotMessage[] =>
  broadcasts(effects).flatMap((message): SlotMessage[] => {
    if (message.type === "vote") return [message.vote];
    return message.type === "proposal" ? [message.bundle.proposal] : [];
  });

export const broadcasts = (effects: readonly Effect[]): ConsensusMessage[] =>
  effects.flatMap((effect) => (effect.type === "broadcast" ? [effect.message] : []));

/** The messages that these effects send to one peer, without broadcasts. */
export const sentTo = (effects: readonly Effect[], seat: Seat): ConsensusMessage[] =>
  effects.flatMap((effect) => (effect.type === "send" && effect.to === peerOf(seat) ? [effect.message] : []));

/** The types of the votes and proposals that these effects ask the runtime to store. */
export const votesAsked = (effects: readonly Effect[]): string[] =>
  effects.flatMap((effect) => (effect.type === "persist" ? [effect.vote.type] : []));

export const decidedIn = (effects: readonly Effect[]): { readonly blockId: BlockId; readonly height: Height }[] =>
  effects.flatMap((effect) =>
    effect.type === "decide" ? [{ blockId: effect.blockId, height: effect.certificate.height }] : [],
  );
