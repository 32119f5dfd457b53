/**
 * Runs the validator's host, the same as in a tab's worker, in the process itself. It is behind a port as there, so the
 * two sides share messages only. A thread would gain nothing, as there is no page to keep responsive.
 */

import { createSharedChecks, UNSHARED } from "@/lib/protocol/chain/sharedChecks";
import type { WasmCurve } from "@/lib/protocol/crypto/wasm/bindings";
import { loadWasmCurve } from "@/lib/protocol/crypto/wasm/wasmCurve";
import type { WorkerLike } from "@/lib/validator/session/node";
import type { Platform } from "@/lib/validator/worker/host";
import { INSTRUMENTS } from "@/lib/validator/worker/instruments";
import type { Seats } from "@/lib/validator/worker/seats";
import { serveHost } from "@/lib/validator/worker/serve";
import { createNodeVerifier, withNodeSigning } from "./ed25519";
import { openLocalChannel } from "./localChannel";
import { sodium } from "./sodium";

const DEVNET_CHECKS = createSharedChecks();

type DevnetOptions = Pick<Platform, "isDevnet" | "delay" | "earlierFaults">;

export function spawnHere(seats: Seats, { isDevnet = false, delay, earlierFaults }: DevnetOptions = {}): WorkerLike {
  const { port1: page, port2: here } = openLocalChannel();
  const sharedChecks = isDevnet ? DEVNET_CHECKS : UNSHARED;
  let curve: WasmCurve | undefined;
  void loadWasmCurve().then((loaded) => {
    curve = loaded;
  });
  const served = serveHost({
    seats,
    subtle: crypto.subtle,
    verifier: createNodeVerifier(sodium, sharedChecks),
    curve: { current: () => curve },
    sharedChecks,
    withSigning: withNodeSigning,
    instruments: INSTRUMENTS,
    isHeadless: true,
    isDevnet,
    delay,
    earlierFaults,
    // Node runs these callbacks after the promises of the present task, without a turn of the event loop.
    defer: (run) => void Promise.resolve(run).then(process.nextTick),
    post: (message) => here.postMessage(message, []),
  });
  here.onmessage = ({ data }) => served.receive(data);
  // There is no `onerror` event: an error here ends the process.
  return Object.assign(page, { onerror: null, terminate: page.close });
}
