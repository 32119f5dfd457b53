/** Hosts with the real worker: the bounds of a gateway's chains, and files that are damaged. */
import { copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setFlagsFromString } from "node:v8";
import Sqlite from "libsql";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { ACCOUNTS, sign, testGenesis } from "@/extras/ethereum/chain/testing/testChain";
import { startTestGateway, type TestGateway } from "@/extras/gateway/testing/testGateway";
import { toHex } from "@/lib/base/bytes";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { type Capacity, createCapacity, TURN_MS, WAITING_MS } from "./capacity";
import { createEvmHost } from "./host";

const [alice, bob] = ACCOUNTS;
const { maxLogSize, dedupWindow, awayMs } = unboundedParams(PRESETS.fast);
/** Under the first rules, one transaction can write a log of 1 MiB, and an idle chain keeps its head. */
const evm = { ...defaultEvm(), accounts: testGenesis().params.accounts, rules: undefined };
const PATIENCE = { timeout: 40_000, interval: 100 };

let lastId = 0;
const chainThat = (isUnused: boolean) => ({ id: `chain ${++lastId}`, isUnused: () => isUnused, stop: vi.fn() });

test("a gateway at its limit of Ethereum chains stops an unused chain only when a client requests another, and keeps a chain in use", () => {
  const capacity = createCapacity({ evmChains: 2 }, false);
  const [used, unused, third] = [chainThat(false), chainThat(true), chainThat(false)];
  expect([used, unused, third].map((chain) => capacity.take(chain, false))).toEqual([true, true, false]);
  expect([third, chainThat(false)].map((chain) => capacity.take(chain, true))).toEqual([true, false]);
  expect([used, unused, third].map(({ stop }) => stop.mock.calls.length)).toEqual([0, 1, 0]);
});

describe("when a gateway runs its maximum number of Ethereum chains", () => {
  function oneBusyPlace() {
    vi.useFakeTimers({ toFake: ["performance"] });
    onTestFinished(() => void vi.useRealTimers());
    const capacity = createCapacity({ evmChains: 1 }, false);
    const busy = chainThat(false);
    capacity.take(busy, true);
    return { capacity, busy };
  }

  test("waiting chains get to run in the order in which they first asked, however often each chain retries", () => {
    const { capacity, busy } = oneBusyPlace();
    const [patient, eager] = [chainThat(false), chainThat(false)];
    expect(capacity.take(patient, true)).toBe(false);
    const turns = [busy];
    for (let second = 1; second <= (3 * TURN_MS) / 1000; second++) {
      vi.advanceTimersByTime(1000);
      for (const chain of second % 30 === 7 ? [eager, busy, patient] : [eager, busy])
        if (chain !== turns.at(-1) && capacity.take(chain, true)) turns.push(chain);
    }
    expect(turns).toEqual([busy, patient, eager]);
    expect(turns.map(({ stop }) => stop.mock.calls.length)).toEqual([1, 1, 0]);
  });

  test("a freed slot is reserved for a waiting chain, until that chain stops getting requests", () => {
    const { capacity, busy } = oneBusyPlace();
    capacity.take(chainThat(false), true);
    capacity.release(busy);
    expect([capacity.take(busy, false), capacity.take(busy, true)]).toEqual([false, false]);
    vi.advanceTimersByTime(WAITING_MS);
    expect(capacity.take(busy, true)).toBe(true);
  });
});

