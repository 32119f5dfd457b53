/** Submissions that wait: for finality if the client asks, and for room while the table stands. */
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { batchResponseSchema, receiptSchema, submittedSchema } from "@/extras/gateway/schemas";
import { headOf, type Served, sendRaw, serveOverSockets, WAYS } from "@/extras/gateway/testing/sockets";
import { startTestGateway, type TestGateway } from "@/extras/gateway/testing/testGateway";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import { toJson } from "@/lib/protocol/lightClient/json";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import { MEMORY_LIMITS } from "./memory";

const numbered = (word: string, count: number) => Array.from({ length: count }, (_, i) => ({ text: `${word} ${i}` }));
const PATIENT = { timeout: 30_000 };

let gateway: TestGateway;
let served: Served;
let at: string;
beforeAll(async () => {
  gateway = await startTestGateway({}, { maxBlockTxs: 10 });
  served = await serveOverSockets(gateway, {
    ...MEMORY_LIMITS,
    bytes: { total: 2_000_000, perClient: 500_000, waitingPerClient: 1 },
  });
  at = `/tables/${gateway.table.room}`;
});
afterAll(async () => {
  served.close();
  await gateway.close();
});

describe("with wait=final", () => {
  test("a submission returns the transaction's receipt, and so does a duplicate submission", async () => {
    for (const duplicate of [false, true]) {
      const response = await gateway.ask(`${at}/transactions?wait=final`, { text: "pay ada 5" });
      const submitted = submittedSchema.parse(await response.json());
      const receipt = receiptSchema.parse(await gateway.emit(`/transactions/${submitted.id}/receipt`));
      const { txId: id, height, index } = receipt;
      expect([response.status, submitted]).toEqual([200, { id, duplicate, type: "final", height, index, receipt }]);
    }
  });

  test("a batch that spans several blocks is finalized in request order, and only its malformed entry gets an error", async () => {
    const transactions = [...numbered("first", 15), { txt: "wrong" }, ...numbered("second", 10)];
    const { results } = batchResponseSchema.parse(
      await gateway.emit("/transactions/batch?wait=final", { transactions }),
    );
    const told = results.map((result) => ("code" in result ? result.code : result.index));
    const places = Array.from({ length: 25 }, (_, i) => Number(told[0]) + i);
    expect(told).toEqual([...places.slice(0, 15), "malformed", ...places.slice(15)]);
  });

  test("requests for a transaction's state are held while it is unknown, and all get its receipt", async () => {
    const tx = txOf("pay eve 5");
    const id = txIdOf(gateway.network.table.networkId, tx);
    const add = vi.spyOn(gateway.table.waiters, "add");
    const held = Array.from({ length: 20 }, () => gateway.emit(`/transactions/${id}?wait=final`));
    await expect.poll(() => add.mock.calls.length, PATIENT).toBe(held.length);
    const { namespace, salt, payload } = toJson(tx);
    await gateway.emit("/transactions", { namespace, salt, payload });
    const states = await Promise.all(held);
    const final = await gateway.emit(`/transactions/${id}?wait=final`);
    expect(final).toMatchObject({ type: "final", receipt: { txId: id } });
    for (const state of states) expect(state).toEqual(final);
  });

  test.each(["wait=1", "wait=final&waitMs=20001"])("the invalid query %s is refused with 400", async (query) => {
    expect((await gateway.ask(`${at}/transactions?${query}`, { text: "never" })).status).toBe(400);
    expect((await gateway.ask(`${at}/transactions/${"0".repeat(64)}?${query}`)).status).toBe(400);
  });
});

describe("while the table cannot finalize blocks", () => {
  beforeAll(() => {
    for (const { runner } of gateway.network.hosts.slice(1)) runner.stop();
  });

  test("a submission with wait=final returns 202 and `pending` at its timeout", async () => {
    const response = await gateway.ask(`${at}/transactions?wait=final&waitMs=1000`, { text: "pay bob 5" });
    expect([response.status, await response.json()]).toMatchObject([202, { duplicate: false, type: "pending" }]);
  });

  test("a request for a transaction's state with wait=final returns the state at its timeout", async () => {
    const id = "0".repeat(64);
    expect(await gateway.emit(`/transactions/${id}?wait=final&waitMs=50`)).toEqual({ id, type: "unknown" });
  });

  test("a batch is accepted until the mempool is full, and its remaining transactions get the retryable error `pool-full`", async () => {
    const transactions = numbered("fill", 200);
    const { results } = batchResponseSchema.parse(
      await gateway.emit("/transactions/batch?waitMs=1000", { transactions }),
    );
    const told = results.map((result) => ("code" in result ? `${result.code} ${result.retryable};` : "accepted;"));
    expect(told.join("")).toMatch(/^(accepted;)+(pool-full true;)+$/);
  });

  describe.each(WAYS)("through the %s", (way) => {
    const used = (): number => served.memory.submissions.used;
    const post = (client: string, body: string, length = body.length) =>
      sendRaw(
        served.ports[way],
        headOf(`POST ${at}/transactions/batch`, { "x-forwarded-for": client, "content-length": length }) + body,
      );
    const statusFor = async (client: string): Promise<number> => {
      const url = `http://127.0.0.1:${served.ports[way]}/api/v1${at}/transactions/batch?waitMs=1`;
      const body = JSON.stringify({ transactions: numbered("other", 1) });
      return (await fetch(url, { method: "POST", body, headers: { "x-forwarded-for": client } })).status;
    };

    test("a waiting submission holds memory for its transactions but not its request body, and frees it when the client disconnects", async () => {
      const body = JSON.stringify({ transactions: [{ text: "x".repeat(30_000) }] }).padEnd(400_000);
      const client = post("192.0.2.1", body);
      await expect.poll(() => used() > 30_000 && used() < 60_000, PATIENT).toBe(true);
      client.destroy();
      await expect.poll(used, PATIENT).toBe(0);
    });

    test("slow uploads exhaust only their own client's memory quota, and other clients are still served", async () => {
      const slow = [post("192.0.2.1", "{", 400_000), post("192.0.2.1", "{", 400_000)];
      await expect.poll(() => served.memory.submissions.isWanted("192.0.2.1"), PATIENT).toBe(true);
      expect(used()).toBeLessThan(500_000);
      expect([await statusFor("192.0.2.1"), await statusFor("192.0.2.2")]).toEqual([503, 200]);
      for (const client of slow) client.destroy();
      await expect.poll(used, PATIENT).toBe(0);
    });
  });
});
