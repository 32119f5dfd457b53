/**
 * Writes the trace: numbers the events, links each to the message that caused it, follows own submissions, and keeps
 * the view up to date. Only the latest events are kept in memory.
 */

import { fullBucket, spend } from "@/lib/base/tokenBucket";
import { roundInEra } from "@/lib/protocol/chain/era";
import type { TxId } from "@/lib/protocol/chain/ids";
import { heightAt, type LogPart } from "@/lib/protocol/chain/logPart";
import { encodedTxBytes } from "@/lib/protocol/chain/transaction";
import { ownIds, ownSize, type Pool, pooledTx, poolSize } from "@/lib/protocol/mempool/pool";
import { reduceAll } from "@/lib/trace/reduce";
import { type Mode, SUMMARY_TX_IDS_MAX, type TraceEvent, type TraceFact, type TxStatus } from "@/lib/trace/trace";
import { TRACKED_TXS_MAX, type View } from "@/lib/trace/view";
import { EXPIRED } from "@/lib/validator/machine/mempool/window";
import type { NodeNote } from "@/lib/validator/machine/state/effect";
import { acceptedSize, isStranded, STRANDED } from "@/lib/validator/machine/state/logRoom";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { UNSENDABLE } from "@/lib/validator/machine/state/submitters";
import { agendaViewOf } from "./agenda";
import { factOf, idsOf, messageFact, setsFact } from "./describe";
import { createRaceWatch } from "./race";
import type { Watch } from "./watch";

/** Events kept for export and for pages that ask for them again: about 10 MB. */
export const TRACE_EVENTS_MAX = 20_000;
const HALF = TRACE_EVENTS_MAX / 2;

export interface Tracer extends Watch {
  readonly view: View;
  /** The number of the last event. */
  seq(): number;
  readonly events: readonly TraceEvent[];
  /** The view before the first retained event. Applying the retained events to it gives the current view. */
  readonly base: View;
  record(fact: TraceFact): void;
  /** True while blocks come faster than anybody can watch (race.ts). */
  isRacing(): boolean;
  /** Switches to this state object. Call after every restart, which creates a new one. */
  follow(node: NodeState): void;
  /** Records the mempool changes batched since the last call: the new transactions and the mempool's size. */
  settle(): void;
  /** Records the agenda if it has changed. Call regularly, because it also depends on state that no note reports. */
  review(): void;
  /** Without `message`, only messages with a checked signature are recorded. Without `tx`, no new submission is tracked. */
  details: ReadonlySet<TraceEvent["type"]>;
  /** Called for each recorded event. */
  onEvent: ((event: TraceEvent) => void) | null;
  /** Called when there are batched changes for `settle` to record. */
  onGathered: (() => void) | null;
}

export function createTracer(first: View, wallMs: () => number): Tracer {
  const followed = createFollowed();
  const events: TraceEvent[] = [];
  let node: NodeState | null = null;
  let base = first;
  /** Snapshots of the view, taken whenever half of the event limit was added. Each later becomes `base`. */
  const heads: View[] = [];
  /** The view is brought up to date when it is read, because many events at once cost less than one at a time. */
  let view = first;
  let seq = first.seq;
  /** The event of the message being handled. It is the cause of all events recorded meanwhile. */
  let cause: number | null = null;
  const gathered = createGathered();
  const race = createRaceWatch();
  const modeAfter = createFloorWatch();
  const agendaNews = createAgendaWatch(wallMs);

  const record = (fact: TraceFact): void => append(Object.assign({}, fact), wallMs());

  /** The fact itself becomes the event, so nobody else may hold it. */
  function append(fact: TraceFact, at: number): void {
    const event = Object.assign(fact, { seq: ++seq, at, causeSeq: fact.type === "message" ? null : cause });
    events.push(event);
    if (events.length % HALF === 0) heads.push(tracer.view);
    // Drop many events at once, because each removal from the front copies the whole array.
    if (events.length > TRACE_EVENTS_MAX + HALF) {
      events.splice(0, HALF);
      base = heads.shift() ?? base;
    }
    tracer.onEvent?.(event);
  }

  const tracer: Tracer = {
    get view() {
      view = reduceAll(view, events.slice(events.length - (seq - view.seq)));
      return view;
    },
    seq: () => seq,
    isRacing: () => race.isRacing(wallMs()),
    get base() {
      return base;
    },
    events,
    details: new Set(["message", "tx"]),
    onEvent: null,
    onGathered: null,
    record,
    settle() {
      if (node !== null) for (const fact of gathered.take(node)) record(fact);
    },
    review() {
      for (const fact of agendaNews(node)) record(fact);
    },
    follow(next) {
      node = next;
      for (const fact of restoredFacts(next, followed.restore(next))) record(fact);
    },
    note(note) {
      if (node === null) return;
      const at = wallMs();
      if (note.type === "final" && !note.synced) race.noteBlock(at, note.txIds.length);
      if (gathered.add(note)) tracer.onGathered?.();
      if (note.type !== "pooled" && note.type !== "voting") append(factOf(node, note, at), at);
      if (note.type === "standIns" || note.type === "seated") tracer.review();
      const mode = modeAfter(node, note);
      if (mode !== null) record({ type: "mode", mode });
      // An anchor can skip several validator sets, and `seated` names only the newest.
      if (note.type === "checkpoint") record(setsFact(node.table, node.sets));
      if (gathered.startsWait(node, note)) tracer.settle();
      for (const fact of followed.after(node, note, tracer.details.has("tx"))) record(fact);
    },
    message(passage) {
      if (node === null || (passage.verified === null && !tracer.details.has("message"))) return;
      const at = wallMs();
      append(messageFact(node, passage, at), at);
      if (passage.direction === "in") cause = seq;
    },
    handled() {
      cause = null;
    },
    stoodDown(reason) {
      record({ type: "mode", mode: { type: "observing", why: reason } });
    },
    blamed(peer, { code, detail }) {
      record({ type: "blamed", peer, seat: node?.peers.get(peer)?.seat ?? null, code, detail });
    },
    limited(peer) {
      record({ type: "limited", peer, seat: node?.peers.get(peer)?.seat ?? null });
    },
  };
  return tracer;
}

