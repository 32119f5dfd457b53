/** The responses that a server still owes, so that it can send them before it stops. */
import type { Server, ServerResponse } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

export interface OpenResponses {
  /** @param counts selects requests by their URL */
  areSent(counts?: (url: string) => boolean): boolean;
  /** Every response whose head is not sent yet tells its client not to reuse the connection. */
  endKeepAlive(): void;
}

export function trackResponses(server: Server): OpenResponses {
  const open = new Set<ServerResponse>();
  let keepsAlive = true;
  function forget(this: ServerResponse): void {
    open.delete(this);
  }
  function track(this: ServerResponse): void {
    open.add(this.on("close", forget));
  }
  server.prependListener("request", (_request, response) => {
    if (!keepsAlive) response.shouldKeepAlive = false;
    // A pipelined response gets no `close` event if its connection ends before its turn.
    if (response.socket === null) response.once("socket", track);
    else track.call(response);
  });
  return {
    areSent: (counts = () => true) => ![...open].some(({ req }) => counts(req.url ?? "")),
    endKeepAlive() {
      keepsAlive = false;
      for (const response of open) response.shouldKeepAlive = false;
    },
  };
}

const POLL_MS = 10;

/** Resolves when the condition holds, or when the time is over. */
export async function waitUpTo(limitMs: number, isDone: () => boolean): Promise<void> {
  const untilMs = performance.now() + limitMs;
  while (!isDone() && performance.now() < untilMs) await sleep(POLL_MS);
}
