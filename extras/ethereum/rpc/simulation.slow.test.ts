import { createPublicClient, custom, ethAddress, numberToHex } from "viem";
import { expect, test } from "vitest";
import { ACCOUNTS } from "@/extras/ethereum/chain/testing/testChain";
import { addressOf, GET, PROXY, STORE, serverWithContracts, setting, word } from "./testing/contracts";
import { STORE_ABI } from "./testing/testServer";

const [alice] = ACCOUNTS;
const SCRATCH = addressOf(0xabcd);

async function setUp() {
  const server = await serverWithContracts();
  return { ...server, client: createPublicClient({ transport: custom(server.provider, { retryCount: 0 }) }) };
}

test("in viem's simulateCalls, each call sees the effects of earlier calls, and the real state does not change", async () => {
  const { client, call } = await setUp();
  const store = { to: STORE, abi: STORE_ABI };
  const { results, assetChanges } = await client.simulateCalls({
    account: alice.address,
    traceAssetChanges: true,
    calls: [
      { ...store, functionName: "set", args: [9n] },
      { ...store, functionName: "set", args: [0n] },
      { ...store, functionName: "get" },
      { to: SCRATCH, value: 5n },
    ],
  });
  expect(results).toMatchObject([{ status: "success" }, { status: "failure" }, { result: 9n }, { status: "success" }]);
  expect(results[1].error?.message).toContain("zero");
  expect(assetChanges[0]?.value.diff).toBe(-5n);
  expect(await call("eth_call", { to: STORE, data: GET })).toBe(word(7));
});

test("each block of eth_simulateV1 has the previous block's hash as its parent hash", async () => {
  const { client, chain } = await setUp();
  const head = chain.head();
  const blocks = await client.simulateBlocks({
    returnFullTransactions: true,
    blocks: [
      // The code returns the hash of the previous block.
      { stateOverrides: [{ address: SCRATCH, code: "0x60014303405f5260205ff3" }], calls: [] },
      { blockOverrides: { time: BigInt(head.timestamp + 100) }, calls: [] },
      { calls: [{ account: alice.address, to: SCRATCH }] },
    ],
  });
  const [first, second, last] = blocks as readonly (typeof blocks)[number][];
  expect([first?.parentHash, second?.parentHash, last?.parentHash]).toEqual([head.hash, first?.hash, second?.hash]);
  expect(last).toMatchObject({
    timestamp: BigInt(head.timestamp + 112),
    calls: [{ data: second?.hash }],
    transactions: [{ from: alice.address, nonce: 3 }],
  });
});

test("eth_simulateV1 fills a gap in the requested block numbers with empty blocks", async () => {
  const { call } = await setUp();
  const blocks = await call(
    "eth_simulateV1",
    { blockStateCalls: [{ blockOverrides: { number: "0x3" }, calls: [{}] }] },
    "0x1",
  );
  expect(blocks).toMatchObject([
    { number: "0x2", calls: [] },
    { number: "0x3", calls: [{ status: "0x1" }] },
  ]);
});

test("with traceTransfers, eth_simulateV1 shows ether transfers as logs, unless they were reverted", async () => {
  const { call } = await setUp();
  const calls = [9, 0].map((value) => ({ from: alice.address, to: PROXY, data: setting(value), value: "0x5" }));
  const [block] = await call("eth_simulateV1", { blockStateCalls: [{ calls }], traceTransfers: true });
  const transfer = (to: typeof PROXY) => ({ address: ethAddress, topics: { 2: word(to) }, data: word(5) });
  const logs = block.calls.flatMap((each: { logs: { topics: string[] }[] }) => each.logs);
  expect(logs.map((log: { topics: string[] }) => ({ ...log, topics: { ...log.topics } }))).toMatchObject([
    transfer(PROXY),
    transfer(STORE),
    { address: STORE },
    { address: PROXY },
    transfer(PROXY),
    { address: PROXY, logIndex: "0x5", blockHash: block.hash, transactionHash: block.transactions[1] },
  ]);
});

test("moving a precompile in eth_simulateV1 does not change the state root", async () => {
  const { call } = await setUp();
  const simulate = async (block: object) => (await call("eth_simulateV1", { blockStateCalls: [block] }))[0];
  const moved = await simulate({ stateOverrides: { [addressOf(4)]: { movePrecompileToAddress: SCRATCH } } });
  expect(moved.stateRoot).toBe((await simulate({})).stateRoot);
});

const paying = { from: alice.address, to: SCRATCH, maxFeePerGas: numberToHex(1e10) };
const burning = { calls: [{ data: "0xfe" }] };

test.each([
  ["too low a nonce", -38010, [{ calls: [{ ...paying, nonce: "0x2" }] }], true],
  ["too high a nonce", -38011, [{ calls: [{ ...paying, nonce: "0x4" }] }], true],
  ["a fee below the base fee", -38012, [{ calls: [{ from: alice.address, to: SCRATCH }] }], true],
  ["less than the intrinsic gas", -38013, [{ calls: [{ ...paying, gas: "0x1" }] }], false],
  ["insufficient funds", -38014, [{ calls: [{ from: SCRATCH, value: "0x1" }] }], false],
  [
    "calls above the block gas limit",
    -38015,
    [{ blockOverrides: { gasLimit: "0x6000" }, calls: [paying, { ...paying, gas: "0x5208" }] }],
    false,
  ],
  ["a past block number", -38020, [{ blockOverrides: { number: "0x1" } }], false],
  ["a past timestamp", -38021, [{ blockOverrides: { time: "0x1" } }], false],
  ["too many blocks", -38026, [{ blockOverrides: { number: "0x1000" } }], false],
  ["too many calls", -38026, [{ calls: Array(2501).fill({}) }], false],
  ["too much gas in total", -38026, [burning, burning, burning], false],
  [
    "a nonce overflow",
    -32603,
    [{ stateOverrides: { [SCRATCH]: { nonce: "0xffffffffffffffff" } }, calls: [{ from: SCRATCH }] }],
    false,
  ],
  ["no blocks", -32602, [], false],
  [
    "an endless loop in a system contract",
    -32602,
    [{ stateOverrides: { "0x000f3df6d732807ef1319fb7b8bb8522d0beac02": { code: "0x5b5f56" } } }],
    false,
  ],
])("an eth_simulateV1 request with %s fails with the error code %i", async (_, code, blockStateCalls, validation) => {
  const { call } = await setUp();
  await expect(call("eth_simulateV1", { blockStateCalls, validation })).rejects.toMatchObject({ code });
});
