/** Runs a validator in this Web Worker: passes the browser's APIs to serve.ts. */
import type { FromNode, ToNode } from "@/lib/validator/port/port";
import { browserSeats } from "./browserSeats";
import type { Instruments } from "./instruments";
import { createLateCurve } from "./lateCurve";
import { serveHost } from "./serve";

/** @param curveUrl of the curve's WebAssembly module */
export function serveInBrowser(curveUrl: string, instruments?: Instruments): void {
  // Undefined on plain http: @noble/curves is used instead, with the same validity rule.
  const subtle: SubtleCrypto | undefined = globalThis.crypto?.subtle;
  const served = serveHost({
    defer: (run) => queueMicrotask(run),
    seats: browserSeats(navigator.locks, subtle),
    subtle,
    curve: createLateCurve(curveUrl),
    instruments,
    post: (message: FromNode) => self.postMessage(message),
  });
  self.onmessage = ({ data }: MessageEvent<ToNode>) => served.receive(data);
  self.addEventListener("unhandledrejection", ({ reason }) => served.fail(reason));
}
