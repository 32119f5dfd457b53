/** B3: the reader against the real portal, on the project's own Ethereum chain. viem is the reference for the hashes. */
import { createClient, custom, encodeFunctionData, type Hex, parseEventLogs, type TransactionSerializable } from "viem";
import { getL2TransactionHashes, getTimeToNextL2Output } from "viem/op-stack";
import { formatLog } from "viem/utils";
import { expect, test } from "vitest";
import { depositHash } from "@/extras/bridge/format/deposit";
import { PORTAL_ABI, portalAddress, portalDeployment } from "@/extras/bridge/portal/portal";
import { ACCOUNTS, sign } from "@/extras/ethereum/chain/testing/testChain";
import { createTestServer } from "@/extras/ethereum/rpc/testing/testServer";
import { type Call, RpcRefusal } from "./call";
import { createLogReader, readOutput, readPortal, readStatus } from "./read";

const [ALICE, BOB] = ACCOUNTS;
const PARAMS = {
  networkId: "11".repeat(32),
  committee: `0x${"22".repeat(32)}`,
  deadlineSeconds: 60,
  portalVersion: 2,
} as const;
const portal = portalAddress(PARAMS);

async function createL1() {
  const server = await createTestServer();
  const call: Call = (method, params = []) => server.call(method, ...params);
  let nonce = 0;
  async function mine(...list: readonly Pick<TransactionSerializable, "to" | "data" | "value" | "gas">[]) {
    const signed = [];
    for (const fields of list) signed.push(await sign(ALICE, { gas: 200_000n, ...fields, nonce: nonce++ }));
    server.order(signed);
  }
  async function expectedHashes(): Promise<Hex[]> {
    const logs = (await server.call("eth_getLogs", { address: portal, fromBlock: "0x0" })).map(formatLog);
    return getL2TransactionHashes({ logs: parseEventLogs({ abi: PORTAL_ABI, logs }) });
  }
  await mine({ to: BOB.address });
  await mine({ ...portalDeployment(PARAMS), gas: 5_000_000n });
  return { call, mine, expectedHashes, provider: server.provider };
}

const PAYMENT = { to: portal, value: 5n };
const strict = () =>
  createLogReader((cause) => {
    throw cause;
  });
const hashesFrom = async (call: Call, from: number, depth: number | null = 0, reader = strict()) =>
  (await readPortal(call, { portal, depth, from }, reader))?.deposits.map(depositHash);

test("reading the portal contract returns null before its deployment, and its status afterwards", async () => {
  const { call, mine } = await createL1();
  expect(await readPortal(call, { portal, depth: 1, from: 0 }, strict())).toBeNull();
  await mine(PAYMENT);
  const { timestamp } = (await call("eth_getBlockByNumber", ["latest", false])) as { timestamp: Hex };
  expect(await readStatus(call, portal)).toEqual({
    outputNumber: 0,
    l2BlockNumber: 0,
    executed: 0,
    depositCount: 1,
    freezeAt: Number(timestamp) + 60,
    frozen: false,
    committee: PARAMS.committee,
  });
});

test("viem's getTimeToNextL2Output returns 0 seconds, even when the portal contract is 500 L2 blocks behind", async () => {
  const { provider } = await createL1();
  const client = createClient({ transport: custom(provider), batch: { multicall: { deployless: true } } });
  const next = await getTimeToNextL2Output(client, { chain: null, l2OutputOracleAddress: portal, l2BlockNumber: 500n });
  expect(next.seconds).toBe(0);
});

test("identical deposits in one L1 block get distinct hashes, and every read of the L1 gives the same hashes", async () => {
  const { call, mine, expectedHashes } = await createL1();
  const args = [BOB.address, 2n ** 200n, 50_000n, false, "0x00ff"] as const;
  await mine(PAYMENT, PAYMENT, PAYMENT);
  await mine({ ...PAYMENT, data: encodeFunctionData({ abi: PORTAL_ABI, functionName: "depositTransaction", args }) });
  const hashes = await expectedHashes();
  expect(new Set(hashes).size).toBe(4);
  for (let from = 0; from <= 5; from++) expect(await hashesFrom(call, from)).toEqual(hashes.slice(from));
  expect(await hashesFrom(call, 0, null)).toEqual(hashes);
  expect(await hashesFrom(call, 1, 1)).toEqual(hashes.slice(1, 3));
});

test("one poll of the L1 reads at most 64 deposits", async () => {
  const { call, mine, expectedHashes } = await createL1();
  await mine(...Array.from({ length: 70 }, () => PAYMENT));
  expect(await hashesFrom(call, 3)).toEqual((await expectedHashes()).slice(3, 67));
});

test("one poll of the L1 requests logs for at most eight ranges of up to ten blocks, and the next poll reads the rest", async () => {
  const { call, mine, expectedHashes } = await createL1();
  for (let block = 0; block < 100; block++) await mine(block % 10 === 0 || block === 9 ? PAYMENT : { to: BOB.address });
  const widths: number[] = [];
  const watched: Call = (method, params) => {
    const [{ fromBlock, toBlock }] = params as [{ fromBlock?: Hex; toBlock?: Hex }];
    if (method === "eth_getLogs") widths.push(Number(toBlock) - Number(fromBlock) + 1);
    return call(method, params);
  };
  const hashes = await expectedHashes();
  expect(await hashesFrom(watched, 0)).toEqual(hashes.slice(0, 9));
  expect(widths).toEqual([10, 1, 1, 1, 1, 1, 1, 1]);
  expect(await hashesFrom(watched, 9)).toEqual(hashes.slice(9));
});

