/**
 * A substitute for Web Locks, which browsers withhold on plain http: tabs ask each other over a BroadcastChannel who
 * has a seat open. It is only advisory: a tab that hangs counts as gone, and the store's compare-and-set then prevents
 * two signers (P16).
 */
import { toHex } from "@/lib/base/bytes";
import { sleep } from "@/lib/base/sleep";

/** Time to answer, enough for a worker that is busy with a block. */
const RESPONSE_MS = 500;
/**
 * The time to answer passes in this many steps. After a stall of the asking thread, a single timeout could fire before
 * a response that has already arrived is read.
 */
const RESPONSE_STEPS = 5;
/** Pause before asking again. */
const ASK_MS = 500;

interface LockMessage {
  readonly type: "asking" | "held";
  /** Identifies the question. */
  readonly id: string;
}

/** @param waitMs how long to keep asking @returns how to release the seat; null if another tab kept it all the time */
export async function holdByChannel(name: string, waitMs: number): Promise<(() => void) | null> {
  const untilMs = performance.now() + waitMs;
  for (;;) {
    const release = await ask(name);
    if (release !== null || performance.now() + ASK_MS > untilMs) return release;
    await sleep(ASK_MS);
  }
}

/** Asks once. Of several that ask at the same time, the one with the smallest id gets the seat. */
function ask(name: string): Promise<(() => void) | null> {
  const id = toHex(crypto.getRandomValues(new Uint8Array(16)));
  const channel = new BroadcastChannel(`roundtable/seat/${name}`);
  return new Promise((resolve) => {
    let isMine = false;
    let steps = 0;
    const timer = setInterval(() => {
      if (++steps < RESPONSE_STEPS) return;
      clearInterval(timer);
      isMine = true;
      resolve(() => channel.close());
    }, RESPONSE_MS / RESPONSE_STEPS);
    const giveUp = () => {
      clearInterval(timer);
      channel.close();
      resolve(null);
    };
    channel.onmessage = ({ data }: MessageEvent<LockMessage>) => {
      const isForMe = data.type === "held" && data.id === id;
      if (data.type === "asking" && (isMine || id < data.id))
        channel.postMessage({ type: "held", id: data.id } satisfies LockMessage);
      else if (!isMine && (isForMe || data.type === "asking")) giveUp();
    };
    channel.postMessage({ type: "asking", id } satisfies LockMessage);
  });
}
