/**
 * Runs a validator (seat.ts) in a child process, and restarts it if it crashes. The supervisor owns standard input and
 * output, so a crash never truncates a line. An input line that has no result yet is submitted again. The supervisor
 * also keeps the keys of a key file, and sends them to each child, so that a restart needs no passphrase.
 */

import { EARLIER_RUNS, joinSupervisor, supervise } from "@/extras/headless/cli/supervise";
import type { Emit, HeadlessEvent } from "@/extras/headless/events";
import type { KeyPair } from "@/extras/headless/keys/keyFile";
import { createCalls } from "@/lib/base/calls";
import { NodeError } from "@/lib/client/nodeError";
import { createContinuity } from "./continuity";
import type { Restart, Seat } from "./seat";
import { type Accepted, notStarted, refusalOf } from "./submitLines";

/** Lines submitted in the same task are sent as one message, so that a restart cannot fall between them. */
type Submissions = (readonly [request: number, payload: Uint8Array, salt: Uint8Array, retryFrom: number | undefined])[];

type ToSeat = Submissions | { readonly identity: KeyPair | undefined };

type FromSeat =
  | { readonly type: "ready" }
  | { readonly type: "event"; readonly event: HeadlessEvent }
  | { readonly type: "accepted"; readonly request: number; readonly accepted: Accepted }
  | { readonly type: "refused"; readonly request: number; readonly code: string; readonly detail: string };

/** The supervisor's side. */
export function superviseSeat(emit: Emit, identity?: KeyPair): Seat {
  const continuity = createContinuity(emit);
  const requests = createCalls<Accepted>();
  let unsent: Submissions = [];
  /** A crashed run does not report that it has stopped. */
  let hasStopped = false;

  function onMessage(message: FromSeat): void {
    if (message.type === "ready") return void supervisor.send({ identity });
    if (message.type === "event") {
      hasStopped ||= message.event.event === "stopped";
      return continuity.take(message.event);
    }
    if (message.type === "accepted") requests.settle(message.request, message.accepted);
    else requests.fail(message.request, new NodeError(message.code, message.detail));
  }

  function refuseAll(): void {
    requests.failAll(notStarted());
    unsent = [];
  }

  let hasCrashed = false;
  const supervisor = supervise<readonly FromSeat[], ToSeat>({
    command: "validator",
    env: () => ({ ROUNDTABLE_REPORTED_HEIGHT: String(continuity.height ?? "") }),
    onMessage: (messages) => messages.forEach(onMessage),
    onCrash(detail, willRestart) {
      hasCrashed = true;
      refuseAll();
      emit({ event: willRestart ? "warning" : "failed", code: "crash", detail });
      continuity.crashed();
    },
  });

  function send(): void {
    if (supervisor.send(unsent)) unsent = [];
    else refuseAll();
  }

  return {
    ended: supervisor.ended.then((code) => {
      if (!hasStopped && (code === 0 || hasCrashed)) emit({ event: "stopped" });
      return code;
    }),
    submit: (payload, salt, retryFrom) =>
      requests.ask((request) => {
        if (unsent.push([request, payload, salt, retryFrom]) === 1) queueMicrotask(send);
      }),
    stop: supervisor.stop,
  };
}

/** Waking the supervisor for each block takes about 3 % of a busy validator's CPU time. */
const BLOCKS_GAP_MS = 200;

/**
 * The child's side. Resolves to the exit code.
 * @param isForProgram false if the events only go to a log for people. Blocks that follow each other closely are then sent together.
 */
export async function serveSupervisor(
  run: (restart: Restart | null, emit: Emit, identity?: KeyPair) => Seat,
  isForProgram: boolean,
): Promise<number> {
  const height = process.env.ROUNDTABLE_REPORTED_HEIGHT ?? "";
  const unsent: FromSeat[] = [];
  let sent = Promise.resolve();
  let gap: NodeJS.Timeout | undefined;
  function flush(): void {
    clearTimeout(gap);
    gap = undefined;
    if (unsent.length === 0) return;
    sent = link.send(unsent.splice(0));
    if (!isForProgram) gap = setTimeout(flush, BLOCKS_GAP_MS).unref();
  }
  function send(message: FromSeat): void {
    unsent.push(message);
    if (gap === undefined || message.type !== "event" || message.event.event !== "block") flush();
  }
  let seat: Seat | null = null;
  let end = (_code: number | Promise<number>): void => undefined;
  const ended = new Promise<number>((resolve) => {
    end = resolve;
  });
  const link = joinSupervisor<readonly FromSeat[], ToSeat>(() => (seat === null ? end(0) : seat.stop()));
  link.onMessage((message) => ("identity" in message ? start(message.identity) : submitAll(message)));

  function start(identity: KeyPair | undefined): void {
    const restart = EARLIER_RUNS === 0 ? null : { height: height === "" ? null : Number(height) };
    const emit: Emit = (event) => {
      if (event.event === "block") link.progressed();
      send({ type: "event", event });
    };
    seat = run(restart, emit, identity);
    end(seat.ended);
  }

  function submitAll(submissions: Submissions): void {
    for (const [request, payload, salt, retryFrom] of submissions)
      (seat?.submit(payload, salt, retryFrom) ?? Promise.reject(notStarted())).then(
        (accepted) => send({ type: "accepted", request, accepted }),
        (error) => send({ type: "refused", request, ...refusalOf(error) }),
      );
  }

  send({ type: "ready" });
  const code = await ended;
  flush();
  await sent;
  return code;
}
