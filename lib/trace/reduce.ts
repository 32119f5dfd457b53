/**
 * The view as a function of the trace: one event in, the next view out. The worker, the live page, a replay and the
 * sandbox all use this function, so they draw the same view of the same moment.
 */

import { dropOldest } from "@/lib/base/recent";
import type { BlockId, Height, Seat, TxId } from "@/lib/protocol/chain/ids";
import { mayBeCollected } from "@/lib/protocol/chain/traffic";
import type { ActiveFault } from "./fault";
import { closerBy, NO_BLOCKS, reduceBehind } from "./reduceBehind";
import { followCatchUp, wakesAt } from "./reduceCatchUp";
import { countDelay } from "./reduceDelays";
import { closeHeight, noteSignedTwice, noteUnverified, reduceRounds } from "./reduceRounds";
import {
  countBlame,
  countBlock,
  countClock,
  countFailedRound,
  countProposal,
  countSilence,
  countVote,
  endAbsence,
  forgetLastVotes,
  noteLateVote,
} from "./reduceSeats";
import { changeSeats, learnSets, withoutHealed } from "./reduceSet";
import { isOnLostBranch } from "./selectors/lostBranch";
import type { BlockSummary, EventOf, TableView, TraceEvent } from "./trace";
import type { CheckedView } from "./view";
import {
  type DraftView,
  EMPTY_AGENDA,
  EMPTY_SEAT,
  type PeerView,
  POOL_SHOWN_MAX,
  type PoolView,
  RECENT_BLOCKS_MAX,
  TRACKED_TXS_MAX,
  type View,
} from "./view";

/** A link without any events. */
export const EMPTY_PEER: PeerView = {
  peer: "",
  seat: null,
  session: "",
  state: "connected",
  heardAt: 0,
  rttMs: null,
  bytesIn: 0,
  bytesOut: 0,
  queuedBytes: 0,
};

/** The view before anything happened; `table` is null in the lobby. */
export const emptyView = (table: TableView | null, seat: Seat | null, tip: { height: Height; id: BlockId }): View => ({
  seq: 0,
  at: 0,
  beganAt: null,
  mode: { type: "waiting" },
  table,
  seat,
  past: [],
  seatedFrom: 1,
  standIns: [],
  away: [],
  agenda: EMPTY_AGENDA,
  dispute: null,
  height: tip.height + 1,
  rounds: [],
  failed: [],
  decided: [],
  blocks: [],
  tip,
  final: 0,
  pool: { waiting: 0, own: 0, shown: [] },
  waitingSince: null,
  interruptedAt: 0,
  seats: Array.from({ length: table?.n ?? 0 }, () => EMPTY_SEAT),
  peers: [],
  transactions: [],
  checked: { votes: 0, draws: 0, certificates: 0, blocks: 0, synced: 0, messages: 0, refused: 0 },
  behindBy: 0,
  newest: NO_BLOCKS,
  behindSince: null,
  unserved: false,
  missing: 0,
  storageFull: false,
  faults: [],
  halt: null,
});

/** The first view of every trace. */
export const BEFORE_ALL: View = emptyView(null, null, { height: 0, id: "" as BlockId });

export const reduce = (view: View, event: TraceEvent): View => reduceAll(view, [event]);

/** The view after all these events. It is copied once, however many there are. */
export function reduceAll(before: View, events: readonly TraceEvent[]): View {
  if (events.length === 0) return before;
  let view: DraftView = { ...before };
  /** Under load most events are steps of transactions, so their list is copied once too. */
  let tracked: Tracked | null = null;
  for (const event of events) {
    const { tip, behindBy } = view;
    const hasWoken = wakesAt(view, event);
    if (hasWoken) hearAll(view, event.at);
    if (event.type === "began") [view, tracked] = [onBegan(view, event), null];
    else if (event.type === "tx") {
      tracked ??= new Map(view.transactions.map((tx) => [tx.id, tx]));
      onTx(tracked, event);
    } else apply(view, event);
    countCheck(view, event);
    countDelay(view, event);
    view.seq = event.seq;
    view.at = event.at;
    followCatchUp(view, event, { hasWoken, tip, behindBy });
  }
  if (tracked !== null) view.transactions = [...tracked.values()];
  return view;
}

const set: (view: DraftView, fields: Partial<View>) => void = Object.assign;