/**
 * P17: the core ends a recovery when it has stored its vote floor, but votes only from that height on. The returned
 * function gives the mode that a note begins, or null: `amnesiac` below the floor, and `validating` at the floor.
 */
function createFloorWatch(): (node: NodeState, note: NodeNote) => Mode | null {
  let isBelow = false;
  return ({ core, table }, { type }) => {
    if (type !== "voting" && !(isBelow && type === "entered")) return null;
    const isActive = core.seat !== null && core.mode.type === "active";
    isBelow = isActive && core.current.height < core.voteFloor;
    if (!isBelow) return isActive ? { type: "validating" } : null;
    return type === "voting" ? { type: "amnesiac", heard: table.q, needed: table.q, votesFrom: core.voteFloor } : null;
  };
}

/** In characters of JSON. Traces are limited by their number of events, and a faulty validator can make an agenda 30 KB long. */
const AGENDA_RATE = { burst: 1_000_000, perSecond: 4_000 };

/** The returned function gives the agenda if it differs from the last one of the same state object. */
function createAgendaWatch(wallMs: () => number): (node: NodeState | null) => TraceFact[] {
  const told = new WeakMap<NodeState, string>();
  const budget = fullBucket();
  return (node) => {
    if (node === null || spend(budget, AGENDA_RATE, 0, wallMs()) < 0) return [];
    const agenda = agendaViewOf(node);
    const text = JSON.stringify(agenda);
    if (text === told.get(node)) return [];
    told.set(node, text);
    budget.tokens -= text.length;
    return [{ type: "agenda", agenda }];
  };
}

/** Batches mempool changes into few events, because thousands of transactions can arrive per second. */
function createGathered() {
  /** The first few IDs of local and of received transactions. */
  let own: TxId[] = [];
  let others: TxId[] = [];
  let counts = { own: 0, others: 0 };
  let isPoolStale = false;
  let isWaiting = false;
  return {
    /**
     * Returns true if transactions begin to wait for the next block. That moment is recorded at once, because proposal
     * delays are measured from it (lib/trace/reduceDelays.ts), and a held round shows the transaction before its proposal.
     */
    startsWait({ pool }: NodeState, note: NodeNote): boolean {
      if (note.type !== "pooled" && note.type !== "final" && note.type !== "expired") return false;
      const wasWaiting = isWaiting && note.type !== "final";
      isWaiting = poolSize(pool) > 0 && !(note.type === "final" && note.synced);
      return isWaiting && !wasWaiting;
    },
    /** Returns true if the note was batched and must be recorded later. */
    add(note: NodeNote): boolean {
      if (note.type !== "pooled" && note.type !== "final" && note.type !== "expired") return false;
      isPoolStale = true;
      if (note.type !== "pooled") return true;
      counts[note.own ? "own" : "others"] += note.ids.length;
      const named = note.own ? own : others;
      if (named.length < SUMMARY_TX_IDS_MAX) named.push(...note.ids.slice(0, SUMMARY_TX_IDS_MAX - named.length));
      return true;
    },
    take(node: NodeState): TraceFact[] {
      const { pool } = node;
      const facts: TraceFact[] = [];
      const sizesOf = (ids: readonly TxId[]) => ids.map((id) => sizeOf(pool, id));
      if (counts.own > 0) facts.push({ type: "pooled", count: counts.own, ids: own, own: true, sizes: sizesOf(own) });
      if (counts.others > 0)
        facts.push({ type: "pooled", count: counts.others, ids: others, own: false, sizes: sizesOf(others) });
      if (isPoolStale) facts.push(poolFact(node));
      [own, others, counts, isPoolStale] = [[], [], { own: 0, others: 0 }, false];
      return facts;
    },
  };
}

/** Reports the submissions that were stored before this start and are still pending. @param ids the tracked ones */
function restoredFacts({ pool }: NodeState, ids: readonly TxId[]): TraceFact[] {
  if (ids.length === 0) return [];
  const [own, named] = [ownSize(pool), ids.slice(-SUMMARY_TX_IDS_MAX)];
  return [
    { type: "pooled", count: named.length, ids: named, own: true, sizes: named.map((id) => sizeOf(pool, id)) },
    { type: "pool", waiting: poolSize(pool), own },
    ...ids.map((id): TraceFact => ({ type: "tx", id, status: { type: "pooled", own: true }, restored: true })),
  ];
}

