/**
 * Delays responses to rate-limited clients. Each response waits for a minimum time, and responses to one address are
 * sent one at a time. This caps the response rate per address, however many connections it has. The connection limit
 * per address bounds the number of waiting responses. sockets.ts paces new connections in the same way.
 */
export interface Pace {
  /** Minimum delay of a response, in milliseconds. */
  readonly leastMs: number;
  /** Minimum milliseconds between two responses to one address. */
  readonly apartMs: number;
}

export interface ResponseDelay {
  /** Calls `answer` after the delay. */
  hold(address: string, response: () => void): void;
}

export function createResponseDelay({ leastMs, apartMs }: Pace): ResponseDelay {
  /** Per address: when its last response is due, in monotonic milliseconds, and how many responses are waiting. */
  const queues = new Map<string, { dueMs: number; waiting: number }>();
  return {
    hold(address, respond) {
      const nowMs = performance.now();
      const queue = queues.get(address) ?? { dueMs: 0, waiting: 0 };
      queues.set(address, queue);
      queue.dueMs = Math.max(nowMs + leastMs, queue.dueMs + apartMs);
      queue.waiting++;
      setTimeout(() => {
        if (--queue.waiting === 0) queues.delete(address);
        respond();
      }, queue.dueMs - nowMs).unref();
    },
  };
}