function apply(view: DraftView, event: Exclude<TraceEvent, { type: "began" | "tx" }>): void {
  switch (event.type) {
    case "message":
      if (event.verified === false) noteUnverified(view, event);
      else if (event.direction === "in") hearSeat(view, event);
      return hearPeer(view, event);
    case "entered":
      if (event.cause === "decided") excuseCollected(view, event.at);
      return onEntered(view, event);
    case "counted":
    case "drawn":
    case "skipped":
    case "certified":
    case "refused":
    case "proposed":
      view.rounds = reduceRounds(view, event);
      if (event.type === "counted") countVote(view, event.seat, event.height);
      if (event.type === "counted") endAbsence(view, event.seat);
      if (event.type === "proposed") countProposal(view, event.round, event.proposer);
      return;
    case "final":
      return onFinal(view, event.block);
    case "sets":
      if (event.sealedFrom) view.sealedFrom = event.sealedFrom;
      return set(view, learnSets(view, event));
    case "kept":
      return set(view, { firstKept: event.height });
    case "checkpoint":
      return set(view, { checkpoint: { height: event.height, blockId: event.blockId } });
    case "seated":
      return set(view, changeSeats(view, event));
    case "standIns":
      return set(view, { standIns: event.standIns, away: event.away });
    case "agenda":
      return set(view, { agenda: event.agenda });
    case "behind":
    case "newest":
    case "unserved":
    case "pruned":
    case "missing":
      return set(view, reduceBehind(view, event));
    case "pool":
    case "pooled":
      return set(view, { pool: reducePool(view.pool, event) });
    case "mode":
      return set(view, { mode: event.mode });
    case "storage":
      return set(view, { storageFull: event.full });
    case "fault": {
      const { id, seat, fault, sinceMs, untilMs } = event;
      return set(view, { faults: [...withoutFault(view, event), { id, seat, fault, sinceMs, untilMs }] });
    }
    case "healed":
      return set(view, { faults: withoutHealed(view, event) });
    case "halted": {
      const { height, blockIds, liars, certificates } = event;
      const halt = { height, blockIds, liars, ...(certificates && { certificates }) };
      // P43: any of the newest blocks may be lost, and the own transactions in them.
      if (isOnLostBranch(halt)) set(view, { blocks: [], transactions: [] });
      return set(view, { mode: { type: "halted" }, halt });
    }
    case "disputed":
      return set(view, { dispute: { height: event.height, blockIds: event.blockIds } });
    case "accused":
      noteSignedTwice(view, event);
      return set(view, {
        seats: view.seats.map((it, seat) => (seat === event.seat ? { ...it, evidence: it.evidence + 1 } : it)),
      });
    case "silent":
    case "heardAgain":
      return countSilence(view, event);
    case "peerUp":
    case "peerDown":
    case "links":
      view.peers = reducePeers(view.peers, event);
      return countBlame(view, event);
    case "blamed":
      return countBlame(view, event);
    default:
      event.type satisfies "expired" | "unsendable" | "limited";
  }
}

const withoutFault = ({ faults }: View, { id, seat }: Pick<ActiveFault, "id" | "seat">): readonly ActiveFault[] =>
  faults.filter((it) => it.id !== id || it.seat !== seat);

/**
 * The validator has started again: what it checked and its active faults stay, everything else comes from the store.
 * Its links are reported again.
 */
function onBegan(
  { mode, checked, faults }: View,
  { at, table, seat, tip, logSize, blocks }: Extract<TraceEvent, { type: "began" }>,
): View {
  const view = { ...emptyView(table, seat, tip), beganAt: at, mode, checked, faults, final: logSize, blocks };
  for (const block of blocks) countBlock(view, block);
  return view;
}

/** A new round of the same height keeps the failed ones; a new height starts without any (P12). */
function onEntered(view: DraftView, event: Extract<TraceEvent, { type: "entered" }>): void {
  if (event.cause === "nullified") countFailedRound(view);
  // P14: in idle mode nobody has to send anything, so silence counts from now on.
  if (event.cause === "roused") hearAll(view, event.at);
  else if (event.height !== view.height) set(view, { height: event.height, rounds: [], ...closeHeight(view) });
  view.rounds = reduceRounds(view, event);
}

function onFinal(view: DraftView, block: BlockSummary): void {
  forgetLastVotes(view, block);
  countClock(view, block);
  countBlock(view, block);
  set(view, closerBy(view, block));
  view.pool = reducePool(view.pool, block);
  view.blocks = [...view.blocks, block].slice(-RECENT_BLOCKS_MAX);
  view.tip = { height: block.height, id: block.id };
  view.final = block.logSize;
}

type Tracked = Map<TxId, View["transactions"][number]>;

function onTx(tracked: Tracked, { id, status, at, restored }: Extract<TraceEvent, { type: "tx" }>): void {
  const known = tracked.get(id);
  const finalAt = status.type === "final" ? at : (known?.finalAt ?? null);
  tracked.set(id, { ...known, id, status, at: known?.at ?? at, finalAt, ...(restored && { restored }) });
  if (known === undefined) dropOldest(tracked, TRACKED_TXS_MAX);
}

