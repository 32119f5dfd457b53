/** `roundtable relay` as a process, between known validators and anvil. The tests share one table, and run in order. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fromNumber, type Hex } from "ox/Hex";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { readStatus } from "@/extras/bridge/l1/read";
import { deposit } from "@/extras/bridge/user/actions";
import { addressOf, type Receipt, transact } from "@/extras/bridge/user/sender";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { programArgs } from "@/lib/cli/tools";
import { freePorts } from "@/lib/network/testing/freePorts";
import {
  DEADLINE_SECONDS,
  ETHER,
  L1_CHAIN_ID,
  openEndpoint,
  PATIENCE,
  type SettledTable,
  startAnvil,
  startSettledTable,
} from "@/tools/harness/settledTable";

const [FIRST, SECOND, ALICE] = DEVELOPMENT_ACCOUNTS;
const GWEI = 10n ** 9n;

let table: SettledTable;

async function runRelayer(key: Hex, l1Url = table.l1Url, ...more: readonly string[]) {
  const [port = 0] = await freePorts(1);
  const args = [
    "--room",
    table.roomCode,
    "--server",
    table.gatewayUrl,
    "--l1-url",
    l1Url,
    "--poll-ms",
    "100",
    "--output-seconds",
    "0",
    ...more,
  ];
  const launch = { env: { RELAYER_KEY: key, METRICS_PORT: String(port) }, stderr: "keep" } as const;
  const started = table.workspace.start(
    process.execPath,
    [...programArgs("extras/bridge/commands/relay.ts"), ...args],
    launch,
  );
  onTestFinished(async () => void (await started.end("SIGKILL")));
  const get = (path: string) => fetch(`http://127.0.0.1:${port}${path}`);
  const readiness = async () => ((await (await get("/ready")).json()) as { reason?: string }).reason ?? "ready";
  return {
    ...started,
    get,
    becomes: (reason: string) =>
      started.until(`the state "${reason}"`, async () => (await readiness().catch(() => null)) === reason),
    gauge: async (name: string) =>
      Number(new RegExp(`^roundtable_relayer_${name} (.*)`, "m").exec(await (await get("/metrics")).text())?.[1]),
  };
}

/** Resolves to the block that the next output must describe. */
const makeBlock = async () => Number((await transact(table.l2, ALICE.privateKey, { to: ALICE.address })).blockNumber);
const settled = (block: number) =>
  expect.poll(async () => (await readStatus(table.l1, table.portal))?.l2BlockNumber, PATIENCE).toBe(block);
const nonceOf = async ({ address }: { address: Hex }) =>
  Number(await table.l1("eth_getTransactionCount", [address, "latest"]));
const l1Height = async () => Number(await table.l1("eth_blockNumber"));

async function receiptsAfter(height: number): Promise<readonly Receipt[]> {
  const numbers = Array.from({ length: (await l1Height()) - height }, (_, at) => fromNumber(height + 1 + at));
  return (await Promise.all(numbers.map((number) => table.l1("eth_getBlockReceipts", [number])))).flat() as Receipt[];
}

/** Fills a block with a transaction that pays more than a relayer would. */
async function mineFullBlock(): Promise<void> {
  const [gas, fee] = [fromNumber(1_000_000), fromNumber(2_000n * GWEI)];
  await table.l1("evm_setBlockGasLimit", [gas]);
  const burning = { from: ALICE.address, data: "0xfe", gas, maxFeePerGas: fee, maxPriorityFeePerGas: fee };
  await table.l1("eth_sendTransaction", [burning]);
  await table.l1("evm_mine");
}

async function mineAt(baseFee: bigint): Promise<void> {
  await table.l1("anvil_setNextBlockBaseFeePerGas", [fromNumber(baseFee)]);
  await table.l1("evm_mine");
}

async function waitingFees(): Promise<readonly bigint[]> {
  type Pool = Record<string, Record<string, Record<string, { maxFeePerGas: Hex }>>>;
  const senders = Object.values((await table.l1("txpool_content")) as Pool).flatMap(Object.values);
  return senders.flatMap(Object.values).map(({ maxFeePerGas }) => BigInt(maxFeePerGas));
}

