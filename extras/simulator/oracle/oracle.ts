/**
 * The oracle checks the invariants (docs/specification/invariants.md) against what correct hosts request, send, store and
 * finalize, using its own records. It shares no predicate (quorum, draw, validity) with the code that it checks, so a
 * mistake in that code cannot hide itself. This file holds the hooks that the simulator calls, and a few short checks.
 * Each other kind of check has its own file in this folder.
 */

import { type Host, isCorrect, mark, type World } from "@/extras/simulator/world/world";
import type { PeerId } from "@/lib/base/peer";
import type { Rejection } from "@/lib/protocol/chain/rejection";
import type { SlotMessage } from "@/lib/protocol/chain/votes";
import type { StandDownReason } from "@/lib/protocol/consensus/effect";
import { agenda } from "@/lib/trace/agenda";
import { BEFORE_ALL, reduceAll } from "@/lib/trace/reduce";
import { readBase } from "@/lib/trace/traceBase";
import { readEvent } from "@/lib/trace/traceEvents";
import type { NodeEffect, NodeInput, NodeNote } from "@/lib/validator/machine/state/effect";
import { agendaViewOf } from "@/lib/validator/recording/agenda";
import { judgeAccess, noteTurnedAway } from "./access";
import { judgeAdmission, judgeAwake, noteAdmission } from "./admission";
import { judgePruned, markAnswered, notePooled } from "./answers";
import { type Before, judgeBehaviour, lookBefore, markForwarding } from "./behaviour";
import { judgeCertificate } from "./certificates";
import { judgeDisks, judgeFinal, judgeFound } from "./chain";
import { judgeAnswered, judgeSecrecy } from "./envelopes";
import { judgeAccusation, judgeBlame, judgeKnowledge, judgeNamed, judgeVigilance, noteHeard } from "./evidence";
import { judgeLogs, judgeSkipped } from "./history";
import { judgeLeak } from "./leaks";
import { judgeDecision, judgeEntry, judgeNullified, noteChange } from "./liveness";
import { judgeLog } from "./log";
import { judgeKeptRequests, judgeStanding, noteRequest, noteRequestsStored } from "./motions";
import { judgePool, judgePromises, judgeResponses, judgeUnsendable } from "./pool";
import { judgeExpired, judgeSizes, judgeStore, judgeWrite } from "./pruning";
import { look, markEffect, markInput, markNote, type Seen } from "./recogniseMarks";
import { judgeRevival, noteRevivalRequest } from "./revivals";
import { judgeApproval, noteDecision, noteSharedVouches, noteVoice } from "./seating";
import { latestSet } from "./setBooks";
import { judgeSet } from "./sets";
import { judgeSilence, noteSilence, noteStatus, noteTimer } from "./silence";
import { fail, freshHostBook, hostBook } from "./state";
import {
  judgeForgetful,
  judgeIntent,
  judgeMemory,
  judgeRestored,
  judgeSent,
  judgeStored,
  onProposalSeen,
} from "./votes";
import { judgeRefusal, markStaleGossip, noteSubmission } from "./window";

/**
 * Memory bounds are checked only once in this many events. What they limit does not grow and shrink again that quickly.
 */
const BOUNDS_EVERY = 16;

export interface Witnessed {
  readonly seen: Seen;
  readonly behaviour: Before | null;
}

