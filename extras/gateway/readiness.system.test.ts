/** What a gateway says while it is behind, or while one of its jobs fails. The server, validators and gateways are real. */
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import { ACCOUNTS, sign, testGenesis } from "@/extras/ethereum/chain/testing/testChain";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { defaultEvm } from "@/lib/protocol/chain/evmParams";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { whyNotReady } from "./readiness";
import type { GatewayTable } from "./table";
import { startTestGateway, type TestGateway } from "./testing/testGateway";
import { type SiteGateway, startSite } from "./testing/testSite";

const WAIT = { timeout: 45_000 };
const [alice, bob] = ACCOUNTS;

test("a gateway that has just joined or restarted never returns a stale head, nonce or transaction status", async ({
  onTestFinished,
}) => {
  const site = await startSite();
  onTestFinished(site.close);
  const room = await site.room({
    params: { evm: { ...defaultEvm(), accounts: testGenesis().params.accounts } },
  });
  const path = `/tables/${room}`;
  const validator = await site.validator(room);
  const rpc = (gateway: SiteGateway, method: string, ...params: unknown[]) =>
    gateway.ask(`${path}/rpc`, { jsonrpc: "2.0", id: 1, method, params });
  const first = await site.gateway();
  await expect.poll(async () => (await first.ask(`/ready?table=${room}`)).http, WAIT).toBe(200);
  const chainId = Number((await rpc(first, "eth_chainId")).result);
  /** The first response that is no refusal to try again. */
  const responseOf = (ask: () => ReturnType<SiteGateway["ask"]>) =>
    vi.waitFor(async () => {
      const response = await ask();
      expect([response.http, Object(response.error).code]).toEqual([
        expect.not.toSatisfy((status) => status === 503),
        undefined,
      ]);
      return response;
    }, WAIT);

  for (const nonce of [0, 1]) {
    const raw = await sign(alice, { chainId, nonce, to: bob.address });
    await rpc(first, "eth_sendRawTransactionSync", `0x${toHex(raw)}`);
    const { id, height } = await first.ask(`${path}/transactions?wait=final`, { text: `after ${nonce}` });
    const second = await site.gateway("second");
    const [count, head, state, receipt, block] = await Promise.all([
      responseOf(() => rpc(second, "eth_getTransactionCount", alice.address, "pending")),
      ...["head", `transactions/${id}`, `transactions/${id}/receipt`, `blocks?from=${height}&count=1`].map((rest) =>
        responseOf(() => second.ask(`${path}/${rest}`)),
      ),
    ]);
    expect([Number(count.result), state?.type, receipt?.http, block?.next]).toEqual([
      nonce + 1,
      "final",
      200,
      Number(height) + 1,
    ]);
    expect(Object(head?.header).height).toBeGreaterThanOrEqual(Number(height));
    await second.close();
  }

  // Without validators the archive is all that there is.
  await validator.close();
  const alone = await site.gateway("second");
  expect(await responseOf(() => rpc(alone, "eth_getTransactionCount", alice.address))).toMatchObject({ result: "0x2" });
  expect(await alone.ask(`/ready?table=${room}`)).toMatchObject({ http: 503, deserted: true });
});

describe("a gateway reports", () => {
  let gateway: TestGateway;
  beforeAll(async () => {
    gateway = await startTestGateway();
    await gateway.emit("/transactions?wait=final", { text: "a block" });
  });
  afterAll(() => gateway.close());
  afterEach(() => void vi.restoreAllMocks());

  /** The gateway's table, connected to these seats, after it has seen a block with all of them connected. */
  function tableWith(seats: readonly number[], silentMs = 0, changes: object = {}): GatewayTable {
    const { table } = gateway;
    const peers = seats.map((seat) => ({ seat, state: "connected" }));
    const view = { ...table.observer.view(), peers, waitingSince: null, ...changes } as never;
    const lastBlock = () => ({ atMs: performance.now() - silentMs, connected: 4 });
    return {
      ...table,
      observer: { ...table.observer, view: () => view },
      newest: { ...table.newest, hasCaughtUp: () => true, lastBlock },
    };
  }
  const ALL = [0, 1, 2, 3];
  const withParams = (table: GatewayTable, params: object): GatewayTable => {
    const archive = present(table.archive, "an archive");
    const config = { ...archive.config, params: { ...archive.config.params, ...params } };
    return { ...table, archive: { ...archive, config } };
  };
  const faulty = (error: string) => ({
    ...tableWith(ALL),
    failures: () => ({ ...gateway.table.failures(), [error]: true }),
  });

  test.each<[string, string | undefined, () => GatewayTable]>([
    ["ready if all validators are connected and nothing has failed", undefined, () => tableWith(ALL)],
    ["ready if three of four validators are connected", undefined, () => tableWith([0, 1, 2])],
    ["ready if the table has been idle for a minute", undefined, () => tableWith(ALL, 60_000)],
    ["not ready if the table has halted", "halted", () => faulty("halted")],
    ["not ready if the node that follows the table has failed", "observer", () => faulty("observer")],
    ["not ready if the table's archive fails", "archive", () => faulty("archive")],
    ["not ready if no validator is connected", "not-connected", () => tableWith([])],
    ["not ready if only two of four validators are still connected", "no-blocks", () => tableWith([0, 1])],
    ["not ready after three minutes without a block", "no-blocks", () => tableWith(ALL, 180_000)],
    [
      "not ready if transactions have waited 50 seconds for a block",
      "no-blocks",
      () => tableWith(ALL, 50_000, { waitingSince: Date.now() - 50_000 }),
    ],
    ["not ready if the disk is full", "disk-full", () => tableWith(ALL, 0, { storageFull: true })],
    [
      "not ready if the table's transaction log is full",
      "log-full",
      () => withParams(tableWith(ALL), { maxLogSize: 1 }),
    ],
    [
      "not ready if the gateway's key is not among the allowed submitters",
      "not-submitter",
      () => withParams({ ...tableWith(ALL), submitter: "0a" as PublicKey }, { submitters: ["0b"] }),
    ],
    [
      "ready if submitters are restricted but the gateway has no key and only reads",
      undefined,
      () => withParams(tableWith(ALL), { submitters: ["0b"] }),
    ],
    [
      "not ready if the table's Ethereum chain has stopped",
      "ethereum",
      () => ({ ...tableWith(ALL), evm: { ...gateway.table.evm, error: () => "it has stopped" } }),
    ],
  ])("a table as %s", async (_, reason, tableOf) => {
    expect((await whyNotReady(tableOf()))?.reason).toBe(reason);
  });

  test("503 at /ready in standalone mode if one of two tables has halted, and its metrics name that table", async () => {
    const tables = [tableWith(ALL)];
    vi.spyOn(gateway.deps.tables, "all").mockReturnValue(tables);
    expect((await gateway.ask("/ready")).status).toBe(200);
    expect((await fetch((await gateway.head("/ready")).url, { method: "OPTIONS" })).status).toBe(204);
    tables.push({ ...faulty("halted"), room: "SECOND" });
    expect(await (await gateway.ask("/ready")).json()).toMatchObject({
      status: 503,
      detail: expect.stringContaining("SECOND"),
    });
    const failing = (await (await gateway.ask("/metrics")).text()).match(/^roundtable_table_not_ready.* 1$/gm);
    expect(failing).toEqual(['roundtable_table_not_ready{table="SECOND",reason="halted"} 1']);
  });
});
