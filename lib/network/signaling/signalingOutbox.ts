/**
 * Queues messages to the server and sends them in order, one request at a time. A request that fails is repeated, and a
 * refused message is reported. When the server does not know the session, the queue waits until it has joined again.
 */
import type { Result } from "@/lib/base/result";
import {
  BATCH_MAX,
  BODY_BYTES_MAX,
  type SignalMessage,
  type SignalResponse,
  signalMessageSchema,
  toJson,
} from "./messages";
import { type Problem, problemOf, refuse } from "./problem";
import type { Backoff } from "./signalingBackoff";

export interface OutboxDeps {
  readonly backoff: Backoff;
  now(): number;
  post(messages: SignalMessage[]): Promise<Result<SignalResponse, Problem>>;
  /** Whether the last request got through. */
  reached(isReached: boolean): void;
  /** The server does not know the session: join again, then call `resume`. */
  lost(): void;
  /** The message will not be delivered. */
  refused(message: SignalMessage, problem: Problem): void;
}

export interface Outbox {
  /** Queues a message. A presence replaces a queued one. */
  push(message: SignalMessage): void;
  /** The session is in the room: starts to send. */
  resume(): void;
  pause(): void;
  /** Drops all messages and pauses. */
  clear(): void;
}

/** Two dials of a full room with all their candidates. */
export const OUTBOX_MAX = 512;
/**
 * Timeout from an offer to its answer, after which the offer is repeated. A dial message that was queued for this long is
 * dropped: what it says was said again and would only delay other dial messages.
 */
export const RESPONSE_MS = 5_000;
/** Bytes of a request's body that messages may take. */
const MESSAGES_BYTES_MAX = BODY_BYTES_MAX - 1_024;

interface QueuedSignal {
  readonly message: SignalMessage;
  /** Encoded size, with the separating comma. */
  readonly bytes: number;
  readonly untilMs: number;
}

export function createOutbox(deps: OutboxDeps): Outbox {
  let queue: readonly QueuedSignal[] = [];
  let flowing = false;
  let busy = false;

  /** The messages of the next request. Expired ones are reported as refused first. */
  function nextBatch(): readonly QueuedSignal[] {
    const expired = queue.filter(({ untilMs }) => untilMs < deps.now());
    queue = queue.filter((queued) => !expired.includes(queued));
    for (const { message } of expired)
      deps.refused(message, problemOf(refuse("unreachable", "the message could not be sent in time")));
    let bytes = 0;
    return queue.slice(0, BATCH_MAX).filter((queued, place) => {
      bytes += queued.bytes;
      // A message that is too long by itself is sent alone: the server refuses it, and the others can follow.
      return place === 0 || bytes <= MESSAGES_BYTES_MAX;
    });
  }

  async function flush(): Promise<void> {
    if (busy) return;
    busy = true;
    for (let batch = nextBatch(); flowing && batch.length > 0; batch = nextBatch()) {
      const outcome = outcomeOf(batch, await deps.post(batch.map(({ message }) => message)));
      queue = queue.filter((queued) => !batch.includes(queued) || outcome.keep.includes(queued));
      if (outcome.keep.length > 0) flowing = false;
      deps.reached(outcome.next !== "unreached");
      for (const [{ message }, problem] of outcome.refused) deps.refused(message, problem);
      if (outcome.next === "join") deps.lost();
      else if (outcome.keep.length > 0) deps.backoff.again(resume, outcome.leastMs);
      else deps.backoff.reset();
    }
    busy = false;
  }

  function resume(): void {
    flowing = true;
    void flush();
  }

  return {
    resume,
    push(message) {
      const bytes = encoder.encode(JSON.stringify(toJson(signalMessageSchema, message))).length + 1;
      const untilMs = message.type === "envelope" ? deps.now() + RESPONSE_MS : Number.POSITIVE_INFINITY;
      const others = message.type === "presence" ? queue.filter((queued) => queued.message.type !== "presence") : queue;
      queue = [...others, { message, bytes, untilMs }];
      if (queue.length > OUTBOX_MAX) {
        const [oldest] = queue;
        queue = queue.slice(1);
        if (oldest !== undefined)
          deps.refused(oldest.message, problemOf(refuse("unreachable", "too many messages are waiting to be sent")));
      }
      void flush();
    },
    pause() {
      flowing = false;
    },
    clear() {
      queue = [];
      flowing = false;
      deps.backoff.reset();
    },
  };
}

interface Outcome {
  /** To be sent again. */
  readonly keep: readonly QueuedSignal[];
  readonly refused: readonly (readonly [QueuedSignal, Problem])[];
  readonly next: "go" | "join" | "wait" | "unreached";
  readonly leastMs?: number;
}

/** What a response means for the messages of its request. */
function outcomeOf(batch: readonly QueuedSignal[], response: Result<SignalResponse, Problem>): Outcome {
  if (!response.ok) {
    const { code, retryable, retryAfterMs = 0 } = response.error;
    if (isUnknown(response.error)) return { keep: batch, refused: [], next: "join" };
    if (retryable)
      return { keep: batch, refused: [], next: code === "unreachable" ? "unreached" : "wait", leastMs: retryAfterMs };
    return { keep: [], refused: batch.map((queued) => [queued, response.error]), next: "go" };
  }
  const problems = new Map(response.value.refused.map(({ index, problem }) => [index, problem]));
  const responded = batch.map((queued, index) => [queued, problems.get(index)] as const);
  const again = responded.filter(
    ([, problem]) => problem !== undefined && (isUnknown(problem) || problem.code === "rate-limited"),
  );
  const refused = responded.flatMap(([queued, problem]) =>
    problem === undefined || again.some(([other]) => other === queued) ? [] : [[queued, problem] as const],
  );
  return {
    keep: again.map(([queued]) => queued),
    refused,
    next: again.some(([, problem]) => problem !== undefined && isUnknown(problem))
      ? "join"
      : again.length > 0
        ? "wait"
        : "go",
    leastMs: Math.max(0, ...again.map(([, problem]) => problem?.retryAfterMs ?? 0)),
  };
}

/** The server has forgotten the room or the session; a join restores both. */
const isUnknown = ({ code }: Problem): boolean =>
  code === "unknown-room" || code === "unknown-session" || code === "room-closed";

const encoder = new TextEncoder();