export const observe = {
  /** A host has started or restarted. */
  booted(world: World, host: Host): void {
    const { oracle } = world;
    oracle.hosts.set(host.index, freshHostBook());
    oracle.attentive.set(host.index, world.nowMs);
    noteSharedVouches(world, host);
    if (host.disk.blocks.length > 0 && host.disk.blocks.length + 1 < latestSet(oracle).from)
      mark(world, "somebody came back after a change");
    if (!oracle.judging || !isCorrect(host)) return;
    judgeFound(world, host);
    judgeSet(world, host, host.disk.blocks.length + 1);
    if (host.seat !== null) judgeMemory(world, host);
    judgePool(world, host);
    judgeKeptRequests(world, host);
    judgeStore(world, host);
    if (host.node?.core.tip.height !== host.disk.blocks.length)
      fail(
        "S11",
        `host ${host.index} begins at ${host.node?.core.tip.height}, its disk is at ${host.disk.blocks.length}`,
      );
  },

  /** A host is about to be given an input. */
  before(world: World, host: Host, input: NodeInput): Witnessed | null {
    if (!world.oracle.judging || host.liar || host.node === null) return null;
    if (input.type === "message") noteHeard(world, host, input.message);
    if (input.type === "envelopesAnswered") markAnswered(world, input.height);
    if (input.type === "turnedAway") noteTurnedAway(world, host);
    noteVoice(world, host, input);
    noteStatus(world, host, input);
    noteTimer(world, host, input);
    noteDecision(world, host, input);
    noteRequest(world, host, input);
    noteRevivalRequest(world, host, input);
    markStaleGossip(world, host, input);
    markForwarding(world, host, input);
    noteAdmission(world, host, input);
    return { seen: look(host, input), behaviour: lookBefore(world, host, input) };
  },

  /** The host has handled the input, and all effects were carried out. */
  after(world: World, host: Host, input: NodeInput, witnessed: Witnessed | null, effects: readonly NodeEffect[]): void {
    if (witnessed === null || host.node === null) return;
    if (input.type === "written" && input.purpose.type === "requests") noteRequestsStored(world, host);
    judgeVigilance(world, host);
    judgeAwake(world, host);
    judgeSilence(world, host);
    judgeAgenda(world, host, input);
    judgeBehaviour(world, host, input, witnessed.behaviour, effects);
    judgeForgetful(world, host, input, witnessed.seen);
    markInput(world, host, input, witnessed.seen, effects);
    if (world.events % BOUNDS_EVERY === 0) judgeBounds(world, host);
  },

  /** Every effect of every host, before it is carried out. */
  effect(world: World, host: Host, effect: NodeEffect): void {
    if (!world.oracle.judging) return onUnjudged(world, host, effect);
    if (effect.type === "send" && effect.message.type === "proposal") {
      onProposalSeen(world, effect.message.bundle);
      noteChange(world, effect.message.bundle);
    }
    if (effect.type === "write") noteSubmission(world, host, effect);
    if (host.liar) return;
    markEffect(world, host, effect);
    judgeAdmission(world, host, effect);
    switch (effect.type) {
      case "write":
        if (effect.batch.fork)
          fail("S1", `host ${host.index} saw two finality certificates of height ${effect.batch.fork[0].height}`);
        if (isCorrect(host)) {
          judgeIntent(world, host, effect);
          judgeWrite(world, host, effect);
          if (effect.batch.revival !== undefined) judgeRevival(world, host, effect.batch.revival);
          judgeAnswered(world, host, effect.vote);
          if (effect.batch.pruneBefore !== undefined) judgePruned(world, host, effect.batch.pruneBefore);
        }
        for (const evidence of effect.batch.evidence ?? []) judgeAccusation(world, host, evidence);
        return;
      case "send":
        judgeSent(world, host, effect.message);
        judgeAccess(world, host, effect.to, effect.message);
        judgeLeak(world, host, effect.to, effect.message);
        if (effect.message.type === "standing") judgeStanding(world, host, effect.message);
        judgeSecrecy(world, host, effect.message);
        if (effect.message.type === "certificate") judgeCertificate(world, effect.message.certificate);
        return;
      case "trace":
        return onNote(world, host, effect.note);
      case "signSeating":
        return isCorrect(host) ? judgeApproval(world, host, effect) : undefined;
      case "respond":
        return isCorrect(host) ? judgeResponses(world, host, effect) : undefined;
      case "blame":
        return judgeBlame(world, host, effect.peer, effect.rejection);
      case "halt":
        return fail("S1", `host ${host.index} halts at height ${effect.certificates[0].height}`);
      case "wrongChain":
        return fail("S1", `host ${host.index} stops, although its chain leads to its checkpoint`);
      case "standDown":
        return onStandDown(world, host, effect.reason);
      default:
        return;
    }
  },

  /** A slot is durable with this message. */
  stored(world: World, host: Host, message: SlotMessage): void {
    if (!world.oracle.judging) return;
    if (isCorrect(host)) judgeStored(world, host, message);
    else judgeRestored(world, host, message);
  },

  /** A write is durable. */
  written(world: World, host: Host): void {
    if (!world.oracle.judging || !isCorrect(host)) return;
    if (host.seat !== null) judgeMemory(world, host);
    judgeStore(world, host);
  },

  blamed(world: World, host: Host, peer: PeerId, rejection: Rejection): void {
    if (world.oracle.judging && !host.liar) judgeBlame(world, host, peer, rejection);
  },

  /** The run is over: checks what must hold at the end. */
  end(world: World): void {
    judgeTraces(world);
    judgeLog(world);
    judgeDisks(world);
    judgeLogs(world);
    judgeSizes(world);
    judgePromises(world);
    // Evidence is not sent to a host that joins later, as one does in the probe.
    // Nor is it sent to a host while that host may not read.
    const wasOpen = world.oracle.sets.every(({ params }) => !params.readers);
    if (world.oracle.candidacy === null && wasOpen) judgeKnowledge(world);
  },
};

