/** The entry of the validator's Web Worker: passes the browser's APIs to serve.ts. */
import type { FromNode, ToNode } from "@/lib/validator/port/port";
import { browserSeats } from "./browserSeats";
import { createDefer } from "./gather";
import { createLateCurve } from "./lateCurve";
import { serveHost } from "./serve";

declare const self: DedicatedWorkerGlobalScope;

// Undefined on plain http: @noble/curves is used instead, with the same validity rule.
const subtle: SubtleCrypto | undefined = globalThis.crypto?.subtle;

const seats = browserSeats(navigator.locks, subtle);
const served = serveHost({
  defer: createDefer(new MessageChannel()),
  seats,
  subtle,
  curve: createLateCurve(self.location.origin),
  post: (message: FromNode) => self.postMessage(message),
});

self.onmessage = ({ data }: MessageEvent<ToNode>) => served.receive(data);
self.addEventListener("unhandledrejection", ({ reason }) => served.fail(reason));
