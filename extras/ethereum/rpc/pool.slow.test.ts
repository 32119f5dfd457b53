import { parseEther, parseGwei } from "viem";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ACCOUNTS, sign } from "@/extras/ethereum/chain/testing/testChain";
import { present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { checkEntry, createHeld, entryOf } from "./held";
import * as limits from "./limits";
import { hexOf } from "./params";
import type { Pool } from "./pool";
import { openPoolRows } from "./poolRows";
import { createTestServer } from "./testing/testServer";
import { decodeFields } from "./transaction";

const [alice, bob] = ACCOUNTS;

beforeEach(
  () => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "Date"] }),
);
afterEach(() => void vi.useRealTimers());

const pay = (nonce: number, fields: object = {}) => sign(alice, { nonce, to: bob.address, value: 1n, ...fields });
const payments = (count: number) => Promise.all(Array.from({ length: count }, (_, nonce) => pay(nonce)));
const pass = (ms = 2) => vi.advanceTimersByTimeAsync(ms);

async function setUp(params: Parameters<typeof createTestServer>[0] = {}) {
  let pool: Pool | undefined;
  const server = await createTestServer(params, {
    extend(extended) {
      pool = extended.pool;
      return { methods: {}, onDerived() {}, close() {} };
    },
  });
  /** Sends in one turn. Resolves to the hashes, or the messages of the errors. */
  async function sendAll(...raws: Bytes[]): Promise<string[]> {
    const responses = Promise.all(raws.map((raw) => server.send(raw).catch((error: Error) => error.message)));
    await pass();
    return responses;
  }
  async function order(payloads?: readonly Bytes[]) {
    server.order(payloads);
    await pass();
  }
  const nonce = async (tag = "latest") => Number(await server.call("eth_getTransactionCount", alice.address, tag));
  const stored = () => openPoolRows(server.storage).found.length;
  return { ...server, sendAll, order, nonce, stored, pool: () => present(pool, "the pool") };
}

test("P19: the pool submits a separate batch for each client, and keeps all transactions of one sender in the same batch", async () => {
  const { send, table } = await setUp();
  const requests = [
    ["ada", await pay(0)],
    ["ben", await sign(bob, { nonce: 0, to: alice.address, value: 1n })],
    ["ben", await pay(1)],
  ] as const;
  const sent = requests.map(([client, raw]) => {
    table.client = client;
    return send(raw);
  });
  await pass();
  await Promise.all(sent);
  expect([table.clients, table.submissions]).toEqual([
    ["ada", "ben"],
    [2, 1],
  ]);
});

test("the pool holds a transaction behind a nonce gap, shows it as pending, and submits it when the gap is filled", async () => {
  const { sendAll, table, call, nonce, order, stored } = await setUp();
  const [hash] = await sendAll(await pay(1));
  await pass(1000);
  expect(table.submissions).toEqual([]);
  expect(await call("eth_getTransactionByHash", hash)).toMatchObject({ hash, nonce: "0x1", blockHash: null });
  expect([await nonce("pending"), await call("eth_getTransactionReceipt", hash)]).toEqual([0, null]);
  await sendAll(await pay(0));
  await sendAll(await pay(2));
  expect([table.submissions, await nonce("pending"), await nonce()]).toEqual([[2, 1], 3, 0]);
  await order();
  expect([await nonce(), stored()]).toEqual([3, 0]);
});

test("200 transactions with shuffled nonces are submitted as one batch, and execute in one consensus block", async () => {
  const { sendAll, table, nonce, order } = await setUp();
  await sendAll(...(await Promise.all(Array.from({ length: 200 }, (_, i) => pay((i * 77 + 13) % 200)))));
  await order();
  expect([table.submissions, await nonce()]).toEqual([[200], 200]);
});

test("transactions that arrive right after a large batch are stored at once, and submitted together in the next batch", async () => {
  const { sendAll, table, stored } = await setUp();
  const count = limits.LARGE_SUBMISSION_MIN;
  await sendAll(...(await payments(count)));
  await sendAll(await pay(count));
  await sendAll(await pay(count + 1));
  expect([table.submissions, stored()]).toEqual([[count], count + 2]);
  await pass(limits.RETRY_MS_MIN);
  await sendAll(await pay(count + 2));
  expect(table.submissions).toEqual([count, 2, 1]);
});

