/**
 * Bounds the memory that requests hold: bodies that are arriving or waiting for the table, and responses that their
 * clients have not read yet. The limits are in bytes, for each client and for all of them (lib/server/http/budget.ts).
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import type { HttpBindings } from "@hono/node-server";
import type { Context } from "hono";
import { type ApiRefusal, refuse } from "@/extras/gateway/problems";
import { err, ok, type Result } from "@/lib/base/result";
import { type Budget, type BudgetSize, createBudget, FREE, type Lease, type Patience } from "@/lib/server/http/budget";
import { type Repeating, repeatAfterReading } from "@/lib/server/http/timeouts";

const KIB = 1024;
const MIB = KIB * KIB;

export interface MemoryLimits {
  /** The size of each of the two budgets, for submissions and for responses. */
  readonly bytes: BudgetSize;
  /** How long a request waits for memory, or in a queue of computations that does not move. */
  readonly waitMs: number;
  /** A client that reads nothing for this long is disconnected if other requests wait for its memory. */
  readonly stalledMs: number;
}

export const MEMORY_LIMITS: MemoryLimits = {
  bytes: { total: 128 * MIB, perClient: 32 * MIB, waitingPerClient: 256 },
  waitMs: 8_000,
  stalledMs: 5_000,
};

/** Responses that are being computed. Their size is not known yet, so their number is bounded. */
const BUILDS: BudgetSize = { total: 16, perClient: 4, waitingPerClient: 8_192 };
/** Up to this size a response fits into the buffer of its socket, and is not counted. */
export const SMALL_BYTES = 32 * KIB;
/** A larger response is written in pieces of this size, so that a slow reader can be told from a stalled one. */
export const PIECE_BYTES = 64 * KIB;

export interface Memory extends MemoryLimits {
  readonly submissions: Budget;
  readonly responses: Budget;
  readonly builds: Budget;
}

export const createMemory = (limits: MemoryLimits = MEMORY_LIMITS): Memory => ({
  ...limits,
  submissions: createBudget(limits.bytes),
  responses: createBudget(limits.bytes),
  builds: createBudget(BUILDS),
});

/** For a gateway that stops: the requests that wait for memory or for their turn are answered at once. */
export function endWaits({ submissions, responses, builds }: Memory): void {
  for (const budget of [submissions, responses, builds]) budget.close();
}

const LATER = { retryAfterMs: 1_000 };
const FEWER = "send fewer requests in parallel";
const STOPPING = refuse("not-ready", "the gateway is stopping", LATER);

/** The refusal of a client that has just got no lease from this budget of bytes. */
export const noMemory = (budget: Budget, client: string, what: string): ApiRefusal =>
  budget.shortageOf(client) === "closed"
    ? STOPPING
    : refuse("busy", `the gateway has no memory for more ${what}; ${FEWER}`, LATER);

const NO_TURN = {
  closed: STOPPING,
  crowded: refuse("busy", `too many responses are waiting to be computed; ${FEWER}`, LATER),
  late: refuse("busy", "the gateway's archive is slow to answer earlier requests; try again later", LATER),
} as const;

/** A request, as far as memory is concerned. */
export interface Reader {
  readonly client: string;
  /** Aborts when the client disconnects. */
  readonly signal: AbortSignal;
  readonly memory: Memory;
  disconnect(): void;
}

/** Node's own request and response; a request that did not come over a socket has neither. */
export function connectionOf(context: Context): HttpBindings | null {
  const env: Partial<HttpBindings> = context.env ?? {};
  return env.incoming && env.outgoing ? { incoming: env.incoming, outgoing: env.outgoing } : null;
}

export interface Held {
  readonly bytes: Uint8Array;
  readonly lease: Lease;
}

/**
 * Computes a response and takes room for it. Without room the result is dropped, and computed again once there is
 * room, so `build` must have no effects.
 */
