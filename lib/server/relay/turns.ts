/**
 * Decides whose packets the relay forwards next. Rooms take turns, and so do the senders of a room. A turn ends after a fixed
 * cost, and the event loop runs between two turns. While the bucket of a room or of the server is empty, its senders wait.
 */
import { fullBucket, spend, type TokenBucket, type TokenRate, tokensAt } from "@/lib/base/tokenBucket";
import type { Inbox } from "./inbox";
import type { RelayLimits } from "./limits";

/** As much as the largest packet, so that senders of small packets get the same share. */
const TURN_COST = 16 * 1024;
/** How often waiting senders are tried again. */
const RETRY_MS = 4;

export interface Sender {
  readonly room: { readonly bucket: TokenBucket };
  /** Packets that have been read, and not forwarded yet. */
  readonly inbox: Pick<Inbox, "first">;
}

/**
 * @param forward forwards the first packet of the sender's inbox, or returns false if the sender has to wait
 * @returns a function that gives a sender turns until its inbox is empty
 */
export function createTurns<S extends Sender>(
  limits: RelayLimits,
  now: () => number,
  forward: (sender: S) => boolean,
): (sender: S) => void {
  const waiting = new Map<Sender["room"], Set<S>>();
  const server = fullBucket();
  let isDue = false;
  let isRetrying = false;

  const has = (bucket: TokenBucket, rate: TokenRate): boolean => tokensAt(bucket, rate, now()) > 0;

  function serve(sender: S): boolean {
    let spent = 0;
    for (let packet = sender.inbox.first; packet !== undefined && spent < TURN_COST; packet = sender.inbox.first) {
      if (!forward(sender)) break;
      spent += packet.length + limits.packetCost;
    }
    spend(sender.room.bucket, limits.room, spent, now());
    spend(server, limits.server, spent, now());
    return spent > 0;
  }

  /** Serves the first sender that can proceed, and moves it and its room to the end of the line. */
  function takeTurn(): boolean {
    if (!has(server, limits.server)) return false;
    for (const [room, senders] of waiting) {
      if (!has(room.bucket, limits.room)) continue;
      for (const sender of senders) {
        if (!serve(sender) && sender.inbox.first !== undefined) continue;
        senders.delete(sender);
        if (sender.inbox.first !== undefined) senders.add(sender);
        waiting.delete(room);
        if (senders.size > 0) waiting.set(room, senders);
        return true;
      }
    }
    return false;
  }

  function run(): void {
    isDue = false;
    const hasServed = takeTurn();
    if (waiting.size === 0) return;
    if (hasServed) return runSoon();
    if (isRetrying) return;
    isRetrying = true;
    setTimeout(() => {
      isRetrying = false;
      runSoon();
    }, RETRY_MS).unref();
  }

  function runSoon(): void {
    if (!isDue) setImmediate(run);
    isDue = true;
  }

  return (sender) => {
    const { room } = sender;
    // A room in which no sender waits does not have to wait for the turns of other rooms.
    if (!waiting.has(room) && has(server, limits.server) && has(room.bucket, limits.room)) serve(sender);
    if (sender.inbox.first === undefined) return;
    waiting.set(room, (waiting.get(room) ?? new Set<S>()).add(sender));
    runSoon();
  };
}