test("every transaction eventually executes even if consensus reverses the order within each block", async () => {
  const { sendAll, table, nonce, order, stored } = await setUp();
  const count = limits.SKIPS_MAX + 4;
  await sendAll(...(await payments(count)));
  for (let i = 0; i < count; i++) await order(table.mempool.splice(0).reverse());
  expect([await nonce(), stored(), table.mempool]).toEqual([count, 0, []]);
});

test("transactions that were skipped because an earlier nonce was lost are resubmitted together with the lost transaction", async () => {
  const { sendAll, table, nonce, order } = await setUp();
  await sendAll(...(await payments(3)));
  await order(table.mempool.splice(0).slice(1));
  await pass(2 * limits.LOST_MS);
  expect(table.submissions).toEqual([3]);
  for (let i = 0; i < limits.LOST_TABLE_BLOCKS; i++) await order([]);
  await pass(1000);
  await order();
  expect([table.submissions, await nonce()]).toEqual([[3, 3], 3]);
});

test("after consensus reorders a sender's transactions, the pool holds back the sender's next one until the earlier nonces are resubmitted", async () => {
  const { sendAll, table, nonce, order } = await setUp();
  await sendAll(...(await payments(3)));
  const sent = table.mempool.splice(0);
  await order(sent.slice(0, 2).reverse());
  await sendAll(await pay(3));
  await order(sent.slice(2));
  await order();
  expect([table.submissions, await nonce()]).toEqual([[3, 1, 2], 4]);
});

test("every transaction eventually executes even if consensus shuffles, delays, repeats and loses submissions", async () => {
  const raws = await payments(30);
  for (let seed = 1; seed <= 5; seed++) {
    const { sendAll, table, nonce, order, restart, stored, rpc } = await setUp();
    let state = seed;
    const below = (bound: number) => {
      state = (state * 48_271) % 2_147_483_647;
      return state % bound;
    };
    const take = (from: Bytes[], count: number) =>
      Array.from({ length: count }, () => from.splice(below(from.length || 1), 1)).flat();
    const unsent = [...raws];
    for (let step = 0; step < 3000 && (await nonce()) < raws.length; step++) {
      await sendAll(...take(unsent, 3));
      await order(take(table.mempool, 20).flatMap((raw) => Array<Bytes>([0, 2][below(40)] ?? 1).fill(raw)));
      if (below(30) === 0) restart();
      await pass(1000);
    }
    await order();
    expect([await nonce(), stored(), table.mempool], `seed ${seed}`).toEqual([raws.length, 0, []]);
    rpc().close();
  }
});

test("the pool resubmits a transaction that was skipped as `queue-full` after a delay, and drops it after too many skips", async () => {
  const { sendAll, table, chain, rpc, stored } = await setUp();
  const raw = await pay(0);
  await sendAll(raw);
  const transaction = present(chain.recover(raw), "the transaction");
  for (let count = 1; count <= limits.SKIPS_MAX; count++) {
    rpc().onDerived({
      blocks: [],
      faucetRefusals: [],
      controls: [],
      reverts: new Map(),
      skipped: [{ transaction, reason: "queue-full" }],
    });
    await pass(limits.QUEUE_PAUSE_MS - 1);
    expect(table.submissions.length).toBe(count);
    await pass(500);
  }
  expect([table.submissions.length, stored()]).toEqual([limits.SKIPS_MAX, 0]);
});

test("a transaction whose hash was returned to the client survives a crash, and executes once", async () => {
  const { sendAll, table, nonce, order, restart, stored } = await setUp();
  await sendAll(await pay(0), await pay(1), await pay(3));
  table.mempool.pop();
  restart();
  await pass();
  await order();
  expect([await nonce(), stored()]).toEqual([2, 1]);
  await sendAll(await pay(2));
  await order();
  expect([await nonce(), stored()]).toEqual([4, 0]);
});

test("transactions that arrive together share a database row, and executing one of them leaves the others stored", async () => {
  const { sendAll, order, storage, restart } = await setUp();
  const rows = () => storage.entries("pending", new Uint8Array(0), new Uint8Array(8).fill(255), 10).length;
  const [, gapped] = await sendAll(await pay(0), await pay(2));
  expect(rows()).toBe(1);
  await order();
  restart();
  const [later] = await sendAll(await pay(3));
  expect([rows(), openPoolRows(storage).found.map(({ hash }) => hash)]).toEqual([2, [gapped, later]]);
});

