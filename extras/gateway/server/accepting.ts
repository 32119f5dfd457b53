/**
 * Gives new connections priority over submissions. Node accepts one connection in each turn of its event loop, and the
 * turns of a busy gateway are long. A client that opens a connection for every unanswered request would see some of its
 * requests wait for seconds in the listen queue, while later ones pass on connections that are already open.
 */
import type { Server } from "node:net";

/** Submissions wait at most this long, however many connections keep arriving. */
const HOLD_MS_MAX = 100;

/** Returns a function that calls `run` at once, or, while connections are being accepted, afterwards and in order. */
export function afterAccepting(server: Server): (run: () => void) => void {
  let held: (() => void)[] | null = null;
  let hasAccepted = false;

  function endTurn(untilMs: number): void {
    const mayHaveMore = hasAccepted;
    hasAccepted = false;
    if (mayHaveMore && performance.now() < untilMs) return void setImmediate(endTurn, untilMs);
    const due = held ?? [];
    held = null;
    for (const run of due) run();
  }

  server.on("connection", () => {
    hasAccepted = true;
    if (held !== null) return;
    held = [];
    setImmediate(endTurn, performance.now() + HOLD_MS_MAX);
  });
  return (run) => (held === null ? run() : void held.push(run));
}
