/**
 * Bounds the notifications on their way from the worker to the gateway's main thread. A port queues without a limit, and
 * one block can cause a notification for each of its logs and each subscription.
 */
import type { FromThread } from "./messages";

const MIB = 1024 * 1024;
const BYTES_MAX = { socket: 16 * MIB, total: 64 * MIB };

export function createNotifier(say: (message: FromThread) => void, bytesMax = BYTES_MAX) {
  const sent = new Map<number, number>();
  let total = 0;
  return {
    /** The function throws from the first notification that does not fit, which ends the socket's subscriptions. */
    senderFor(socket: number): (text: string) => void {
      let overflow: Error | undefined;
      return (text) => {
        const own = (sent.get(socket) ?? 0) + text.length;
        if (overflow === undefined && (own > bytesMax.socket || total + text.length > bytesMax.total)) {
          overflow = new Error("too many notifications");
          say({ type: "overflow", socket });
        }
        if (overflow !== undefined) throw overflow;
        sent.set(socket, own);
        total += text.length;
        say({ type: "notification", socket, text });
      };
    },
    /** The main thread has read the earlier notifications. */
    reset(): void {
      sent.clear();
      total = 0;
    },
  };
}