test("if the disk write fails, the pool refuses a replacement transaction and keeps the original", async () => {
  const { sendAll, table, storage, call } = await setUp();
  const [old] = await sendAll(await pay(1));
  vi.spyOn(storage, "write").mockImplementationOnce(() => {
    throw new Error("disk full");
  });
  const responses = await sendAll(await pay(0), await pay(1, { maxFeePerGas: parseGwei("200") }));
  expect(responses).toEqual(Array(2).fill("the transaction could not be stored: disk full"));
  await pass(1000);
  expect([table.submissions, openPoolRows(storage).found.map(({ hash }) => hash)]).toEqual([[], [old]]);
  expect(await call("eth_getTransactionByHash", old)).not.toBeNull();
});

test("the pool retries a submission that the table has refused after a delay, and drops it after too many refusals", async () => {
  const { sendAll, table, order, nonce, stored } = await setUp();
  table.refusal = "mempool-full";
  await sendAll(await pay(0));
  await pass(limits.RETRY_MS_MIN - 10);
  expect(table.submissions).toEqual([1]);
  table.refusal = null;
  await pass(1000);
  await order();
  expect(await nonce()).toBe(1);
  table.refusal = "pool-full: no room";
  await sendAll(await pay(1));
  for (let i = 0; i < limits.REFUSALS_MAX + 2; i++) {
    vi.setSystemTime(Date.now() + limits.RETRY_MS_MAX);
    await pass(limits.RETRY_MS_MIN + 2);
  }
  expect([table.submissions.length, stored()]).toEqual([2 + limits.REFUSALS_MAX, 0]);
});

test("the pool drops a transaction without a retry if the table's refusal is permanent", async () => {
  const { table, call, stored } = await setUp();
  table.refusal = "oversize: got 5000 bytes, want at most 4096";
  const sent = expect(call("eth_sendRawTransactionSync", hexOf(await pay(0)))).rejects.toThrow(
    "refused the transaction: oversize",
  );
  await pass(4 * limits.RETRY_MS_MIN);
  await sent;
  expect([table.submissions, stored()]).toEqual([[1], 0]);
});

test("the pool drops a transaction that its sender can no longer afford, and the transaction with the next nonce expires later", async () => {
  const { sendAll, table, order, call, stored } = await setUp();
  const waiting = call("eth_sendRawTransactionSync", hexOf(await pay(1, { value: parseEther("9000") }))).catch(String);
  await sendAll(await pay(0), await pay(2));
  await order([await pay(0, { value: parseEther("5000") }), ...table.mempool.splice(0)]);
  expect(await waiting).toContain("insufficient funds");
  await pass(5000);
  expect([table.submissions, stored()]).toEqual([[3], 1]);
  vi.setSystemTime(Date.now() + limits.POOL_LIFETIME_MS);
  await pass(1000);
  expect(stored()).toBe(0);
});

test("the pool holds a transaction until the base fee has fallen to its maxFeePerGas", async () => {
  const { sendAll, table, order, chain, nonce } = await setUp();
  await sendAll(await pay(0, { maxFeePerGas: chain.nextBaseFee() - 1n }));
  await pass(1000);
  expect(table.submissions).toEqual([]);
  await order([await sign(bob, { nonce: 0, to: bob.address })]);
  await pass(1000);
  await order();
  expect(await nonce()).toBe(1);
});

test("replacing a pending transaction requires a fee that is at least 10 percent higher", async () => {
  const { sendAll, call } = await setUp();
  const offers = await Promise.all(["100", "100", "109", "110"].map((fee) => pay(1, { maxFeePerGas: parseGwei(fee) })));
  const [first, again, low, second] = await sendAll(...offers);
  expect([again, low]).toEqual(["already known", "replacement transaction underpriced"]);
  expect(await call("eth_getTransactionByHash", first)).toBeNull();
  expect(await call("eth_getTransactionByHash", second)).toMatchObject({ hash: second });
});

