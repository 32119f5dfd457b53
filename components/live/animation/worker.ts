/**
 * The worker that paints rings. It owns their canvases, so that animation neither waits for the page nor costs it a
 * frame. Each canvas comes with a port of its own and is closed through it.
 */
import { createPainter } from "./painter";
import type { Canvas, ToPainter } from "./scene";

declare const self: DedicatedWorkerGlobalScope;

self.onmessage = ({ data: { canvas, port } }: MessageEvent<Canvas>) => {
  const painter = createPainter(canvas, {
    wallMs: Date.now,
    nowMs: () => performance.now(),
    onFrame: (run) => void requestAnimationFrame(run),
    after(delayMs, run) {
      const timer = setTimeout(run, delayMs);
      return () => clearTimeout(timer);
    },
  });
  port.onmessage = ({ data }: MessageEvent<ToPainter>) => {
    painter.take(data);
    if (data.type === "close") port.close();
  };
};
