/** Seats of a browser: a database for each, and a Web Lock, or a substitute, held by the tab that has it open. */

import { toHex } from "@/lib/base/bytes";
import { sleep } from "@/lib/base/sleep";
import { createSeat, listSeats, openSeat, retireSeat, seatName } from "@/lib/validator/storage/seats";
import type { Seats } from "./seats";

/** @param locks undefined on plain http: tabs then ask each other, and compare-and-set keeps two signers apart (P16) */
export const browserSeats = (locks: LockManager | undefined, subtle: SubtleCrypto | undefined): Seats => ({
  subtle,
  nameOf: seatName,
  list: async (roomCode) => (await listSeats(roomCode)).map(({ name }) => name),
  open: (name) => openSeat(name),
  create: (identity, publicKey) => createSeat(identity, publicKey),
  retire: retireSeat,
  hold: (name, waitMs) => (locks === undefined ? holdByChannel(name, waitMs) : holdLock(locks, name, waitMs)),
});

/** Resolves to a function that releases the lock, or to null if the lock is still taken after `waitMs`. */
export async function holdLock(locks: LockManager, name: string, waitMs: number): Promise<(() => void) | null> {
  const takeIfFree = () => requestLock(locks, name, { ifAvailable: true });
  if (waitMs === Number.POSITIVE_INFINITY) return requestLock(locks, name, {});
  const free = await takeIfFree();
  if (free !== null || waitMs === 0) return free;
  // On a busy thread a timer can overtake the grant, and an abort would discard that grant. The lock manager answers in order,
  // so the wait ends only with the answer to a later request.
  const giveUp = new AbortController();
  async function endWait(): Promise<void> {
    (await takeIfFree())?.();
    giveUp.abort();
  }
  const timer = setTimeout(() => void endWait(), waitMs);
  return requestLock(locks, name, { signal: giveUp.signal }).finally(() => clearTimeout(timer));
}

function requestLock(locks: LockManager, name: string, options: LockOptions): Promise<(() => void) | null> {
  return new Promise((resolve) => {
    const given = new Promise<void>((release) => {
      const onLock = (lock: Lock | null) => {
        resolve(lock === null ? null : release);
        return lock === null ? undefined : given;
      };
      locks.request(name, options, onLock).catch(() => resolve(null));
    });
  });
}

// A substitute for Web Locks, which browsers withhold on plain http: tabs ask each other over a BroadcastChannel who
// has a seat open. It is only advisory: a tab that hangs counts as gone, and the store's compare-and-set then prevents
// two signers (P16).

/** Time to answer, enough for a worker that is busy with a block. */
const RESPONSE_MS = 500;
/**
 * The time to answer passes in this many steps. After a stall of the asking thread, a single timeout could fire before
 * a response that has already arrived is read.
 */
const RESPONSE_STEPS = 5;
/** Pause before asking again. */
const ASK_MS = 500;

interface LockMessage {
  readonly type: "asking" | "held";
  /** Identifies the question. */
  readonly id: string;
}

/** @param waitMs how long to keep asking @returns how to release the seat; null if another tab kept it all the time */
export async function holdByChannel(name: string, waitMs: number): Promise<(() => void) | null> {
  const untilMs = performance.now() + waitMs;
  for (;;) {
    const release = await ask(name);
    if (release !== null || performance.now() + ASK_MS > untilMs) return release;
    await sleep(ASK_MS);
  }
}

/** Asks once. Of several that ask at the same time, the one with the smallest id gets the seat. */
function ask(name: string): Promise<(() => void) | null> {
  const id = toHex(crypto.getRandomValues(new Uint8Array(16)));
  const channel = new BroadcastChannel(`roundtable/seat/${name}`);
  return new Promise((resolve) => {
    let isMine = false;
    let steps = 0;
    const timer = setInterval(() => {
      if (++steps < RESPONSE_STEPS) return;
      clearInterval(timer);
      isMine = true;
      resolve(() => channel.close());
    }, RESPONSE_MS / RESPONSE_STEPS);
    const giveUp = () => {
      clearInterval(timer);
      channel.close();
      resolve(null);
    };
    channel.onmessage = ({ data }: MessageEvent<LockMessage>) => {
      const isForMe = data.type === "held" && data.id === id;
      if (data.type === "asking" && (isMine || id < data.id))
        channel.postMessage({ type: "held", id: data.id } satisfies LockMessage);
      else if (!isMine && (isForMe || data.type === "asking")) giveUp();
    };
    channel.postMessage({ type: "asking", id } satisfies LockMessage);
  });
}
