/** Seats of a browser: a database for each, and a Web Lock, or a substitute, held by the tab that has it open. */
import { createSeat, deleteSeat, listSeats, openSeat, retireSeat, seatName } from "@/lib/validator/storage/seats";
import { holdByChannel } from "./channelLock";
import type { Seats } from "./seats";

/** @param locks undefined on plain http: tabs then ask each other, and compare-and-set keeps two signers apart (P16) */
export const browserSeats = (locks: LockManager | undefined, subtle: SubtleCrypto | undefined): Seats => ({
  subtle,
  nameOf: seatName,
  list: async (roomCode) => (await listSeats(roomCode)).map(({ name }) => name),
  open: (name) => openSeat(name),
  create: (identity, publicKey) => createSeat(identity, publicKey),
  remove: deleteSeat,
  retire: retireSeat,
  hold: (name, waitMs) => (locks === undefined ? holdByChannel(name, waitMs) : holdLock(locks, name, waitMs)),
});

/** Resolves to a function that releases the lock, or to null if the lock is still taken after `waitMs`. */
export async function holdLock(locks: LockManager, name: string, waitMs: number): Promise<(() => void) | null> {
  const ask = (withinMs: number) => requestLock(locks, name, withinMs);
  if (waitMs === 0 || waitMs === Number.POSITIVE_INFINITY) return ask(waitMs);
  // On a busy thread, the timeout can overtake the grant of a free lock. A request that does not wait has no timeout.
  return (await ask(0)) ?? (await ask(waitMs)) ?? ask(0);
}

function requestLock(locks: LockManager, name: string, waitMs: number): Promise<(() => void) | null> {
  return new Promise((resolve) => {
    const given = new Promise<void>((release) => {
      const onLock = (lock: Lock | null) => {
        resolve(lock === null ? null : release);
        return lock === null ? undefined : given;
      };
      locks.request(name, timeoutMs(waitMs), onLock).catch(() => resolve(null));
    });
  });
}

function timeoutMs(waitMs: number): LockOptions {
  if (waitMs === 0) return { ifAvailable: true };
  return waitMs === Number.POSITIVE_INFINITY ? {} : { signal: AbortSignal.timeout(waitMs) };
}
