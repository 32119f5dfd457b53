/**
 * Relays messages ("words") between a presenter's page and phone. `POST /api/remotes/:id` sends a message, and `GET`
 * long-polls for the other side's next one. Only the last message of each side is kept, in memory, and the least
 * recently used pairings are evicted.
 */
import type { Heard, Side } from "@/lib/network/signaling/remote";

export interface Remotes {
  say(id: string, side: Side, word: string): void | Promise<void>;
  /**
   * Resolves to the other side's last message: immediately if its number is above `after`, otherwise when one arrives.
   */
  hear(id: string, side: Side, after: number): Promise<Heard>;
}

/** The long-poll timeout, after which the client polls again. It is shorter than the timeouts of proxies. */
export const REMOTE_WAIT_MS = 20_000;
const REMOTES_MAX = 1_000;

interface Pairing {
  readonly said: Record<Side, Heard>;
  readonly waiting: Set<() => void>;
}

const NOTHING: Heard = { number: 0, word: null };

export function createRemotes(waitMs = REMOTE_WAIT_MS): Remotes {
  /** Ordered from least to most recently used. */
  const pairings = new Map<string, Pairing>();

  function pairingOf(id: string): Pairing {
    const known = pairings.get(id) ?? { said: { page: NOTHING, phone: NOTHING }, waiting: new Set() };
    pairings.delete(id);
    pairings.set(id, known);
    const [oldest] = pairings.keys();
    if (pairings.size > REMOTES_MAX && oldest !== undefined) pairings.delete(oldest);
    return known;
  }

  return {
    say(id, side, word) {
      const { said, waiting } = pairingOf(id);
      said[side] = { number: said[side].number + 1, word };
      for (const wake of waiting) wake();
    },
    async hear(id, side, after) {
      const { said, waiting } = pairingOf(id);
      const other = side === "page" ? "phone" : "page";
      const isNew = (): boolean => said[other].number > after;
      // A restarted server counts from 0 again.
      if (said[other].number < after) return said[other];
      if (!isNew())
        await new Promise<void>((resolve) => {
          const wake = () => {
            if (!isNew()) return;
            clearTimeout(timer);
            end();
          };
          const end = () => {
            waiting.delete(wake);
            resolve();
          };
          const timer = setTimeout(end, waitMs).unref();
          waiting.add(wake);
        });
      return isNew() ? said[other] : { number: after, word: null };
    },
  };
}
