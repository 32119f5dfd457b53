/**
 * Records a run for the page to replay: the trace events of every host (lib/trace/trace), and the faults. Recording is
 * optional, because it takes longer than the run itself. The result is plain data.
 */

import { byteSizeOf } from "@/extras/simulator/network/wire";
import { instantOf } from "@/extras/simulator/world/clock";
import type { Host, World } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import { forgetsOldIds } from "@/lib/protocol/chain/features";
import { PARAMS, type Params } from "@/lib/protocol/chain/params";
import { listenersNeeded } from "@/lib/protocol/consensus/recovery/memory";
import { ownSize, poolSize } from "@/lib/protocol/mempool/pool";
import { SUMMARY_TX_IDS_MAX, type TraceEvent, type TraceFact } from "@/lib/trace/trace";
import { TRACKED_TXS_MAX } from "@/lib/trace/view";
import type { NodeInput, NodeNote } from "@/lib/validator/machine/state/effect";
import { factOf, messageFact, type Passage, setsFact, tableViewOf } from "@/lib/validator/recording/describe";
import { progress } from "@/lib/validator/recording/tracer";

const OBSERVING = { type: "observing", why: "asked" } as const;

export function record({ recording, nowMs }: World, what: { readonly type: "fault"; readonly id: string }): void {
  recording?.lines.push({ ...what, atMs: nowMs });
}

export function recordFact(world: World, host: Host, fact: TraceFact): void {
  const { recording, nowMs } = world;
  if (recording === null) return;
  const at = instantOf(world, host).wallMs;
  const of = recording.hosts.get(host.index) ?? { seq: 0, cause: null, followed: new Set() };
  recording.hosts.set(host.index, of);
  const event: TraceEvent = { ...fact, seq: ++of.seq, at, causeSeq: fact.type === "message" ? null : of.cause };
  recording.lines.push({ type: "host", atMs: nowMs, host: host.index, event });
}

export function recordBoot(world: World, host: Host): void {
  if (world.recording === null || host.node === null) return;
  const { tip } = host.node.core;
  const table = tableViewOf({ ...host.node.table, params: shownParams(host.node.table.params) });
  recordFact(world, host, {
    type: "began",
    table,
    seat: host.seat,
    tip: { height: tip.height, id: tip.id },
    logSize: tip.logSize,
    blocks: [],
  });
  if (host.node.table.from > 1) recordFact(world, host, setsFact(host.node.table, host.node.sets));
  recordFact(world, host, { type: "mode", mode: host.seat === null ? OBSERVING : { type: "validating" } });
}

/** The replay page refuses a window below the minimum. The real one is in the dials of the trace's first line. */
const shownParams = (params: Params): Params =>
  forgetsOldIds(params) ? { ...params, dedupWindow: Math.max(PARAMS.dedupWindow.min, params.dedupWindow) } : params;

function withShownParams(fact: TraceFact): TraceFact {
  if (fact.type !== "seated" || fact.params === undefined) return fact;
  const { params, paramsBefore } = fact;
  return { ...fact, params: shownParams(params), ...(paramsBefore && { paramsBefore: shownParams(paramsBefore) }) };
}

/** The host's mode, after it was paused or resumed. */
export function recordMode(world: World, host: Host): void {
  if (host.node === null) return;
  const { mode, bySeat } = host.node.core;
  if (host.paused !== null) recordFact(world, host, { type: "mode", mode: { type: "paused" } });
  else if (host.seat === null) recordFact(world, host, { type: "mode", mode: OBSERVING });
  else if (mode.type === "listening") {
    const needed = listenersNeeded(host.node.table);
    recordFact(world, host, { type: "mode", mode: { type: "listening", heard: bySeat.reported.size, needed } });
  } else recordFact(world, host, { type: "mode", mode: { type: "validating" } });
}

/** Records that a peer connected or disconnected. */
export function recordLink(world: World, host: Host, input: NodeInput): void {
  if (input.type === "peerUp")
    recordFact(world, host, { type: "peerUp", peer: input.peer, seat: input.seat, session: "" });
  if (input.type !== "peerDown") return;
  const seat = host.node?.peers.get(input.peer)?.seat ?? null;
  recordFact(world, host, { type: "peerDown", peer: input.peer, seat, code: "closed", detail: "gone" });
}

export function recordNote(world: World, host: Host, note: NodeNote): void {
  if (world.recording === null || host.node === null) return;
  if (note.type === "pooled") {
    const { own } = note;
    const ids = note.ids.slice(0, SUMMARY_TX_IDS_MAX);
    recordFact(world, host, { type: "pooled", count: note.ids.length, ids, own, sizes: ids.map(() => 0) });
  } else recordFact(world, host, withShownParams(factOf(host.node, note, instantOf(world, host).wallMs)));
  // An anchor can skip several validator sets, and `seated` names only the newest.
  if (note.type === "checkpoint") recordFact(world, host, setsFact(host.node.table, host.node.sets));
  if (note.type === "pooled" || note.type === "final") recordPool(world, host);
  recordProgress(world, host, note);
}

function recordPool(world: World, host: Host): void {
  const { pool } = present(host.node, "a running validator");
  recordFact(world, host, { type: "pool", waiting: poolSize(pool), own: ownSize(pool) });
}

/** The status of the host's own submissions, as the tracer of a real validator records it. */
function recordProgress(world: World, host: Host, note: NodeNote): void {
  const followed = world.recording?.hosts.get(host.index)?.followed;
  if (followed === undefined || host.node === null) return;
  if (note.type === "pooled" && note.own)
    for (const id of note.ids.slice(0, TRACKED_TXS_MAX - followed.size)) followed.add(id);
  for (const fact of progress(host.node, note, followed)) {
    recordFact(world, host, fact);
    if (note.type === "final") followed.delete(fact.id);
  }
}

export function recordMessage(world: World, host: Host, passage: Omit<Passage, "bytes">): void {
  if (world.recording === null || host.node === null) return;
  if (world.recording.messagesOf !== null && world.recording.messagesOf !== host.index) return;
  const { wallMs } = instantOf(world, host);
  recordFact(world, host, messageFact(host.node, { ...passage, bytes: byteSizeOf(passage.message) }, wallMs));
  const of = world.recording.hosts.get(host.index);
  if (passage.direction === "in" && of !== undefined) of.cause = of.seq;
}

/** Call after an incoming message is handled, so that later events do not name it as their cause. */
export function recordHandled({ recording }: World, host: Host): void {
  const of = recording?.hosts.get(host.index);
  if (of !== undefined) of.cause = null;
}
