/**
 * Posts the page's questions and commands to the worker, in their order. A message between threads costs more than the
 * transaction in it, so the questions of one task share a message, and so does a stream of submissions.
 */
import type { Asked, ToNode } from "@/lib/port/port";

export interface Sender {
  post(message: ToNode, transfer?: Transferable[]): void;
  ask(asked: Asked): void;
  /** Call for each response. */
  answered(id: number): void;
}

/**
 * While the worker has not answered a submission, later submissions are sent at most this often, and with each response. They
 * would wait for the next write anyway. This does not rely on a timer, because a hidden page's timers fire only once a second.
 */
export const STREAM_MS = 30;
/** A timer sends the end of a stream, because a response may wait many seconds for room in the mempool. */
export const HELD_MS_MAX = 100;

export function createSender(
  postMessage: (message: ToNode, transfer: Transferable[]) => void,
  nowMs = (): number => performance.now(),
  streamMs = STREAM_MS,
): Sender {
  let unsent: Asked[] = [];
  let isDue = false;
  let sentMs = 0;
  let timer: ReturnType<typeof setTimeout> | undefined;
  /** The IDs of the submissions that the worker has not answered. */
  const awaited = new Set<number>();
  function send(): void {
    const asked = unsent;
    clearTimeout(timer);
    [unsent, isDue, timer] = [[], false, undefined];
    if (asked.length === 0) return;
    postMessage({ type: "ask", asked }, []);
    for (const { id, question } of asked) if (question.type === "submit") awaited.add(id);
    sentMs = nowMs();
  }
  function sendSoon(): void {
    if (!isDue) queueMicrotask(send);
    isDue = true;
  }
  return {
    post(message, transfer = []) {
      send();
      postMessage(message, transfer);
    },
    ask(asked) {
      unsent.push(asked);
      if (asked.question.type !== "submit" || awaited.size === 0 || nowMs() - sentMs >= streamMs) sendSoon();
      else timer ??= setTimeout(send, HELD_MS_MAX);
    },
    answered(id) {
      if (awaited.delete(id) && unsent.length > 0) sendSoon();
    },
  };
}
