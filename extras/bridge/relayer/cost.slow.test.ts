/** What a seat and a relayer with their defaults cost on an L1 with 12 s blocks, in virtual time. The L1 and the L2 are models. */
import { encodeData, encodeResult, fromAbi } from "ox/AbiFunction";
import { fromNumber, type Hex } from "ox/Hex";
import { deserialize } from "ox/TxEnvelopeEip1559";
import { expect, onTestFinished, test, vi } from "vitest";
import type { BridgeView } from "@/extras/bridge/format/view";
import { type Call, httpCall } from "@/extras/bridge/l1/call";
import { PORTAL_ABI } from "@/extras/bridge/portal/portal";
import { keepReading } from "@/extras/bridge/seat/reading";
import type { TableLink } from "@/lib/validator/port/execution";
import { startRelayer } from "./relayer";

const [STATUS, GET_OUTPUT] = [fromAbi(PORTAL_ABI, "status"), fromAbi(PORTAL_ABI, "getL2Output")];
const WORD = fromNumber(1, { size: 32 });
const [BLOCK_MS, FINALITY_MS, HOUR_MS] = [12_000, 900_000, 3_600_000];
const GWEI = 10n ** 9n;
/** Of four seats, as measured on anvil. */
const OUTPUT_GAS = 105_000;

/** The L2 certifies an output for each second, whose number is also its block. */
const second = (): number => Math.floor(Date.now() / 1_000);

function createModel() {
  const outputs = [{ number: second(), atMs: Date.now() - FINALITY_MS }];
  const model = {
    outputs,
    requests: 0,
    withdrawnAt: Number.POSITIVE_INFINITY,
    drops: 0,
    tips: [] as bigint[],
    lags: false,
    hidden: 0n,
    errors: new Set<string>(),
  };
  const timeOf = (block: unknown): number =>
    block === "finalized"
      ? Date.now() - FINALITY_MS
      : /^0x/.test(String(block))
        ? Number(block) * BLOCK_MS
        : Date.now();
  const seenAt = (block: unknown) => outputs.filter(({ atMs }) => atMs <= timeOf(block));
  const head = () => Math.floor(Date.now() / BLOCK_MS);
  const methods: Record<string, (first: never, block: unknown) => unknown> = {
    eth_chainId: () => "0x5",
    eth_blockNumber: () => fromNumber(head()),
    eth_getBalance: () => fromNumber(GWEI * GWEI),
    eth_estimateGas: () => fromNumber(OUTPUT_GAS),
    eth_maxPriorityFeePerGas: () => fromNumber(GWEI),
    eth_getBlockByNumber: () => ({ number: fromNumber(head()), baseFeePerGas: fromNumber(GWEI) }),
    eth_getTransactionCount: (_, block) => fromNumber((block === "pending" ? outputs : seenAt(block)).length),
    eth_getTransactionReceipt: () => ({ status: "0x1" }),
    eth_sendRawTransaction(raw: `0x02${string}`) {
      model.tips.push(deserialize(raw).maxPriorityFeePerGas ?? 0n);
      if (model.drops-- <= 0) outputs.push({ number: second(), atMs: (head() + 1) * BLOCK_MS });
      return WORD;
    },
    eth_call({ data }: { data: Hex }, block) {
      const { number = 0, atMs = 0 } = seenAt(block).at(-1) ?? {};
      const [output, timestamp] = [BigInt(number), BigInt(Math.floor(atMs / 1_000))];
      return data === encodeData(STATUS)
        ? encodeResult(STATUS, [output, output, 0n, 0n, 0n, false, WORD], { as: "Array" })
        : encodeResult(GET_OUTPUT, { outputRoot: WORD, timestamp, l2BlockNumber: output });
    },
  };
  let pinned = 0;
  vi.stubGlobal("fetch", async (_: unknown, { body }: { body: string }) => {
    const { method, params } = JSON.parse(body);
    model.requests++;
    // Every second read of a numbered block reaches a node that lacks it.
    if (model.lags && /^0x/.test(String(params[1])) && ++pinned % 2 === 1)
      return Response.json({ error: { message: "header not found" } });
    const tip = method === "eth_sendRawTransaction" ? (deserialize(params[0]).maxPriorityFeePerGas ?? 0n) : null;
    if (tip !== null && tip < model.hidden)
      return Response.json({ error: { message: "replacement transaction underpriced" } });
    return Response.json({ result: methods[method]?.(params[0] as never, params[1]) });
  });
  return model;
}