export async function buildHeld<T extends Pick<Held, "bytes">>(
  reader: Reader,
  build: () => Promise<T>,
): Promise<Result<T & Held, ApiRefusal>> {
  const { client, memory, signal } = reader;
  const first = await inTurn(reader, async () => {
    const built = await build();
    const { length } = built.bytes;
    const lease = length <= SMALL_BYTES ? FREE : memory.responses.tryTake(client, length);
    return lease === null ? length : { ...built, lease };
  });
  if (!first.ok) return first;
  if (typeof first.value !== "number") return ok(first.value);
  const lease = await memory.responses.take(client, first.value, memory.waitMs, signal);
  if (lease === null) return err(noMemory(memory.responses, client, "unread responses"));
  let built: Result<T, ApiRefusal> | undefined;
  try {
    built = await inTurn(reader, build);
    return built.ok ? ok({ ...built.value, lease }) : built;
  } finally {
    if (built?.ok) lease.resize(built.value.bytes.length);
    else lease.release();
  }
}

/**
 * Runs one of the computations that may take much memory. One block can wake thousands of requests, and a refused one would
 * only join the queue again, so by default a request waits for as long as the queue moves.
 */
export async function inTurn<T>(
  { client, memory, signal }: Reader,
  build: () => Promise<T>,
  patience: Patience = { stillMs: memory.waitMs },
): Promise<Result<T, ApiRefusal>> {
  const turn = await memory.builds.take(client, 1, patience, signal);
  if (turn === null) return err(NO_TURN[memory.builds.shortageOf(client)]);
  try {
    // SQLite answers synchronously. Without this, queued computations would run back to back, and no socket, timer or
    // observer of the process would be served until the last one had ended.
    await nextTurn();
    // A client that has disconnected reads no refusal.
    return signal.aborted ? err(NO_TURN.late) : ok(await build());
  } finally {
    turn.release();
  }
}

export interface Parts {
  /** The budget that the parts are held in. */
  readonly budget: Budget;
  /** Called when the part before has been read. Null ends the body. */
  next(): Promise<Held | null>;
  /** Called once, however the body ends. */
  onEnd(): void;
}

/** A response body that is written at the client's pace. Each part is released when its last piece has been taken. */
export function pacedBody(reader: Reader, parts: Parts): ReadableStream<Uint8Array> {
  const { client, memory, signal } = reader;
  let part: Held | null = null;
  let sent = 0;
  let stalled: Repeating | undefined;
  let isEnded = false;

  function drop(): void {
    stalled?.stop();
    part?.lease.release();
    stalled = undefined;
    part = null;
    sent = 0;
  }

  function end(): void {
    drop();
    if (isEnded) return;
    isEnded = true;
    signal.removeEventListener("abort", end);
    parts.onEnd();
  }

  function disconnectIfWanted(): void {
    if (!parts.budget.isWanted(client)) return;
    end();
    reader.disconnect();
  }

  async function pull(controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> {
    if (!isEnded) part ??= await parts.next();
    if (isEnded || part === null) {
      end();
      return controller.close();
    }
    const piece = part.bytes.subarray(sent, sent + PIECE_BYTES);
    sent += PIECE_BYTES;
    if (sent >= part.bytes.length) drop();
    else if (stalled === undefined) stalled = repeatAfterReading(memory.stalledMs, disconnectIfWanted);
    else stalled.restart();
    // The last piece is a copy, because a view in the socket's queue would keep the released part alive.
    controller.enqueue(part === null ? new Uint8Array(piece) : piece);
  }

  if (signal.aborted) end();
  else signal.addEventListener("abort", end);
  return new ReadableStream<Uint8Array>(
    {
      pull: (controller) =>
        pull(controller).catch((error: unknown) => {
          end();
          throw error;
        }),
      cancel: end,
    },
    { highWaterMark: 0 },
  );
}

/** A body of one part. */
export function heldBody(reader: Reader, budget: Budget, held: Held): ReadableStream<Uint8Array> {
  const left = [held];
  return pacedBody(reader, { budget, next: async () => left.pop() ?? null, onEnd: () => left.pop()?.lease.release() });
}