function onNote(world: World, host: Host, note: NodeNote): void {
  markNote(world, host, note);
  noteSilence(world, host, note);
  if (note.type === "entered") judgeEntry(world, host, note);
  else if (note.type === "proposed") hostBook(world.oracle, host.index).proposed.add(note.round);
  else if (note.type === "pooled") notePooled(world, host, note.ids);
  else if (note.type === "accused") judgeNamed(world, host, note);
  else if (note.type === "refused") judgeRefusal(world, host, note);
  else if (note.type === "expired" && isCorrect(host)) judgeExpired(world, host, note.ids);
  else if (note.type === "unsendable" && isCorrect(host)) judgeUnsendable(world, host, note.ids);
  else if (note.type === "certified") {
    judgeCertificate(world, note.certificate);
    if (note.certificate.type === "nullify") judgeNullified(world, note.certificate.height, note.certificate.round);
  } else if (note.type === "final") {
    judgeFinal(world, host, note);
    if (note.skipped !== null) judgeSkipped(host, note.skipped.ids);
    if (isCorrect(host)) judgeDecision(world, note);
  }
}

/** P16, P17: a host may stand down only if it was replaced, or if its stored state or signer was tampered with. */
function onStandDown(world: World, host: Host, reason: StandDownReason): void {
  if (reason === "replaced") return mark(world, "somebody whose seat was given away went on watching");
  mark(world, reason === "another-signer" ? "a second signer was recognised" : "a small table was over");
  if (reason === "memory-lost" && host.lostHeight !== null) return;
  if (!world.config.weak.some(({ seat }) => seat === host.key)) fail("S5", `host ${host.index} stood down: ${reason}`);
}

/** In a planned fork the oracle records the hosts that halt, and checks only that they stay halted (P24). */
function onUnjudged({ oracle }: World, host: Host, effect: NodeEffect): void {
  if (host.liar) return;
  const hasHalted = oracle.halts.some((halt) => halt.host === host.index);
  if (hasHalted && effect.type !== "halt")
    fail("S1", `host ${host.index} has halted, and returns the effect ${effect.type}`);
  if (effect.type !== "halt") return;
  if (host.disk.fork === undefined) fail("S1", `host ${host.index} halts before its disk has the certificates`);
  if (hasHalted) return;
  const [a, b] = effect.certificates;
  const liars = a.signers.filter((seat) => b.signers.includes(seat));
  oracle.halts.push({ host: host.index, height: a.height, liars });
}