const poolFact = (node: NodeState): TraceFact => ({
  type: "pool",
  waiting: poolSize(node.pool),
  own: acceptedSize(node),
});

function sizeOf(pool: Pool, id: TxId): number {
  const tx = pooledTx(pool, id);
  return tx === undefined ? 0 : encodedTxBytes(tx);
}

/**
 * How many submissions are tracked while more than {@link TRACKED_TXS_MAX} are pending. Each causes four events, and
 * each event copies the view's list, so tracking all of them would be too slow under load.
 */
const SAMPLE_MAX = 16;

/** Tracks local submissions from the mempool to finality. Under load it tracks only a sample. */
function createFollowed() {
  let followed = new Set<TxId>();
  /** Those from before the start. They leave all room to new submissions. */
  let restored: readonly TxId[] = [];

  /** Of many, tracks the oldest and the newest, because a person's transaction mostly comes before or after a load. */
  function restore({ pool }: NodeState): readonly TxId[] {
    const half = TRACKED_TXS_MAX / 2;
    restored = ownIds(pool).filter((_, at, all) => at < half || at >= all.length - half);
    followed = new Set(restored);
    return restored;
  }

  function follow({ pool }: NodeState, ids: readonly TxId[]): void {
    // Count submissions that are still being written, because a page can submit hundreds at once.
    const most = ownSize(pool) + pool.unwritten.size > TRACKED_TXS_MAX ? SAMPLE_MAX : TRACKED_TXS_MAX;
    restored = restored.filter((id) => followed.has(id));
    for (const id of ids.slice(0, Math.max(0, most + restored.length - followed.size))) followed.add(id);
  }

  function after(node: NodeState, note: NodeNote, takesNew: boolean): TraceFact[] {
    if (!takesNew && followed.size === 0) return [];
    if (takesNew && note.type === "pooled" && note.own) follow(node, note.ids);
    if (note.type === "expired") {
      // Those that expired before a restart are not tracked, so the newest IDs are reported as well.
      const ids = note.ids.filter((id, at) => followed.delete(id) || at >= note.ids.length - SAMPLE_MAX);
      return ids.map((id) => ({ type: "tx", id, status: EXPIRED }));
    }
    if (note.type === "unsendable") {
      // These transactions stay tracked, because a validator that has them already can still make them final.
      const ids = note.ids.filter((id, at) => followed.has(id) || at >= note.ids.length - SAMPLE_MAX);
      for (const id of ids) followed.add(id);
      return ids.map((id) => ({ type: "tx", id, status: UNSENDABLE }));
    }
    const facts = progress(node, note, followed);
    if (note.type !== "final") return facts;
    for (const id of followed) if (isStranded(node, id)) facts.push({ type: "tx", id, status: STRANDED });
    for (const { id } of facts) followed.delete(id);
    return facts;
  }

  return { restore, after };
}

type TxFact = Extract<TraceFact, { type: "tx" }>;

/** The status changes that this note implies for the tracked transactions. */
export function progress(node: NodeState, note: NodeNote, followed: ReadonlySet<TxId>): TxFact[] {
  if (followed.size === 0) return [];
  switch (note.type) {
    case "pooled":
      return note.own ? factsOf(note.ids, followed, () => ({ type: "pooled", own: true })) : [];
    case "proposed": {
      const { height, round } = note;
      return factsOf(idsOf(node, note.blockId), followed, () => ({
        type: "proposed",
        height,
        round: roundInEra(round),
      }));
    }
    case "certified": {
      const { certificate } = note;
      if (certificate.type !== "attest") return [];
      const { height, round } = certificate;
      return factsOf(idsOf(node, certificate.blockId), followed, () => ({
        type: "attested",
        height,
        round: roundInEra(round),
      }));
    }
    case "final": {
      const { height, logSize } = note.tip;
      const first = logSize - note.txIds.length;
      const facts = factsOf(note.txIds, followed, (at) => ({ type: "final", height, index: first + at }));
      return note.skipped === null ? facts : [...factsOfSkipped(note.skipped, followed, first), ...facts];
    }
    default:
      return [];
  }
}

/** @param end the log position after the skipped blocks */
function factsOfSkipped({ filled, ids }: LogPart, followed: ReadonlySet<TxId>, end: number): TxFact[] {
  return factsOf(ids, followed, (at) => ({
    type: "final",
    height: heightAt(filled, at),
    index: end - ids.length + at,
  }));
}

/** A block can have thousands of transactions, so objects are allocated only for the tracked ones. */
function factsOf(ids: readonly TxId[], followed: ReadonlySet<TxId>, statusAt: (at: number) => TxStatus): TxFact[] {
  const facts: TxFact[] = [];
  ids.forEach((id, at) => {
    if (followed.has(id)) facts.push({ type: "tx", id, status: statusAt(at) });
  });
  return facts;
}