test.each([
  ["both fees 10 % higher, rounded down", [2_000_000_014n, 1_019n], [2_200_000_015n, 1_120n], true],
  ["a fee cap 1 wei below that", [2_000_000_014n, 1_019n], [2_200_000_014n, 2_000n], false],
  ["a tip 1 wei below that", [2_000_000_014n, 1_019n], [4_000_000_000n, 1_119n], false],
  ["tiny fees that are 1 wei higher", [9n, 1n], [10n, 2n], true],
  ["the same tiny fee cap", [9n, 1n], [9n, 2n], false],
  ["the same tiny tip", [9n, 1n], [10n, 1n], false],
  ["a tip that stays 0", [100n, 0n], [110n, 0n], true],
] as const)("the pool decides on a replacement with %s", async (_, old, offer, isAccepted) => {
  const { sendAll } = await setUp();
  const offers = [old, offer].map(([maxFeePerGas, maxPriorityFeePerGas]) =>
    pay(1, { maxFeePerGas, maxPriorityFeePerGas }),
  );
  const hash = expect.stringMatching(/^0x/);
  const answers = await sendAll(...(await Promise.all(offers)));
  expect(answers).toEqual([hash, isAccepted ? hash : "replacement transaction underpriced"]);
});

type Server = Awaited<ReturnType<typeof setUp>>;

const HASH = expect.stringMatching(/^0x/);
const tooLate = (original?: string) => expect.stringContaining(`replacement too late: transaction ${original}`);
const cancellation = (nonce: number) => pay(nonce, { to: alice.address, value: 0n, maxFeePerGas: parseGwei("500") });

/** Restarts the server while a devnet's fault holds everything back, so that only the storage tells of a submission. */
async function restartHolding({ restart, pool }: Server): Promise<void> {
  restart();
  pool().holdBack(() => true);
  await pass();
}

test("the pool refuses to cancel or speed up a transaction that it has submitted, and goes on showing that transaction", async () => {
  const { sendAll, call, order } = await setUp();
  const [original] = await sendAll(await pay(0));
  const responses = await sendAll(await cancellation(0), await pay(0, { maxFeePerGas: parseGwei("500") }));
  expect(responses).toEqual([tooLate(original), tooLate(original)]);
  expect(await call("eth_getTransactionByHash", original)).toMatchObject({ blockHash: null });
  await order();
  expect(await call("eth_getTransactionReceipt", original)).toMatchObject({ status: "0x1" });
});

test.each<[string, (server: Server) => Promise<unknown>]>([
  ["a restart", restartHolding],
  [
    "the pool has given the submission up as lost",
    async ({ order }) => {
      for (let i = 0; i < limits.LOST_TABLE_BLOCKS; i++) await order([]);
      await pass(limits.LOST_MS + 1000);
    },
  ],
  [
    "a restart and any number of refusals",
    async ({ restart, table }) => {
      table.refusal = "pool-full: no room";
      restart();
      for (let i = 0; i < limits.REFUSALS_MAX + 2; i++) {
        vi.setSystemTime(Date.now() + limits.RETRY_MS_MAX);
        await pass(limits.RETRY_MS_MIN + 2);
      }
    },
  ],
  [
    "a stall that outlasts the pool's lifetime",
    async () => {
      vi.setSystemTime(Date.now() + limits.POOL_LIFETIME_MS);
      await pass(1000);
    },
  ],
])("a transaction that was held and then submitted cannot be replaced after %s", async (_, happen) => {
  const server = await setUp();
  const [original] = await server.sendAll(await pay(1));
  await server.sendAll(await pay(0));
  server.pool().holdBack(() => true);
  await happen(server);
  expect(await server.sendAll(await cancellation(1))).toEqual([tooLate(original)]);
});

test.each([
  ["can be replaced if the table has refused it", "pool-full: no room", true],
  ["cannot be replaced if its submission has failed with an unknown outcome", "not-ready: no response", false],
])("a transaction %s, also after a restart", async (_, refusal, isReplaceable) => {
  const server = await setUp();
  server.table.refusal = refusal;
  const [first, second] = await server.sendAll(await pay(0), await pay(1));
  expect(await server.sendAll(await cancellation(1))).toEqual([isReplaceable ? HASH : tooLate(second)]);
  await restartHolding(server);
  expect(await server.sendAll(await cancellation(0))).toEqual([isReplaceable ? HASH : tooLate(first)]);
});

