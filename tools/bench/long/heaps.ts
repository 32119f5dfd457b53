/** Measures the heaps of a page and of its workers after garbage collection. */
import type { CDPSession, Page } from "playwright";

export interface Heaps {
  readonly pageMb: number;
  /** The heap of the validator's worker, which is the largest worker. */
  readonly workerMb: number;
}

export async function heapsOf(page: Page): Promise<Heaps> {
  const session = await page.context().newCDPSession(page);
  const workers: string[] = [];
  session.on("Target.attachedToTarget", ({ sessionId, targetInfo }) => {
    if (targetInfo.type === "worker") workers.push(sessionId);
  });
  // The response arrives after all existing workers have been reported.
  await session.send("Target.setAutoAttach", { autoAttach: true, waitForDebuggerOnStart: false, flatten: false });
  const inWorkers = await Promise.all(
    workers.map((worker) => usedBytes((method) => askWorker(session, worker, method))),
  );
  const inPage = await usedBytes((method) => session.send(method) as Promise<Usage>);
  await session.detach();
  return { pageMb: inPage / 2 ** 20, workerMb: Math.max(0, ...inWorkers) / 2 ** 20 };
}

type Method = "HeapProfiler.collectGarbage" | "Runtime.getHeapUsage";

interface Usage {
  readonly usedSize?: number;
  /** The memory of typed arrays, which is outside the heap. */
  readonly backingStorageSize?: number;
}

async function usedBytes(ask: (method: Method) => Promise<Usage>): Promise<number> {
  // One garbage collection can leave objects that only a second collection frees.
  for (let i = 0; i < 2; i++) await ask("HeapProfiler.collectGarbage");
  const { usedSize = 0, backingStorageSize = 0 } = await ask("Runtime.getHeapUsage");
  return usedSize + backingStorageSize;
}

let questions = 0;

/** Playwright's sessions cannot reach workers, so the request is forwarded through the page's session. */
function askWorker(session: CDPSession, sessionId: string, method: Method): Promise<Usage> {
  const id = ++questions;
  return new Promise((resolve, reject) => {
    const heard = (event: { readonly sessionId: string; readonly message: string }): void => {
      const response = JSON.parse(event.message) as { readonly id?: number; readonly result?: Usage };
      if (event.sessionId !== sessionId || response.id !== id) return;
      session.off("Target.receivedMessageFromTarget", heard);
      resolve(response.result ?? {});
    };
    session.on("Target.receivedMessageFromTarget", heard);
    session.send("Target.sendMessageToTarget", { sessionId, message: JSON.stringify({ id, method }) }).catch(reject);
  });
}
