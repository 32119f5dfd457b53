/**
 * Runs a validator (seat.ts) in a child process, and restarts it if it crashes. The supervisor owns standard input and
 * output, so a crash never truncates a line. An input line that has no result yet is submitted again.
 */
import { EARLIER_RUNS, joinSupervisor, supervise } from "@/lib/cli/supervise";
import type { HeadlessEvent } from "@/lib/validator/headless/events";
import { NodeError } from "@/lib/validator/session/node";
import { createContinuity } from "./continuity";
import type { Restart, Seat } from "./seat";
import { type Accepted, notStarted, refusalOf } from "./submitLines";

type Tell = (event: HeadlessEvent) => void;

/** Lines submitted in the same task are sent as one message, so that a restart cannot fall between them. */
type Submissions = (readonly [request: number, payload: Uint8Array, retryFrom: number | undefined])[];

type FromSeat =
  | { readonly type: "event"; readonly event: HeadlessEvent }
  | { readonly type: "accepted"; readonly request: number; readonly accepted: Accepted }
  | { readonly type: "refused"; readonly request: number; readonly code: string; readonly detail: string };

/** The supervisor's side. */
export function superviseSeat(tell: Tell): Seat {
  const continuity = createContinuity(tell);
  const requests = new Map<number, { resolve(accepted: Accepted): void; reject(fault: NodeError): void }>();
  let unsent: Submissions = [];
  let nextRequest = 0;
  /** A crashed run does not report that it has stopped. */
  let hasStopped = false;

  function onMessage(message: FromSeat): void {
    if (message.type === "event") {
      hasStopped ||= message.event.event === "stopped";
      return continuity.take(message.event);
    }
    const request = requests.get(message.request);
    requests.delete(message.request);
    if (message.type === "accepted") request?.resolve(message.accepted);
    else request?.reject(new NodeError(message.code, message.detail));
  }

  function refuseAll(): void {
    for (const { reject } of requests.values()) reject(notStarted());
    requests.clear();
    unsent = [];
  }

  let hasCrashed = false;
  const supervisor = supervise<FromSeat, Submissions>({
    command: "validator",
    env: () => ({ ROUNDTABLE_REPORTED_HEIGHT: String(continuity.height ?? "") }),
    onMessage,
    onCrash(detail, willRestart) {
      hasCrashed = true;
      refuseAll();
      tell({ event: willRestart ? "warning" : "failed", code: "crash", detail });
      continuity.crashed();
    },
  });

  function send(): void {
    if (supervisor.send(unsent)) unsent = [];
    else refuseAll();
  }

  return {
    ended: supervisor.ended.then((code) => {
      if (!hasStopped && (code === 0 || hasCrashed)) tell({ event: "stopped" });
      return code;
    }),
    submit: (payload, retryFrom) =>
      new Promise((resolve, reject) => {
        requests.set(nextRequest, { resolve, reject });
        if (unsent.push([nextRequest++, payload, retryFrom]) === 1) queueMicrotask(send);
      }),
    stop: supervisor.stop,
  };
}

/** The child's side. Resolves to the exit code. */
export async function serveSupervisor(run: (restart: Restart | null, tell: Tell) => Seat): Promise<number> {
  const height = process.env.ROUNDTABLE_REPORTED_HEIGHT ?? "";
  let sent = Promise.resolve();
  const send = (message: FromSeat): void => {
    sent = link.send(message);
  };
  const link = joinSupervisor<FromSeat, Submissions>(
    () => seat.stop(),
    (submissions) => {
      for (const [request, payload, retryFrom] of submissions)
        seat.submit(payload, retryFrom).then(
          (accepted) => send({ type: "accepted", request, accepted }),
          (fault) => send({ type: "refused", request, ...refusalOf(fault) }),
        );
    },
  );
  const seat = run(EARLIER_RUNS === 0 ? null : { height: height === "" ? null : Number(height) }, (event) => {
    if (event.event === "block") link.progressed();
    send({ type: "event", event });
  });
  const code = await seat.ended;
  await sent;
  return code;
}