test("after a restart, the pool replaces a transaction that it has never submitted, and one that was skipped for its fee", async () => {
  const server = await setUp({ gasLimit: 1_000_000 });
  const { sendAll, order, table, chain, restart, call } = server;
  await sendAll(await pay(0, { maxFeePerGas: chain.nextBaseFee() }), await pay(2));
  // A full block raises the base fee.
  await order([await sign(bob, { nonce: 0, data: "0x5b5f56", gas: 1_000_000n })]);
  await order();
  restart();
  await pass();
  expect([table.submissions, table.mempool]).toEqual([[1], []]);
  const hashes = await sendAll(await cancellation(0), await pay(1), await cancellation(2));
  await order();
  for (const hash of hashes) expect(await call("eth_getTransactionReceipt", hash)).toMatchObject({ status: "0x1" });
});

test("a skip in a block from before the pool's start does not let a cancellation replace a newer submission", async () => {
  const { sendAll, order, table, restart } = await setUp();
  const early = await pay(1);
  const [original] = await sendAll(early);
  restart();
  await sendAll(await pay(0));
  table.tip = 2;
  await order([early]);
  await order([]);
  expect(await sendAll(await cancellation(1))).toEqual([tooLate(original)]);
});

test("the pool submits no transaction until the disk has recorded the submission", async () => {
  const { sendAll, order, storage, table } = await setUp();
  await sendAll(await pay(1));
  table.mempool.push(await pay(0));
  const { write } = storage;
  const failing = vi.spyOn(storage, "write").mockImplementation((changes) => {
    if (changes[0]?.[0] === "pending") throw new Error("disk full");
    write(changes);
  });
  await order();
  expect(table.submissions).toEqual([]);
  failing.mockRestore();
  expect(await sendAll(await cancellation(1))).toEqual([HASH]);
});

test("when eth_sendRawTransactionSync times out, it fails with code 4 and the transaction hash", async () => {
  const { call } = await setUp();
  const waiting = call("eth_sendRawTransactionSync", hexOf(await pay(1)), 500).catch((error: unknown) => error);
  await pass(510);
  expect(await waiting).toMatchObject({ code: 4, data: expect.stringMatching(/^0x[0-9a-f]{64}$/) });
});

test.each<[string, object]>([
  ["nonce too low", { nonce: 0, value: 2n }],
  ["nonce too high", { nonce: 1 + limits.SENDER_TRANSACTIONS_MAX }],
  ["insufficient funds for gas * price + value", { value: parseEther("10000") }],
  ["intrinsic gas too low", { gas: 20_999n }],
  ["insufficient gas for floor data gas cost", { data: "0x01", gas: 21_016n }],
  ["transaction gas limit too high", { gas: 2n ** 24n + 1n }],
  ["exceeds block gas limit", { gas: 10_000_001n }],
  ["invalid chain id", { chainId: 1 }],
  ["transaction underpriced", { maxFeePerGas: 6n }],
  ["oversized data", { data: `0x${"00".repeat(limits.TRANSACTION_BYTES_MAX)}` }],
])("the pool refuses an invalid transaction with the error `%s`, and does not store it", async (text, fields) => {
  const { sendAll, order, stored } = await setUp({ gasLimit: 10_000_000 });
  await order([await pay(0)]);
  expect(await sendAll(await pay(1, fields))).toEqual([expect.stringContaining(text)]);
  expect(stored()).toBe(0);
});

test("transactions behind a nonce gap can fill only half of the pool", async () => {
  const { chain } = await setUp();
  const held = createHeld(chain);
  const fields = decodeFields(await pay(0));
  const entry = (from: typeof alice, nonce: bigint, bytes: number) =>
    entryOf(
      { raw: new Uint8Array(bytes), from: from.address, hash: `${from.address}${nonce}` },
      { ...fields, nonce },
      0,
    );
  held.insert(entry(bob, 1n, limits.POOL_BYTES_MAX / 2));
  expect(() => checkEntry(held, entry(alice, 1n, 100), 7n)).toThrow("txpool is full");
  expect(() => checkEntry(held, entry(alice, 0n, 100), 7n)).not.toThrow();
  held.insert(entry(bob, 2n, limits.POOL_BYTES_MAX / 2));
  expect(() => checkEntry(held, entry(alice, 0n, 100), 7n)).toThrow("txpool is full");
});
