/**
 * Connects the state machine (machine/validator.ts) to real clocks, keys, disks and links. `dispatch` gives the machine
 * an input and performs the effects in order. The results of effects are dispatched as further inputs.
 */

import type { PeerId } from "@/lib/base/peer";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import type { Height } from "@/lib/protocol/chain/ids";
import type { Rejection } from "@/lib/protocol/chain/rejection";
import { priorityOf, type WireMessage } from "@/lib/protocol/wire/message";
import type { AnsweringEffect } from "@/lib/validator/machine/state/answeringState";
import type { NodeEffect, NodeInput, WritePurpose } from "@/lib/validator/machine/state/effect";
import type { HistoryIo } from "@/lib/validator/machine/state/historyState";
import { handle } from "@/lib/validator/machine/validator";
import { runAsync } from "@/lib/validator/storage/procedure";
import { StorageError, type Store } from "@/lib/validator/storage/store";
import { runAnswering } from "./answerer";
import { performHistoryIo } from "./historyIo";
import { proveAndSign } from "./messageVerifier";
import { type CertificateSource, certificateToServe, conflictWith } from "./pastCertificates";
import { responseTo } from "./respond";
import { halt, respond, type ServeRange, type ValidatorRuntime } from "./validatorRuntime";
import { wholeStore } from "./wholeStore";

/** Handles an input, unless the validator has stopped; while it is paused the input waits. */
export function dispatch(runtime: ValidatorRuntime, input: NodeInput): void {
  if (!runtime.alive) return;
  if (runtime.pause !== null) return runtime.pause.hold(input);
  const { node, clock, recorder } = runtime.deps;
  try {
    recorder?.before(node);
    const now = clock.now();
    const effects = handle(node, input, now);
    recorder?.after(now, input, effects);
    for (const effect of effects) perform(runtime, effect);
    runtime.deps.executor?.update(runtime.alive && node.core.mode.type !== "stopped");
  } catch (error) {
    halt(runtime, { type: "assertion", error });
  }
}

export function perform(runtime: ValidatorRuntime, effect: NodeEffect): void {
  const { interference } = runtime.deps;
  if (interference === undefined) return carryOut(runtime, effect);
  if (interference.isIdle()) return runtime.alive ? carryOut(runtime, effect) : undefined;
  interference.intercept(effect, (act) => {
    if (runtime.alive) carryOut(runtime, act);
  });
}

function carryOut(runtime: ValidatorRuntime, effect: NodeEffect): void {
  const { store, messageVerifier, watch } = runtime.deps;
  switch (effect.type) {
    case "trace":
      return watch.note(effect.note);
    case "send":
      return send(runtime, effect.to, effect.message);
    case "schedule":
      return runtime.timers.set(effect.timer, effect.delayMs);
    case "write":
      return runtime.writer.write(effect);
    case "lookUp":
      return ask(runtime, store.find(effect.ids), (places) =>
        dispatch(runtime, { type: "lookedUp", purpose: effect.purpose, ids: effect.ids, places }),
      );
    case "prove":
      return prove(runtime, effect);
    case "verifyDraw": {
      // Answered asynchronously: an input must not be handled between the effects of another.
      const { blockId, check } = effect;
      return ask(runtime, Promise.resolve(check).then(messageVerifier.verifyVrf), (beta) =>
        dispatch(runtime, { type: "drawVerified", blockId, beta }),
      );
    }
    case "verifyRange": {
      const { peer, from } = effect;
      return ask(runtime, messageVerifier.verifyAll(effect.checks), (valid) =>
        dispatch(runtime, { type: "rangeVerified", peer, from, valid }),
      );
    }
    case "signSeating": {
      const { bytes, purpose } = effect;
      const { keys } = runtime.deps;
      if (keys === null) return;
      return ask(runtime, keys.signing.sign(bytes), (signature) =>
        dispatch(runtime, { type: "seatingSigned", purpose, signature }),
      );
    }
    case "verifyChange": {
      const { id, checks } = effect;
      return ask(runtime, messageVerifier.verifyAll(checks), (valid) =>
        dispatch(runtime, { type: "changeVerified", id, valid }),
      );
    }
    case "verifyAnswers":
      return ask(runtime, messageVerifier.verifyAll(effect.checks), (valid) =>
        dispatch(runtime, { type: "answersVerified", delivery: effect.delivery, valid }),
      );
    case "answerEnvelopes":
    case "findUnanswered":
      return answerEnvelopes(runtime, effect);
    case "serveRange":
      return serveRange(runtime, effect);
    case "serveCertificate":
      return ask(runtime, runAsync(certificateToServe(certificateSource(runtime), effect.height)), (certificate) => {
        if (certificate !== null)
          perform(runtime, { type: "send", to: [effect.to], message: { type: "certificate", certificate } });
      });
    case "historyIo":
      return historyIo(runtime, effect.io);
    case "answerReader":
      return runtime.readers.settle(effect.reader, effect.blocks);
    case "reconsider":
      return runtime.reconsider(effect.from, effect.message);
    case "respond":
      return respond(runtime, effect.request, effect.responses);
    case "blame":
      return blame(runtime, effect.peer, effect.rejection);
    case "standDown":
      return watch.stoodDown(effect.reason);
    case "wrongChain":
      return halt(runtime, effect);
    case "halt":
      runtime.deps.recorder?.halted(runtime.deps.node, runtime.deps.clock.now());
      return halt(runtime, effect);
  }
}

