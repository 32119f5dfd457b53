/** The page's client with the real sandbox host, which neither of their folders may import. */
import { expect, test } from "vitest";
import { createSandboxHost } from "@/extras/sandbox/host";
import { createSandboxClient } from "@/extras/sandbox/page/sandboxClient";
import { submitAnew } from "@/extras/sandbox/page/sandboxTab";
import { type FromSandbox, SETTINGS } from "@/lib/validator/port/sandbox";

test("a text that is typed twice in a sandbox makes two transactions", async () => {
  const post = (data: FromSandbox) => queueMicrotask(() => worker.onmessage?.({ data } as MessageEvent<FromSandbox>));
  const worker: Parameters<typeof createSandboxClient>[0] = {
    onmessage: null,
    onerror: null,
    terminate: () => undefined,
    postMessage: createSandboxHost({ post, nowMs: () => 0, after: () => undefined }),
  };
  const screen = { nowMs: () => 0, draw: () => undefined };
  const sandbox = createSandboxClient(worker, { settings: SETTINGS, commands: [], events: 100 }, [], screen);
  const [first, second] = [await submitAnew(sandbox, 0, "pay Ben 5"), await submitAnew(sandbox, 0, "pay Ben 5")];
  expect([first.duplicate, second.duplicate]).toEqual([false, false]);
  expect(second.txId).not.toBe(first.txId);
  expect(await sandbox.submit(0, "pay Ben 5")).toEqual({ ...first, duplicate: true });
});