describe("a gateway's Ethereum chain", { tags: "long" }, () => {
  let gateway: TestGateway;
  let scratch: string;
  /** A file with one large block, and with one transaction that waits for a lower nonce. */
  let sound: string;
  let head: unknown;
  let waiting: string;

  function hostOf(capacity: Capacity = createCapacity({}, false)) {
    const folder = mkdtempSync(join(scratch, "table-"));
    const warnings: string[] = [];
    const host = createEvmHost(gateway.table, { folder, capacity }, (detail) => warnings.push(detail));
    const ask = async (method: string, ...params: unknown[]) =>
      JSON.parse(await host.handle(JSON.stringify({ jsonrpc: "2.0", id: 1, method, params })));
    return { ...host, ask, warnings, file: join(folder, `evm-${gateway.table.networkId}.db`) };
  }

  function testHost(capacity?: Capacity) {
    const host = hostOf(capacity);
    onTestFinished(host.close);
    return host;
  }

  function change(file: string, sql: string): void {
    const database = new Sqlite(file);
    database.exec(`${sql}; pragma wal_checkpoint(truncate)`);
    database.close();
  }

  beforeAll(async () => {
    scratch = mkdtempSync(join(tmpdir(), "roundtable-evm-"));
    gateway = await startTestGateway({ GATEWAY_EVM_CHAINS: "0" }, { maxLogSize, dedupWindow, awayMs, evm });
    const { ask, close, file } = hostOf();
    await vi.waitFor(async () => expect(await ask("eth_blockNumber")).toMatchObject({ result: "0x0" }), PATIENCE);
    const chainId = Number((await ask("eth_chainId")).result);
    // One log of 1 MiB.
    const large = await sign(alice, { chainId, nonce: 0, data: "0x621000005fa0", gas: 12_000_000n });
    expect(await ask("eth_sendRawTransactionSync", `0x${toHex(large)}`)).toMatchObject({ result: { status: "0x1" } });
    const early = await sign(bob, { chainId, nonce: 1, to: alice.address });
    waiting = (await ask("eth_sendRawTransaction", `0x${toHex(early)}`)).result;
    head = await ask("eth_getBlockByNumber", "latest", false);
    await close();
    change(file, "select 1");
    sound = file;
  });
  afterAll(async () => {
    await gateway.close();
    rmSync(scratch, { recursive: true, maxRetries: 3 });
  });

  const limit = (words: string) => ({ error: { code: -32_005, message: expect.stringContaining(words) } });

  test("refuses requests while the gateway is at its limit of chains, and starts once another chain closes", async () => {
    const capacity = createCapacity({ evmChains: 1 }, false);
    const [first, second] = [testHost(capacity), testHost(capacity)];
    await first.ask("eth_chainId");
    expect(await second.ask("eth_chainId")).toMatchObject(limit("maximum of 1 Ethereum chains"));
    expect(second.error()).toContain("maximum of 1 Ethereum chains");
    await first.close();
    await expect.poll(() => second.ask("eth_blockNumber"), PATIENCE).toMatchObject({ result: "0x1" });
    await expect.poll(second.error, PATIENCE).toBeNull();
  });

  test.each([
    ["1 MiB on disk", { diskMib: 1 }],
    ["4 MiB of heap", { heapMib: 4 }],
  ])("stops at its limit of %s, and names the limit in errors and warnings", async (words, bound) => {
    const { ask, error, warnings, file } = testHost({ ...createCapacity({}, false), ...bound });
    await expect.poll(() => ask("eth_blockNumber"), PATIENCE).toMatchObject(limit(words));
    for (const said of [warnings.at(-1), error()]) expect(said).toContain(words);
    expect(existsSync(`${file}.damaged`)).toBe(false);
  });

  test("keeps its database file and retries if the WebAssembly engine runs out of memory", async () => {
    // The engine cannot grow its memory for the log of 1 MiB, as on a machine that has no memory left.
    setFlagsFromString("--wasm-max-mem-pages=48");
    onTestFinished(() => setFlagsFromString("--wasm-max-mem-pages=65536"));
    const { ask, warnings, file } = testHost();
    await ask("eth_chainId");
    await expect.poll(() => warnings, PATIENCE).not.toEqual([]);
    setFlagsFromString("--wasm-max-mem-pages=65536");
    await expect.poll(() => ask("eth_getBlockByNumber", "latest", false), PATIENCE).toEqual(head);
    expect(warnings).toEqual([expect.stringContaining("will be retried: The EVM engine has trapped")]);
    expect(existsSync(`${file}.damaged`)).toBe(false);
  });

  /** Overwrites the root page of a database table. */
  function overwrite(file: string, table: string): void {
    const database = new Sqlite(sound);
    const [page] = database.prepare("select rootpage from sqlite_schema where name = ?").raw().all([table]).flat();
    database.close();
    writeFileSync(file, readFileSync(file).fill(0xff, (Number(page) - 1) * 4096, Number(page) * 4096));
  }

  test.each<[string, (file: string) => void, boolean | null]>([
    ["another format version", (file) => change(file, "update marks set value = zeroblob(8) where key = x'00'"), true],
    ["a corrupt page that is first read by a request", (file) => overwrite(file, "bodies"), true],
    ["a missing block body that is first noticed by a request", (file) => change(file, "delete from bodies"), true],
    [
      "a changed header",
      (file) => change(file, "update headers set value = unhex(replace(hex(value), '01C9C380', '00000000'))"),
      true,
    ],
    [
      "a changed log in a body that is still well-formed",
      (file) =>
        change(
          file,
          "update bodies set value = cast(substr(value, 1, 999) || x'01' || substr(value, 1001) as blob) where length(value) > 2000",
        ),
      true,
    ],
    ["a damaged pending transaction", (file) => change(file, "insert into pending values (zeroblob(32), x'01')"), true],
    ["lost its last bytes", (file) => writeFileSync(file, readFileSync(file).subarray(0, -100)), null],
    ["content that is not SQLite", (file) => writeFileSync(file, "text ".repeat(1000)), false],
  ])("is rebuilt from the archive if its database file has %s", async (_, damage, keepsPending) => {
    const { ask, warnings, file } = testHost();
    copyFileSync(sound, file);
    damage(file);
    await expect.poll(() => ask("eth_getBlockByNumber", "latest", false), PATIENCE).toEqual(head);
    expect(existsSync(`${file}.damaged`)).toBe(true);
    expect(warnings).toHaveLength(2);
    // Whether the last page belongs to the pool depends on the file's layout.
    if (keepsPending !== null)
      expect((await ask("eth_getTransactionByHash", waiting)).result?.hash).toBe(keepsPending ? waiting : undefined);
  });
});