function send({ wire, deps }: ValidatorRuntime, to: readonly PeerId[], message: WireMessage): void {
  const bytes = wire.encode(message);
  if (message.type !== "executor")
    for (const peer of to) deps.watch.message({ direction: "out", peer, message, bytes: bytes.length, verified: null });
  deps.link.send(to, priorityOf(message), bytes);
}

function answerEnvelopes(runtime: ValidatorRuntime, effect: AnsweringEffect): void {
  const { keys } = runtime.deps;
  if (keys !== null) ask(runtime, runAnswering(runtime, keys, effect), (input) => dispatch(runtime, input));
}

function historyIo(runtime: ValidatorRuntime, io: HistoryIo): void {
  const { messageVerifier, node } = runtime.deps;
  ask(runtime, runAsync(performHistoryIo(runtime.store, messageVerifier, node, io)), (input) =>
    dispatch(runtime, { type: "history", input }),
  );
}

/** The store with missing blocks and certificates fetched on demand. A paused or stopped validator fetches nothing. */
export const wholeStoreOf = (runtime: ValidatorRuntime): Store =>
  wholeStore(runtime.store, runtime.deps, async (request) => {
    if (!runtime.alive || runtime.pause !== null) return [];
    return runtime.readers.ask((reader) => dispatch(runtime, { type: "history", input: request(reader) }));
  });

/** Starts the repair of a damaged block. During a pause the report is dropped, so that reports cannot pile up (P23). */
export function reportDamage(runtime: ValidatorRuntime, height: Height): void {
  if (runtime.pause === null) dispatch(runtime, { type: "history", input: { type: "damaged", height } });
}

/**
 * A peer can have one catch-up request and one history request open. Further requests are dropped, and the peer
 * retries.
 */
const REQUESTS_WAITING_MAX = 2;

/** P22: serves a peer's requests for blocks, one at a time. */
function serveRange(runtime: ValidatorRuntime, request: ServeRange): void {
  const { messageVerifier, node } = runtime.deps;
  const { to } = request;
  const waiting = runtime.serving.get(to);
  if (waiting !== undefined) {
    if (waiting.length < REQUESTS_WAITING_MAX) waiting.push(request);
    return;
  }
  runtime.serving.set(to, []);
  const onDamaged = (height: Height): void => reportDamage(runtime, height);
  const source = {
    store: runtime.store,
    whole: wholeStoreOf(runtime),
    verifier: messageVerifier,
    sets: node,
    onDamaged,
  };
  ask(runtime, runAsync(responseTo(request, source)), (message) => {
    const next = runtime.serving.get(to) ?? [];
    runtime.serving.delete(to);
    perform(runtime, { type: "send", to: [to], message });
    for (const asked of next) serveRange(runtime, asked);
  });
}

function prove(runtime: ValidatorRuntime, { height, round, alpha }: Extract<NodeEffect, { type: "prove" }>): void {
  const { node, keys, messageVerifier } = runtime.deps;
  const { seat } = node.core;
  // The validator may have stopped voting in the meantime, because another process signs for its seat.
  if (seat === null || keys === null) return;
  ask(
    runtime,
    proveAndSign(keys, node.table.networkId, { height, round, seat }, alpha, messageVerifier.curve),
    (commitment) => dispatch(runtime, { type: "proved", commitment }),
  );
}

/** P24: compares a verified finality certificate of an earlier height with the stored block of that height. */
export function compare(runtime: ValidatorRuntime, certificate: FinalityCertificate): void {
  const { node, watch } = runtime.deps;
  ask(runtime, runAsync(conflictWith(certificateSource(runtime), node, certificate)), (conflict) => {
    if (conflict?.type === "disputed") watch.note(conflict);
    else if (conflict !== null) dispatch(runtime, conflict);
  });
}

const certificateSource = (runtime: ValidatorRuntime): CertificateSource => ({
  store: runtime.store,
  verifier: runtime.deps.messageVerifier,
  onDamaged: (height) => reportDamage(runtime, height),
});

export function blame({ deps }: ValidatorRuntime, peer: PeerId, rejection: Rejection): void {
  deps.watch.blamed(peer, rejection);
  deps.link.ban(peer, rejection);
}

/**
 * Passes the result of an asynchronous call to `use`. A rejection counts as a storage failure, and an exception in
 * `use` as an internal error.
 */
function ask<T>(runtime: ValidatorRuntime, response: Promise<T>, use: (value: T) => void): void {
  response
    .then(
      (value) => {
        if (runtime.alive) use(value);
      },
      (error: unknown) => onStorageFailed(runtime, error, null),
    )
    .catch((error: unknown) => halt(runtime, { type: "assertion", error }));
}

/** On a full disk a submission is refused, and the validator runs on. Any other failure of the storage stops it. */
export function onStorageFailed(runtime: ValidatorRuntime, error: unknown, purpose: WritePurpose | null): void {
  if (error instanceof StorageError && error.code === "quota" && purpose?.type === "submitted")
    return dispatch(runtime, { type: "notWritten", purpose });
  const failure = error instanceof StorageError ? error : new StorageError("failed", String(error), { cause: error });
  halt(runtime, { type: "storage", error: failure });
}
