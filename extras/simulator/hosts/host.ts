/**
 * Runs one validator in the simulated network: boots it from its disk (disk.ts), gives it inputs, and carries out its
 * effects in virtual time. Messages are verified before (messageVerifier.ts); lib/validator/faults alters effects of
 * liars.
 */

import { lieAcrossChange } from "@/extras/simulator/faults/acrossChange";
import { atBoundary, sendBoundaries } from "@/extras/simulator/faults/boundaryLiar";
import { atWindowEdge } from "@/extras/simulator/faults/edgeProposals";
import { withEnvelopeLies } from "@/extras/simulator/faults/envelopeLies";
import { crashAndReturn, crashAroundWrite, restartNode, stop } from "@/extras/simulator/faults/failures";
import { falsifiedAnchor } from "@/extras/simulator/faults/falseAnchors";
import { withFalseStamp } from "@/extras/simulator/faults/falseStamps";
import { forgedResponse } from "@/extras/simulator/faults/forger";
import { falsified } from "@/extras/simulator/faults/historyFaults";
import { failInRevival } from "@/extras/simulator/faults/lostStores";
import { overhear } from "@/extras/simulator/faults/repeaters";
import { withFalseReport } from "@/extras/simulator/faults/revivalLies";
import { send } from "@/extras/simulator/network/network";
import { observe } from "@/extras/simulator/oracle/oracle";
import { retentionOf } from "@/extras/simulator/oracle/pruning";
import {
  recordBoot,
  recordFact,
  recordHandled,
  recordMessage,
  recordMode,
  recordNote,
} from "@/extras/simulator/traces/recording";
import { instantOf } from "@/extras/simulator/world/clock";
import { put } from "@/extras/simulator/world/heap";
import { cryptoOf, identityOf, seatIn, signerOf } from "@/extras/simulator/world/keys";
import { sealingTierOf } from "@/extras/simulator/world/primitives";
import { integer, unit } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import { count, type Host, type IncarnationEvent, mark, type World } from "@/extras/simulator/world/world";
import { AssertionError, present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { tileKey } from "@/lib/protocol/merkle/tiles";
import { type Forge, forgedMessage, type ImmediateAct, type Liar } from "@/lib/validator/faults/behaviour";
import { misbehave } from "@/lib/validator/faults/catalogue";
import { type Tampering, takeDone, tamper } from "@/lib/validator/faults/tamper";
import { bootNode } from "@/lib/validator/machine/boot";
import type { NodeEffect, NodeInput } from "@/lib/validator/machine/state/effect";
import { openLog, tilesToOpen } from "@/lib/validator/machine/state/log";
import { hasRecoverableSeat } from "@/lib/validator/machine/state/sets";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { handle } from "@/lib/validator/machine/validator";
import { haltedFact } from "@/lib/validator/recording/describe";
import { certificateToServe } from "@/lib/validator/runtime/pastCertificates";
import { runSync } from "@/lib/validator/storage/procedure";
import { bootImageOf, tileIn } from "@/lib/validator/storage/tables";
import { answerEnvelopes, answeringMs, keepSealing } from "./answering";
import { placesOf } from "./disk";
import { certificateSource, serve, simulateHistoryIo } from "./history";
import { proven, signedAs } from "./messageVerifier";
import { submitterProofOf } from "./submitters";

const PROVE_MS = 4;

/** Starts or restarts the validator from its disk. */
export function boot(world: World, host: Host): void {
  const image = bootImageOf(host.disk);
  const size = image.tip?.header.logSize ?? 0;
  const tiles = tilesToOpen(size).flatMap((place): [string, Bytes][] => {
    const bytes = tileIn(host.disk, place.tier, place.column);
    return bytes === null ? [] : [[tileKey(place), bytes]];
  });
  const log = openLog(size, new Map(tiles));
  const restarted = host.incarnation > 0;
  host.incarnation++;
  host.busyUntilMs = 0;
  host.inboxes.clear();
  const { signedGenesis, table } = world;
  const newcomer = host.key === null ? null : identityOf(host.key, `host ${host.index}`);
  const signingKey = newcomer?.signingKey ?? null;
  const settings = {
    signingKey,
    newcomer,
    fork: host.fork,
    checkpoint: host.checkpoint ?? null,
    retention: retentionOf(world, host),
    submitter: submitterProofOf(world, host),
    alwaysSkips: (((world.config.skipping ?? 0) >> host.index) & 1) === 1,
  };
  const isOfKeyFile = world.config.keyFiles === true && signingKey !== null;
  const booted = bootNode(
    { table, signedGenesis, image, log: present(log, "the log of a tip on disk"), ...settings, restarted, isOfKeyFile },
    instantOf(world, host),
  );
  host.node = booted.node;
  host.startHeight = booted.node.core.tip.height;
  const sync = world.config.forgery ?? world.config.history ?? world.config.window;
  if (sync !== undefined) booted.node.sync.farBehind = sync.farBehind;
  host.seat = seatIn(booted.node.table, host.key);
  recordBoot(world, host);
  observe.booted(world, host);
  perform(world, host, booted.effects);
  if (host.disk.missing !== null) {
    mark(world, "a host restarted with blocks still to backfill");
    later(world, host, 0, { type: "input", input: { type: "history", input: { type: "start" } } });
  }
  if (host.paused !== null) recordMode(world, host);
}

/** Gives the validator an input, carries out the effects, and returns them. */
export function dispatch(world: World, host: Host, input: NodeInput): readonly NodeEffect[] {
  const { node } = host;
  if (node === null) return [];
  const { table } = node;
  const witnessed = observe.before(world, host, input);
  const effects = host.liar ? handleAsLiar(world, host, input) : handle(node, input, instantOf(world, host));
  if (host.node !== null) noteSeat(world, host, host.node);
  if (host.liar) lieAcrossChange(world, host, table, effects);
  perform(world, host, effects);
  observe.after(world, host, input, witnessed, effects);
  recordHandled(world, host);
  return effects;
}

/** After a validator set change (P28) the host may have a different seat, or none. */
function noteSeat(world: World, host: Host, { table }: NodeState): void {
  const seat = seatIn(table, host.key);
  if (seat === host.seat) return;
  const isNew = host.seat === null;
  host.seat = seat;
  if (isNew) put(world.heap, world.nowMs, { type: "seated", host: host.index });
}

/**
 * A liar's own messages may make its validator stop voting or fail an assertion. In the first case the validator is
 * made to vote again, and in the second case it restarts.
 */
function handleAsLiar(world: World, host: Host, input: NodeInput): readonly NodeEffect[] {
  const node = present(host.node, "a running validator");
  try {
    const effects = handle(node, input, instantOf(world, host));
    noteSeat(world, host, node);
    const { core } = node;
    if (core.mode.type !== "stopped" && (core.seat !== host.seat || core.mode.type === "amnesiac"))
      node.core = { ...core, seat: host.seat, mode: { type: "active" } };
    return effects.filter(({ type }) => type !== "standDown");
  } catch (cause) {
    if (!(cause instanceof AssertionError)) throw cause;
    count(world, "liars that tripped over themselves");
    crashAndReturn(world, host);
    return [];
  }
}

function perform(world: World, host: Host, effects: readonly NodeEffect[]): void {
  for (const effect of effects) {
    if (host.node === null) return;
    if (host.crashAfter !== null && host.crashAfter-- <= 0) return crashAndReturn(world, host);
    host.effects++;
    act(world, host, effect);
  }
}

/** Carries out an effect, or what a liar does in its place. */
function act(world: World, host: Host, immediate: ImmediateAct): void {
  if (host.node === null) return;
  if (host.tampering !== null && immediate.type !== "forge") return tampered(world, host, host.tampering, immediate);
  const lies =
    withFalseReport(world, host, immediate) ??
    withFalseStamp(world, host, immediate) ??
    atWindowEdge(world, host, immediate) ??
    withEnvelopeLies(world, host, immediate);
  for (const lie of lies ?? []) actLate(world, host, lie);
  if (lies !== null) return;
  if (host.behaviours.length === 0) return immediate.type === "forge" ? undefined : carryOut(world, host, immediate);
  const random = streamOf(world, `liar ${host.index}`);
  const { node, memory } = host;
  const liar = {
    node,
    memory,
    now: instantOf(world, host),
    unit: () => unit(random),
    frontRun: frontRunOf(world, host),
    atBoundary: atBoundary.bind(null, world, host, node),
  };
  for (const done of misbehave(host.behaviours, immediate, liar)) {
    if (done !== immediate) count(world, "lies");
    if (done.type === "later") later(world, host, done.delayMs, { type: "act", act: done.act });
    else if (done.type === "forge") forge(world, host, done);
    else carryOut(world, host, done);
  }
}

/** Applies injected faults, the same as on a live validator. */
function tampered(world: World, host: Host, tampering: Tampering, effect: NodeEffect): void {
  const node = present(host.node, "a running validator");
  const random = streamOf(world, `faults ${host.index}`);
  const now = instantOf(world, host);
  const liar = {
    node,
    seat: host.seat,
    memory: tampering.memory,
    now,
    unit: () => unit(random),
    frontRun: frontRunOf(world, host),
  };
  for (const done of tamper(tampering, effect, liar)) {
    if (done.type === "later") later(world, host, done.delayMs, { type: "act", act: done.act });
    else if (done.type === "forge") forge(world, host, done);
    else carryOut(world, host, done);
  }
  for (const { id, seat } of takeDone(tampering, effect))
    for (const each of world.hosts) recordFact(world, each, { type: "healed", id, seat, why: "done" });
}

const frontRunOf = (world: World, host: Host): Liar["frontRun"] => world.frontRunner?.bind(null, world, host);

/** Carries out an act that was delayed, without altering it again. */
export function actLate(world: World, host: Host, immediate: ImmediateAct): void {
  if (immediate.type === "forge") forge(world, host, immediate);
  else carryOut(world, host, immediate);
}

function forge(world: World, host: Host, forged: Forge): void {
  if (host.seat === null) return;
  const message = forgedMessage(forged, signedAs(world, host, forged.unsigned));
  carryOut(world, host, { type: "send", to: forged.to, message });
}

type NewEvent = IncarnationEvent extends infer E
  ? E extends IncarnationEvent
    ? Omit<E, "host" | "incarnation">
    : never
  : never;

const later = (world: World, host: Host, delayMs: number, event: NewEvent): void =>
  put(world.heap, world.nowMs + delayMs, {
    ...event,
    host: host.index,
    incarnation: host.incarnation,
  } as IncarnationEvent);

function carryOut(world: World, host: Host, effect: NodeEffect): void {
  const height = world.oracle.chain.size;
  observe.effect(world, host, effect);
  sendBoundaries(world, host, effect);
  if (world.oracle.chain.size > height) keepSealing(world, world.oracle.chain.size);
  const respond = (delayMs: number, input: NodeInput | null) => {
    if (input !== null) later(world, host, delayMs, { type: "input", input });
  };
  switch (effect.type) {
    case "send":
      overhear(world, host, effect.message);
      for (const to of effect.to) {
        recordMessage(world, host, { direction: "out", peer: to, message: effect.message, verified: null });
        send(world, host, to, effect.message);
      }
      return;
    case "schedule": {
      const delayMs = Math.ceil(effect.delayMs / host.clock.rate);
      return later(world, host, delayMs, { type: "timer", timer: effect.timer, dueMs: world.nowMs + delayMs });
    }
    case "write": {
      host.writes.push(effect);
      crashAroundWrite(world, host, effect.batch);
      failInRevival(world, host, effect.batch.revival);
      const [min, max] = world.config.storage.writeMs;
      return later(world, host, integer(streamOf(world, `disk ${host.index}`), min, max), { type: "written" });
    }
    case "reconsider":
      return later(world, host, 0, { type: "reconsider", from: effect.from, message: effect.message });
    case "prove":
      return respond(PROVE_MS, proven(world, host, effect));
    case "answerEnvelopes":
    case "findUnanswered":
      return respond(answeringMs(world, host, effect), answerEnvelopes(world, host, effect));
    case "trace":
      recordNote(world, host, effect.note);
      // P36: as the worker does, restart a validator that has lost memory once its table is large enough for a recovery.
      if (effect.note.type === "seated" && host.node?.core.hasLostSeat && hasRecoverableSeat(host.node))
        restartNode(world, host);
      return;
    case "blame": {
      const { peer, rejection } = effect;
      const seat = host.node?.peers.get(peer)?.seat ?? null;
      return recordFact(world, host, { type: "blamed", peer, seat, code: rejection.code, detail: rejection.detail });
    }
    case "wrongChain":
      return stop(world, host);
    case "halt":
      recordFact(world, host, haltedFact(effect.certificates));
      if (!world.keepsLinksAtHalt) return stop(world, host);
      host.node = null;
      host.present = false;
      return;
    case "respond":
    case "answerReader":
    case "standDown":
      return;
    default:
      return ask(world, host, effect, respond);
  }
}

type Question = Extract<
  NodeEffect,
  {
    type:
      | "lookUp"
      | "verifyDraw"
      | "verifyRange"
      | "verifyChange"
      | "verifyAnswers"
      | "signSeating"
      | "historyIo"
      | "serveRange"
      | "serveCertificate";
  }
>;

/** Performs the effects that need the disk or cryptography, and sends the result to the validator or to a peer. */
function ask(
  world: World,
  host: Host,
  effect: Question,
  reply: (delayMs: number, input: NodeInput | null) => void,
): void {
  const { sign, verify, verifyVrf } = cryptoOf(world.config.tier);
  switch (effect.type) {
    case "lookUp": {
      const { purpose, ids } = effect;
      return reply(0, { type: "lookedUp", purpose, ids, places: placesOf(host, ids) });
    }
    case "verifyDraw":
      return reply(1, { type: "drawVerified", blockId: effect.blockId, beta: verifyVrf(effect.check) });
    case "verifyRange": {
      const { peer, from, checks } = effect;
      return reply(1, { type: "rangeVerified", peer, from, valid: checks.every(verify) });
    }
    case "verifyChange":
      return reply(1, { type: "changeVerified", id: effect.id, valid: effect.checks.every(verify) });
    case "verifyAnswers": {
      const valid = effect.checks.every(cryptoOf(sealingTierOf(world.config)).verify);
      return reply(1, { type: "answersVerified", delivery: effect.delivery, valid });
    }
    case "signSeating": {
      const { bytes, purpose } = effect;
      const signature = sign(signerOf(present(host.key, "the key of a host that signs")), bytes);
      return reply(1, { type: "seatingSigned", purpose, signature });
    }
    case "historyIo":
      return reply(1, { type: "history", input: simulateHistoryIo(world, host, effect.io) });
    case "serveRange":
      return respond(world, host, effect);
    case "serveCertificate": {
      const certificate = runSync(certificateToServe(certificateSource(world, host), effect.height));
      if (certificate === null) return;
      return act(world, host, { type: "send", to: [effect.to], message: { type: "certificate", certificate } });
    }
  }
}

/** Answers a peer's request for blocks. A liar may falsify, delay or withhold the response. */
function respond(world: World, host: Host, request: Extract<Question, { type: "serveRange" }>): void {
  const response = serve(world, host, request);
  const to = [request.to];
  if (host.role === "forger") {
    const [message, delayMs] = forgedResponse(world, host, request, response) ?? [];
    return message && later(world, host, delayMs ?? 0, { type: "act", act: { type: "send", to, message } });
  }
  if (response.type === "headers") return act(world, host, { type: "send", to, message: response });
  const message =
    response.type === "anchor"
      ? falsifiedAnchor(world, host, response, (choice) => serve(world, host, request, choice))
      : falsified(world, host, response);
  if (message !== null) act(world, host, { type: "send", to, message });
}
