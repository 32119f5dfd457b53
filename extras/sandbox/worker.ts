/** The entry of the sandbox's Web Worker: passes the browser's APIs to host.ts. */
import type { FromSandbox, ToSandbox } from "@/lib/validator/port/sandbox";
import { createSandboxHost } from "./host";

declare const self: DedicatedWorkerGlobalScope;

const post = (message: FromSandbox): void => self.postMessage(message);

async function start(first: ToSandbox) {
  const hasChain = first.type === "open" && first.instant.settings.ethereum === true;
  const dapp = hasChain ? await (await import("./ethereum/dapp")).loadDapp() : undefined;
  const after = (delayMs: number, run: () => void) => void setTimeout(run, delayMs);
  return createSandboxHost({ post, nowMs: () => performance.now(), after }, dapp);
}

/** Messages wait for the start in the order of their arrival. */
let started: ReturnType<typeof start> | undefined;

self.onmessage = ({ data }: MessageEvent<ToSandbox>) => {
  started ??= start(data);
  started.then((serve) => serve(data)).catch((error: unknown) => post({ type: "failed", detail: String(error) }));
};