test.each([5, 1])(
  "the deposit reader discovers that the endpoint limits eth_getLogs to %i blocks, and then stays within that limit",
  async (limit) => {
    const { call, mine, expectedHashes } = await createL1();
    for (let block = 0; block < 8; block++) await mine(PAYMENT);
    let refused = 0;
    const limited: Call = (method, params) => {
      const [{ fromBlock, toBlock }] = params as [{ fromBlock?: Hex; toBlock?: Hex }];
      if (method !== "eth_getLogs" || Number(toBlock) - Number(fromBlock) < limit) return call(method, params);
      refused++;
      return Promise.reject(new RpcRefusal("too many blocks", { code: -32615 }));
    };
    const reader = strict();
    expect(await hashesFrom(limited, 0, 0, reader)).toEqual(await expectedHashes());
    refused = 0;
    await hashesFrom(limited, 0, 0, reader);
    expect(refused).toBe(0);
  },
);

test("the deposit reader requests full-size eth_getLogs ranges again once a rate limit has ended", async () => {
  const { call, mine } = await createL1();
  for (let block = 0; block < 8; block++) await mine(PAYMENT);
  let requests = 0;
  const limited: Call = (method, params) =>
    method === "eth_getLogs" && ++requests <= 3
      ? Promise.reject(new RpcRefusal("limit exceeded", { code: -32_005 }))
      : call(method, params);
  const reader = strict();
  for (let reading = 0; reading < 4; reading++) await hashesFrom(limited, 0, 0, reader);
  const before = requests;
  expect(await hashesFrom(limited, 0, 0, reader)).toHaveLength(8);
  expect(requests - before).toBe(1);
});

test("when an eth_getLogs request fails, the poll still returns the portal's status and the deposits read so far", async () => {
  const { call, mine, expectedHashes } = await createL1();
  for (let block = 0; block < 12; block++) await mine(block % 11 === 0 ? PAYMENT : { to: BOB.address });
  let quota = 1;
  const limited: Call = (method, params) =>
    method === "eth_getLogs" && quota-- <= 0 ? Promise.reject(new Error("quota")) : call(method, params);
  const errors: unknown[] = [];
  const reader = createLogReader((cause) => errors.push(cause));
  expect(await hashesFrom(limited, 0, 0, reader)).toEqual((await expectedHashes()).slice(0, 1));
  expect(await readPortal(limited, { portal, depth: 0, from: 1 }, reader)).toMatchObject({
    isFrozen: false,
    deposits: [],
  });
  expect(errors).toHaveLength(2);
});

test("for a missing output, version 2 of the portal contract reverts with the message that makes viem retry", async () => {
  const { call } = await createL1();
  const data = encodeFunctionData({ abi: PORTAL_ABI, functionName: "getL2Output", args: [1n] });
  await expect(call("eth_call", [{ to: portal, data }, "latest"])).rejects.toThrow(
    "a block that has not been proposed",
  );
  const overHttp: Call = (method, params) =>
    call(method, params).catch((error: Error) => Promise.reject(new RpcRefusal(error.message, {})));
  expect(await readOutput(overHttp, portal, 1)).toBeNull();
});

test.each([
  ["lacks a log", (logs: { data: Hex }[]) => logs.slice(1)],
  [
    "has an altered deposit amount",
    (logs: { data: Hex }[]) => logs.map((log) => ({ ...log, data: log.data.replace("05", "06") })),
  ],
  ["is null instead of a list", () => null],
])("the deposit reader refuses an eth_getLogs response that %s", async (_, change) => {
  const { call, mine } = await createL1();
  await mine(PAYMENT, PAYMENT);
  const faulty: Call = async (method, params) => {
    const result = await call(method, params);
    return method === "eth_getLogs" ? change(result as { data: Hex }[]) : result;
  };
  await expect(hashesFrom(faulty, 0)).rejects.toThrow(/logs of block 3 lack the portal's deposit [01]/);
});

test("the gas estimate for a deposit is enough even if other deposits precede it in the L1 block", async () => {
  const { call, mine, expectedHashes } = await createL1();
  const args = [BOB.address, 1n, 21_000n, false, "0x"] as const;
  const forced = {
    to: portal,
    data: encodeFunctionData({ abi: PORTAL_ABI, functionName: "depositTransaction", args }),
  };
  for (const count of [3, 6, 9]) {
    const request = count === 9 ? { to: portal } : forced;
    await mine({ to: BOB.address });
    const gas = BigInt((await call("eth_estimateGas", [{ from: ALICE.address, ...request }])) as Hex);
    await mine(...Array.from({ length: 3 }, () => ({ ...request, gas })));
    expect(await expectedHashes()).toHaveLength(count);
    // Some nodes estimate without any margin, so the cost must not even grow slightly.
    const receipts = (await call("eth_getBlockReceipts", ["latest"])) as { gasUsed: Hex }[];
    const [first = 0, ...later] = receipts.map(({ gasUsed }) => Number(gasUsed));
    expect(Math.max(...later)).toBeLessThanOrEqual(first);
  }
});

test("during a backlog of deposits, the gas estimate for a deposit includes the portal's congestion charge", async () => {
  const { call, mine, expectedHashes } = await createL1();
  const args = [BOB.address, 0n, 1_000_000n, false, "0x"] as const;
  const data = encodeFunctionData({ abi: PORTAL_ABI, functionName: "depositTransaction", args });
  await mine(...Array.from({ length: 12 }, () => ({ to: portal, data, gas: 1_200_000n })));
  const gas = BigInt((await call("eth_estimateGas", [{ from: ALICE.address, to: portal, data }])) as Hex);
  expect(gas).toBeGreaterThan(1_000_000n);
  await mine({ to: portal, data, gas });
  expect(await expectedHashes()).toHaveLength(13);
});
