/**
 * Sends each new block of a table to the streams that wait for it, from the tail (tail.ts). For a reader that keeps up this
 * is one write to its socket. Any other stream is woken, and continues at its reader's pace.
 */
import { setImmediate as nextTurn, setTimeout as pause } from "node:timers/promises";
import type { Height } from "@/lib/protocol/chain/ids";
import type { StartedTable } from "./finalRoutes";
import type { SendNow } from "./sse";
import { createTail, type Tail, type Variant } from "./tail";

/** The position of one stream. */
export interface Cursor {
  readonly variant: Variant;
  readonly sendNow: SendNow;
  next: Height;
  /** Set while the stream waits for a block. */
  wake: (() => void) | null;
}

interface FanOut {
  readonly tail: Tail;
  readonly cursors: Set<Cursor>;
  close(): void;
}

/** Streams that are served in one turn of the event loop. The observer and requests run between two turns. */
const STREAMS_AT_ONCE = 64;

/** A table has a fan-out only while it has streams. */
const fanOuts = new WeakMap<StartedTable["table"], FanOut>();

/** Serves a stream until `signal` aborts. Returns the tail of the table. */
export function joinFanOut(started: StartedTable, cursor: Cursor, signal: AbortSignal): Tail {
  const fanOut = fanOuts.get(started.table) ?? createFanOut(started);
  fanOuts.set(started.table, fanOut);
  fanOut.cursors.add(cursor);
  signal.addEventListener("abort", () => {
    fanOut.cursors.delete(cursor);
    wake(cursor);
    if (fanOut.cursors.size > 0) return;
    fanOut.close();
    fanOuts.delete(started.table);
  });
  return fanOut.tail;
}

function createFanOut({ table, archive }: StartedTable): FanOut {
  const tail = createTail();
  const cursors = new Set<Cursor>();
  let isDue = false;
  let isPassing = false;

  function serve(cursor: Cursor): void {
    if (cursor.wake === null) return;
    const part = tail.read(cursor.next, cursor.variant);
    if (part !== null && cursor.sendNow(part.bytes)) cursor.next += part.count;
    if (cursor.next <= archive.tip.height) wake(cursor);
  }

  async function pass(): Promise<void> {
    isPassing = true;
    await nextTurn();
    while (isDue) {
      isDue = false;
      const fromMs = performance.now();
      let served = 0;
      for (const cursor of cursors) {
        serve(cursor);
        if (++served % STREAMS_AT_ONCE === 0) await nextTurn();
      }
      // Many readers get at most half of the time. The blocks that come meanwhile share one write.
      if (served > STREAMS_AT_ONCE) await pause(performance.now() - fromMs);
    }
    isPassing = false;
  }

  const wakeAll = (): void => cursors.forEach(wake);
  const stopHalts = table.halts.add(wakeAll);
  table.closed.addEventListener("abort", wakeAll);
  const stopGrown = table.grown.add((block) => {
    let wantedFrom = Number.POSITIVE_INFINITY;
    for (const { next } of cursors) if (next < wantedFrom) wantedFrom = next;
    tail.add(block, wantedFrom);
    isDue = true;
    if (isPassing) return;
    // A stream that is woken meets the same fault, and fails with it.
    pass().catch(() => {
      isPassing = false;
      wakeAll();
    });
  });
  return {
    tail,
    cursors,
    close() {
      stopHalts();
      table.closed.removeEventListener("abort", wakeAll);
      stopGrown();
    },
  };
}

function wake(cursor: Cursor): void {
  cursor.wake?.();
  cursor.wake = null;
}
