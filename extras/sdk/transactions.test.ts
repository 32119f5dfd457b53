/** How a client waits for receipts, and what it checks again in a receipt that repeats an earlier one. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { present } from "@/lib/base/assert";
import { growingChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import { createClient } from "./client";
import { pause } from "./retry";
import { codeOf } from "./testing/calls";
import { createTestGateway, type TestGateway } from "./testing/gateway";

const chain = await growingChain();
await chain.add([]);
const id = present((await chain.add([txOf("a")])).txIds[0], "a transaction");

let gateway: TestGateway;
/** The query of each request for the transaction's state. */
let queries: string[];
/** Stands for a gateway's handling of `wait=final`. A response that it returns replaces the state. */
let hold: (waitMs: number, signal: AbortSignal | undefined) => Promise<Response | undefined>;
const holdToTheEnd: typeof hold = (waitMs, signal) => pause(waitMs, signal).then(() => undefined);

beforeEach(() => {
  gateway = createTestGateway(chain);
  queries = [];
  hold = holdToTheEnd;
  vi.stubGlobal("fetch", async (address: string, init: RequestInit) => {
    const { pathname, search, searchParams } = new URL(address);
    if (pathname.endsWith(id)) queries.push(search);
    const own = searchParams.has("wait") && (await hold(Number(searchParams.get("waitMs")), init.signal ?? undefined));
    return own || gateway.fetch(address, init);
  });
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const open = (create = createClient) =>
  create({ url: "http://127.0.0.1:1", table: "7QK4MZ2X", networkId: chain.table.networkId });
const HELD = "?wait=final&waitMs=10000";
const refusal = (status: number, code: string) =>
  Response.json({ code, detail: "", retryable: status === 503 }, { status });

/** Resolves to the code with which a wait for a pending transaction ends. */
async function waitInVain(timeoutMs: number, client = open()): Promise<unknown> {
  gateway.head = 1;
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date"] });
  const code = codeOf(client.waitForReceipt({ id, timeoutMs }));
  await vi.advanceTimersByTimeAsync(timeoutMs);
  return code;
}

test("a wait takes one request, which the gateway holds until the transaction is final", async () => {
  gateway.head = 1;
  hold = async () => {
    gateway.head = 2;
    return undefined;
  };
  expect(await open().waitForReceipt({ id })).toMatchObject({ txId: id, height: 2 });
  expect(queries).toEqual([HELD]);
});

test("the last held request leaves time for its response, so the wait ends with `timeout`", async () => {
  expect(await waitInVain(25_000)).toBe("timeout");
  expect(queries.filter(Boolean)).toEqual([HELD, HELD, "?wait=final&waitMs=4000"]);
});

test("a request that is sent again is held only for the time that is left", async () => {
  hold = async (waitMs, signal) => {
    await pause(waitMs, signal);
    return queries.length === 1 ? refusal(503, "not-ready") : undefined;
  };
  expect(await waitInVain(15_000)).toBe("timeout");
  expect(queries[1]).toMatch(/waitMs=39\d\d$/);
});

test("a gateway that refuses `wait` is asked to wait once, and is then polled with pauses", async () => {
  hold = async () => refusal(400, "malformed");
  expect(await waitInVain(5_000)).toBe("timeout");
  expect(queries).toEqual(["?wait=final&waitMs=4000", ...Array(8).fill("")]);
});

test("a gateway that responds at once instead of waiting is polled with pauses", async () => {
  hold = async () => undefined;
  expect(await waitInVain(5_000)).toBe("timeout");
  expect(queries).toHaveLength(8);
});

test("an abort ends the held request", async () => {
  const controller = new AbortController();
  const ended = new Promise<void>((resolve) => {
    hold = async (_waitMs, signal) => {
      signal?.addEventListener("abort", () => resolve());
      controller.abort();
      return undefined;
    };
  });
  expect(await codeOf(open().waitForReceipt({ id, signal: controller.signal }))).toBe("aborted");
  await ended;
});

test("a program with many waits has 128 requests held, and polls for the others", async () => {
  hold = async () => undefined;
  const client = open();
  await Promise.all(Array.from({ length: 130 }, () => client.waitForReceipt({ id })));
  expect([queries.length, queries.filter(Boolean).length]).toEqual([130, 128]);
});

const withLastDigitChanged = (hex: string): string => hex.slice(0, -1) + (hex.endsWith("0") ? "1" : "0");

test.each(["genesis", "certificate"])(
  "a forged signature of the %s is refused after the true receipt",
  async (part) => {
    const client = open();
    const { text } = await client.getReceipt({ id });
    const forged = JSON.parse(text);
    if (part === "genesis") forged.sealed = withLastDigitChanged(forged.sealed);
    else forged.certificate.signatures[0] = withLastDigitChanged(forged.certificate.signatures[0]);
    gateway.change = () => forged;
    await expect(client.getReceipt({ id })).rejects.toMatchObject({
      code: "not-proven",
      detail: expect.stringMatching(/did not sign|do not verify/),
    });
  },
);

test.each([
  ["to submit it again if the archive is complete", undefined, /so submit it again$/],
  ["to look it up if it may be in a pruned block", 7, /lacks the blocks before 7.*could order it twice/],
])("a wait for an unknown transaction advises %s", async (_, first, advice) => {
  gateway.change = (path, response) => (path.endsWith(id) ? { id, type: "unknown", first } : response);
  const client = open();
  expect(await client.getTransaction({ id })).toEqual({ id, type: "unknown", first });
  const error = await client.waitForReceipt({ id, timeoutMs: 1 }).catch((thrown) => thrown);
  expect([error.code, error.first, error.detail]).toEqual(["timeout", first, expect.stringMatching(advice)]);
});