describe("roundtable relay", { tags: "long" }, () => {
  const ends: (() => Promise<void>)[] = [];
  beforeAll(async () => {
    table = await startSettledTable(2, (end) => ends.push(end));
  });
  afterAll(() => Promise.all(ends.map((end) => end())));

  test("refuses mainnet, another chain, an L1 before Cancun, and an account without ether", async () => {
    const poor: Hex = `0x${"07".repeat(32)}`;
    const other = (id: number, ...more: string[]) => startAnvil(table.workspace, "--chain-id", String(id), ...more);
    for (const [key, url, cause] of [
      [FIRST.privateKey, await other(1), "serves Ethereum's mainnet"],
      [FIRST.privateKey, await other(5), `serves chain 5, but the table settles on chain ${L1_CHAIN_ID}`],
      [FIRST.privateKey, await other(L1_CHAIN_ID, "--hardfork", "shanghai"), "the Cancun upgrade"],
      [poor, table.l1Url, `${addressOf(poor)} has 0 ether on the L1`],
    ] as const) {
      const relayer = await runRelayer(key, url);
      expect(await relayer.ended).toBe(1);
      expect(relayer.err).toEqual([expect.stringContaining(cause)]);
    }
    expect(await l1Height()).toBe(0);
  });

  // A second attempt would find the portal deployed.
  test("deploys the CREATE2 deployer and the bridge contract on L1, and posts the L2's states", {
    retry: 0,
  }, async () => {
    const file = join(table.workspace.folder, "relayer.key");
    writeFileSync(file, `${FIRST.privateKey}\r\n`);
    const relayer = await runRelayer("0x", table.l1Url, "--key-file", file);
    await relayer.line(/--room has no network ID/);
    await relayer.line(/The portal 0x\w+ has/);
    await transact(table.l1, ALICE.privateKey, deposit(table.portal, { to: ALICE.address, value: ETHER }));
    await expect.poll(() => readStatus(table.l1, table.portal), PATIENCE).toMatchObject({ executed: 1 });
    await expect.poll(() => relayer.gauge("freeze_seconds")).toBe(DEADLINE_SECONDS);
    expect(await relayer.end()).toBe(0);
  });

  test("recovers from an L1 outage or rate limit, and meanwhile reports the time left until the bridge freezes", async () => {
    const endpoint = await openEndpoint("down");
    onTestFinished(endpoint.close);
    const relayer = await runRelayer(FIRST.privateKey, endpoint.url);
    await relayer.becomes("l1");
    const block = await makeBlock();
    endpoint.target = table.l1Url;
    await settled(block);

    table.endpoint.target = "down";
    await transact(table.l1, ALICE.privateKey, deposit(table.portal, { to: ALICE.address, value: ETHER }));
    await expect.poll(() => relayer.gauge("waiting_deposits")).toBe(1);
    endpoint.target = "limited";
    await relayer.line(/limits the rate/);
    expect([(await relayer.get("/health")).status, (await relayer.get("/ready")).status]).toEqual([200, 503]);
    const left = await relayer.gauge("freeze_seconds");
    expect(left).toBeGreaterThan(DEADLINE_SECONDS / 2);
    await expect.poll(() => relayer.gauge("freeze_seconds")).toBeLessThan(left);
    endpoint.target = table.l1Url;
    table.endpoint.target = table.l1Url;
    await expect.poll(() => relayer.gauge("waiting_deposits"), PATIENCE).toBe(0);
    await relayer.becomes("ready");
  });

  test("raises the fee of an L1 transaction left pending before a restart, but not above --max-fee-gwei", async () => {
    const [height, nonce] = [await l1Height(), await nonceOf(FIRST)];
    await table.l1("evm_setAutomine", [false]);
    onTestFinished(async () => void (await table.l1("evm_setAutomine", [true])));
    const killed = await runRelayer(FIRST.privateKey);
    const block = await makeBlock();
    await killed.line(/Sent output/);
    await killed.end("SIGKILL");
    expect(await waitingFees()).toSatisfy(([fee = 0n]) => fee > 0n && fee < 300n * GWEI);

    const relayer = await runRelayer(FIRST.privateKey, table.l1Url, "--max-fee-gwei", "300");
    await relayer.becomes("ready");
    await expect.poll(() => mineFullBlock().then(waitingFees), { ...PATIENCE, interval: 1_000 }).toEqual([300n * GWEI]);
    await mineAt(400n * GWEI);
    await relayer.becomes("fees");
    // anvil has dropped the transaction, because it did not cover the base fee.
    await mineAt(GWEI);
    await expect.poll(waitingFees, PATIENCE).toHaveLength(1);
    await table.l1("evm_mine");
    await settled(block);
    expect((await receiptsAfter(height)).filter(({ logs }) => logs.length > 0)).toHaveLength(1);
    expect(await nonceOf(FIRST)).toBe(nonce + 1);
  });

  test("says when its ether runs out, and continues when it gets more", async () => {
    const relayer = await runRelayer(FIRST.privateKey);
    await relayer.becomes("ready");
    await table.l1("anvil_setBalance", [FIRST.address, "0x1"]);
    const block = await makeBlock();
    await relayer.line(/its next transaction needs/);
    await table.l1("anvil_setBalance", [FIRST.address, fromNumber(100n * ETHER)]);
    await settled(block);
  });

  test("sends no duplicate transactions beside a second relayer, and takes over when the active relayer is killed", async () => {
    const relayers = await Promise.all(
      [FIRST, SECOND].map(({ privateKey }) => runRelayer(privateKey, table.l1Url, "--poll-ms", "300")),
    );
    for (const each of relayers) await each.becomes("ready");
    const nonces = () => Promise.all([FIRST, SECOND].map(nonceOf));
    // Only for the first output can both pay.
    await settled(await makeBlock());
    const output = (await readStatus(table.l1, table.portal))?.outputNumber;
    for (const each of relayers) await expect.poll(() => each.gauge("portal_output")).toBe(output);
    const [height, before] = [await l1Height(), await nonces()];
    for (let round = 0; round < 3; round++) await settled(await makeBlock());
    expect((await receiptsAfter(height)).map(({ status }) => status)).toEqual(["0x1", "0x1", "0x1"]);
    const sent = (await nonces()).map((nonce, at) => nonce - (before[at] ?? 0));
    await relayers[sent.indexOf(Math.max(...sent))]?.end("SIGKILL");
    await settled(await makeBlock());
  });
});