function viewNow(): BridgeView {
  const [number, portal] = [second(), fromNumber(1, { size: 20 })];
  const output = {
    number,
    l2BlockNumber: number,
    outputRoot: WORD,
    deposits: 0,
    inboxHash: WORD,
    committee: WORD,
    nextCommittee: WORD,
  };
  return {
    ...{ networkId: "", l1ChainId: 5, deadlineSeconds: 604_800, tableHeight: 1, portal, firstCommittee: WORD },
    ...{
      committee: [],
      seats: [],
      accepted: 0,
      executed: 0,
      open: null,
      l1OutputNumber: 1,
      isFrozen: false,
      settledFrom: 1,
    },
    certified: [{ output, members: [], signers: [], signatures: "0x" }],
  };
}

function start() {
  vi.useFakeTimers({ toFake: ["Date", "setTimeout", "clearTimeout"] });
  const model = createModel();
  const url = "http://127.0.0.1:1";
  const l2: Call = async (method, [, , block] = []) => {
    if (method === "eth_getStorageAt") return fromNumber(Number(Number(block) >= model.withdrawnAt));
    if (method === "eth_blockNumber") return fromNumber(second());
    return method === "roundtable_getBridge" ? viewNow() : null;
  };
  const defaults = { pollMs: 4_000, timeoutMs: 36_000, outputMs: HOUR_MS };
  const relayer = startRelayer({
    l1: httpCall(url),
    l2,
    privateKey: WORD,
    ...defaults,
    onStatus: ({ error }) => error && model.errors.add(error.reason),
  });
  const links = () => [{ link: {} as TableLink, signingKey: "a" }];
  const stop = keepReading(
    { links, view: viewNow, l2 },
    { url, depth: null },
    { reading: null, newest: null },
    () => {},
  );
  onTestFinished(() => {
    stop();
    void relayer.close();
    vi.useRealTimers().unstubAllGlobals();
  });
  return model;
}

test("without deposits or withdrawals, a relayer and a validator use at most 5 million L1 gas and 8,000 requests a day", async () => {
  const model = start();
  await vi.advanceTimersByTimeAsync(HOUR_MS);
  const [outputs, requests] = [model.outputs.length, model.requests];
  await vi.advanceTimersByTimeAsync(3 * HOUR_MS);
  expect(8 * (model.outputs.length - outputs)).toBe(24);
  expect(24 * OUTPUT_GAS).toBeLessThanOrEqual(5_000_000);
  expect(8 * (model.requests - requests)).toBeLessThanOrEqual(8_000);
});

test.each([
  ["an up-to-date L1 node", false],
  ["a lagging L1 node", true],
])("the relayer posts an output within two L1 blocks of a withdrawal, with %s", async (_, lags) => {
  const model = start();
  model.lags = lags;
  await vi.advanceTimersByTimeAsync(61_000);
  model.withdrawnAt = second() + 1;
  await vi.advanceTimersByTimeAsync(10 * BLOCK_MS);
  expect(model.outputs).toHaveLength(2);
  expect(model.outputs[1]?.atMs).toBeLessThanOrEqual(1_000 * model.withdrawnAt + 2 * BLOCK_MS);
});

test("the relayer resends transactions that the L1 provider has dropped, without raising the priority fee", async () => {
  const model = start();
  [model.withdrawnAt, model.drops] = [second() + 1, 10];
  await vi.advanceTimersByTimeAsync(600_000);
  expect(model.tips).toEqual(Array(11).fill(GWEI));
});

test("the relayer replaces its stuck transaction with a higher fee, even if the endpoint's pending nonce does not show it", async () => {
  const model = start();
  [model.withdrawnAt, model.hidden] = [second() + 1, 2n * GWEI];
  await vi.advanceTimersByTimeAsync(600_000);
  expect(model.outputs).toHaveLength(2);
});

test("the relayer reports the fault `stalled` when the L1 provider has dropped its transactions for half an hour", async () => {
  const model = start();
  [model.withdrawnAt, model.drops] = [second() + 1, Number.POSITIVE_INFINITY];
  await vi.advanceTimersByTimeAsync(29 * 60_000);
  expect([...model.errors]).toEqual([]);
  await vi.advanceTimersByTimeAsync(2 * 60_000);
  expect([...model.errors]).toEqual(["stalled"]);
});
