/**
 * A stand-in for MessageChannel within one thread. It passes messages by reference, so neither side may change a message
 * after it is posted. Messages arrive in order, in a microtask, and wait until the receiver has a handler.
 */
import type { Port } from "@/lib/network/meshPort";

interface Inbox {
  handler: ((event: MessageEvent) => void) | null;
  waiting: unknown[];
}

export function openLocalChannel(): { readonly port1: Port; readonly port2: Port } {
  const first: Inbox = { handler: null, waiting: [] };
  const second: Inbox = { handler: null, waiting: [] };
  let isClosed = false;

  function deliver(inbox: Inbox): void {
    const { handler, waiting } = inbox;
    if (handler === null) return;
    inbox.waiting = [];
    // Handlers read only `data`.
    for (const data of waiting) handler({ data } as MessageEvent);
  }

  const portOf = (own: Inbox, other: Inbox): Port => ({
    postMessage(message, transfer) {
      if (transfer.some(isDataChannel)) throw new TypeError("a data channel stays with the mesh");
      if (!isClosed && other.waiting.push(message) === 1) void RESOLVED.then(() => deliver(other));
    },
    get onmessage() {
      return own.handler;
    },
    set onmessage(handler) {
      own.handler = handler;
      void RESOLVED.then(() => deliver(own));
    },
    close() {
      isClosed = true;
    },
  });
  return { port1: portOf(first, second), port2: portOf(second, first) };
}

/** Cheaper than Node's `queueMicrotask`, which tracks an asynchronous resource for each call. */
const RESOLVED = Promise.resolve();

const isDataChannel = (value: object): boolean => "bufferedAmount" in value;