/** A trace file can begin with the view after any event, but reading a view costs as much as hundreds of events. */
const VIEW_EVERY = 500;

/** S39: whatever a correct host admits, the replay page can read its trace. Checked in runs with the dial `boundaries`. */
function judgeTraces({ config, recording, hosts }: World): void {
  if (!config.boundaries || recording === null) return;
  for (const host of hosts.filter(isCorrect)) {
    const events = recording.lines.flatMap((line) =>
      line.type === "host" && line.host === host.index ? line.event : [],
    );
    for (const event of events) {
      const read = readEvent(event, event.seq);
      if (!read.ok) unreadable(host, read.error);
    }
    let view = BEFORE_ALL;
    for (let at = 0; at < events.length; at += VIEW_EVERY) {
      view = reduceAll(view, events.slice(at, at + VIEW_EVERY));
      const read = readBase(view);
      if (!read.ok) unreadable(host, read.error);
    }
  }
}

/** A real validator also traces its agenda, which repeats what the standings of its peers say. */
function judgeAgenda({ config }: World, host: Host, input: NodeInput): void {
  if (!config.boundaries || host.node === null || input.type !== "message" || input.message.type !== "standing") return;
  const error = agenda(agendaViewOf(host.node), "agenda");
  if (error !== null) unreadable(host, error);
}

const unreadable = ({ index }: Host, error: string): never =>
  fail("S39", `the trace of host ${index} is unreadable: ${error}`);

const ROUNDS_AHEAD = 16;
const AHEAD_PER_NEIGHBOUR = 64;
const WANTS_PER_ANNOUNCER = 4_096;
const RANGES = 6;
const FETCHES = 1_024;
const REPAIRS = 16;
const RECENT = 256;
const KEPT_ACCUSATIONS = 16;

/** S10: nothing that a validator holds exceeds its bound, whatever peers send (P23). */
function judgeBounds(world: World, host: Host): void {
  const { node } = host;
  if (node === null) return;
  const { core } = node;
  const { current } = core;
  const { n } = node.table;
  const check = (what: string, size: number, max: number): void => {
    if (size > max) fail("S10", `host ${host.index} holds ${size} ${what}, at most ${max} are allowed`);
  };
  check("far votes", current.far.size, 3 * n);
  // While a decision is being stored, valid certificates of later rounds may still arrive.
  if (current.decision === null)
    for (const round of current.rounds.keys())
      if (round > current.round + ROUNDS_AHEAD) check("as its highest round", round, current.round + ROUNDS_AHEAD);
  // Each round can add the blocks of one proposal and two certificates. A restart adds the blocks read from disk.
  check("blocks of a height", current.blocks.size, 3 * (current.rounds.size + 1));
  check("own messages of a height", current.own.length, 3 * (current.round + 1));
  for (const { heights } of node.accused.values()) check("accusations of one key", heights.size, KEPT_ACCUSATIONS);
  check("neighbours of the core", core.peers.size, world.hosts.length);
  check("blocks being assembled", node.blocks.assembly.blocks.size, current.blocks.size + 1);
  check(
    "wanted transactions",
    node.mempool.wants.byId.size,
    (world.hosts.length + 1) * WANTS_PER_ANNOUNCER + world.table.params.maxBlockTxs,
  );
  check("ranges", node.sync.ranges.size + node.sync.requests.size, RANGES + world.hosts.length);
  check("queued fetches", node.history.queue.length, FETCHES + REPAIRS);
  check("peer costs", node.history.costs.size, node.peers.size);
  check("recent ids", node.finalized.recentIds.size, RECENT);
  for (const { ahead } of node.peers.values()) check("messages of the next height", ahead.length, AHEAD_PER_NEIGHBOUR);
}
