/**
 * The worker that paints rings, one per page. It is started with the page, while the server can still provide its
 * script.
 */

import type { Canvas } from "@/components/live/animation/scene";
import { watched } from "@/lib/page/state/browser/outdated";

let thread: Worker | null = null;

/** Starts the worker early. A browser without workers cannot show a table at all, which another notice says. */
export function prepareRingThread(): void {
  try {
    ringThread();
  } catch {
    // handOver throws the same error where it can be shown.
  }
}

function ringThread(): Worker {
  if (thread !== null) return thread;
  const worker = watched(
    new Worker(new URL("./animation/worker.ts", import.meta.url), {
      type: "module",
      name: "ring",
    }),
  );
  // Loading failed: the next call tries again.
  worker.onerror = () => {
    if (thread === worker) thread = null;
  };
  thread = worker;
  return worker;
}

/** Transfers a canvas to the worker. @returns the port for messages to its painter */
export function handOver(canvas: HTMLCanvasElement): MessagePort {
  const { port1, port2 } = new MessageChannel();
  const handed: Canvas = { canvas: canvas.transferControlToOffscreen(), port: port2 };
  ringThread().postMessage(handed, [handed.canvas, handed.port]);
  return port1;
}