function hearSeat(view: DraftView, { kind, from, height, verified }: Extract<TraceEvent, { type: "message" }>): void {
  if (from === null) return;
  if (kind === "status" && verified) endAbsence(view, from);
  if (kind === "vote" && height !== null && height < view.height) noteLateVote(view, from, height);
}

/** Rounded to a second, because a view that changed with every message would be sent and drawn for each. */
const HEARD_GRAIN_MS = 1_000;

/** A refused message does not show that the seat's validator is running. */
function hearPeer(view: DraftView, { peer, direction, verified, at }: Extract<TraceEvent, { type: "message" }>): void {
  const isLater = (it: PeerView) => it.peer === peer && at - it.heardAt >= HEARD_GRAIN_MS;
  if (direction === "out" || verified === false || !view.peers.some(isLater)) return;
  view.peers = view.peers.map((it) => (isLater(it) ? { ...it, heardAt: at } : it));
}

/**
 * P35: if votes go through the proposer, a running validator may send this node nothing for many blocks. Its silence
 * then counts only within a height, or once it has missed a turn.
 */
function excuseCollected(view: DraftView, at: number): void {
  const { table, seats, peers } = view;
  if (table === null || !mayBeCollected(table.n, table.params.roundMs)) return;
  const rounds = [...view.failed.filter(({ height }) => height >= view.seatedFrom), ...view.rounds];
  const missed = rounds.filter(({ proposal, certificates }) => proposal === null && certificates.nullify);
  const hasMissedTurn = (seat: number, sinceMs: number) =>
    seats[seat]?.silence !== undefined ||
    missed.some((it) => (it.drawn?.proposer ?? it.committer) === seat && it.enteredAt >= sinceMs);
  const isExcused = ({ seat, heardAt }: PeerView) =>
    seat !== null && at - heardAt >= HEARD_GRAIN_MS && !hasMissedTurn(seat, heardAt);
  if (peers.some(isExcused)) view.peers = peers.map((it) => (isExcused(it) ? { ...it, heardAt: at } : it));
}

/** While this validator was paused or frozen it received nothing, which is not the peers' silence. */
function hearAll(view: DraftView, heardAt: number): void {
  view.peers = view.peers.map((it) => ({ ...it, heardAt }));
}

type PeerEvent = Extract<TraceEvent, { type: "peerUp" | "peerDown" | "links" }>;

function reducePeers(peers: readonly PeerView[], event: PeerEvent): readonly PeerView[] {
  switch (event.type) {
    case "peerUp": {
      const { peer, seat, session, at } = event;
      return [...peers.filter((it) => it.peer !== peer), { ...EMPTY_PEER, peer, seat, session, heardAt: at }];
    }
    case "peerDown":
      return peers.filter((it) => it.peer !== event.peer);
    case "links": {
      const stats = new Map(event.links.map((link) => [link.peer as string, link]));
      return peers.map((it) => {
        const link = stats.get(it.peer);
        if (link === undefined) return it;
        const { rttMs, bytesIn, bytesOut, queuedBytes } = link;
        return { ...it, rttMs, bytesIn, bytesOut, queuedBytes, state: link.suspect ? "suspect" : "connected" };
      });
    }
  }
}

type PoolChange = EventOf<"pooled" | "pool"> | BlockSummary;

/**
 * The waiting transactions, as far as events listed them. They leave the pool in the order in which they came (P19).
 */
function reducePool(pool: PoolView, change: PoolChange): PoolView {
  if ("txIds" in change) {
    if (pool.shown.length === 0) return pool;
    const final = new Set(change.txIds);
    return { ...pool, shown: pool.shown.filter(({ id }) => !final.has(id)) };
  }
  if (change.type === "pooled") {
    const { ids, sizes, own, at } = change;
    const fresh = ids.map((id, i) => ({ id, bytes: sizes[i] ?? 0, at, own }));
    return { ...pool, shown: [...pool.shown, ...fresh].slice(-POOL_SHOWN_MAX) };
  }
  const { waiting, own } = change;
  // A large block lists only some of its transactions, so the oldest ones here may be final already.
  return { waiting, own, shown: waiting === 0 ? [] : pool.shown.slice(-waiting) };
}

/** Counts what this validator has verified itself. */
function countCheck(view: DraftView, event: TraceEvent): void {
  const counter = counterOf(view, event);
  if (counter === null) return;
  const checked = { ...view.checked };
  checked[counter]++;
  view.checked = checked;
}

function counterOf(view: View, event: TraceEvent): keyof CheckedView | null {
  switch (event.type) {
    case "counted":
      // Own votes need no verification.
      return event.seat === view.seat ? null : "votes";
    case "drawn":
      return "draws";
    case "certified":
      return "certificates";
    case "final":
      return event.synced ? "synced" : "blocks";
    case "message":
      if (event.verified === null) return null;
      return event.verified ? "messages" : "refused";
    default:
      return null;
  }
}
