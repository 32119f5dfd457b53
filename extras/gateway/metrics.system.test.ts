/** What an operator's alarms rest on: the figures move with the table. */
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { startTestGateway, type TestGateway } from "./testing/testGateway";

let gateway: TestGateway;
beforeAll(async () => {
  // Only a bounded log has the metric `log_used_ratio`.
  gateway = await startTestGateway({}, { maxLogSize: 2 ** 24 });
});
afterAll(() => gateway.close());

/** The value of a line, by its name and labels. */
async function read(line: string): Promise<number | undefined> {
  const text = await (await gateway.ask("/metrics")).text();
  const found = text.split("\n").find((each) => each.startsWith(`${line} `));
  return found === undefined ? undefined : Number(found.split(" ").at(-1));
}

test("metrics report block height, submissions and finality latency per table, and HTTP requests per route", async () => {
  const { room } = gateway.table;
  const of = `{table="${room}"}`;
  const { id } = await gateway.emit<{ id: string }>("/transactions", { text: "pay ada 5" });
  await gateway.ask(`/tables/${room}/transactions`, { text: "" });
  await gateway.ask(`/tables/${room}/nowhere/${"x".repeat(40)}`);
  await gateway.archived(id);
  expect(await read(`roundtable_log_used_ratio${of}`)).toBe(1 / 2 ** 24);
  const height = await read(`roundtable_head_height${of}`);
  expect(height).toBeGreaterThan(0);
  expect(await read(`roundtable_transactions_final_total${of}`)).toBe(1);
  expect(await read(`roundtable_finality_duration_seconds_count${of}`)).toBe(1);
  expect(await read(`roundtable_mempool_bytes${of}`)).toBe(0);
  expect(await read(`roundtable_peers{table="${room}",role="seat"}`)).toBeGreaterThanOrEqual(0);
  expect(await read(`roundtable_transactions_submitted_total{table="${room}",result="accepted"}`)).toBe(1);
  expect(await read(`roundtable_transactions_submitted_total{table="${room}",result="malformed"}`)).toBe(1);
  const sinceMs = Date.now() - 1_000 * ((await read(`roundtable_last_block_timestamp_seconds${of}`)) ?? 0);
  expect(sinceMs).toBeLessThan(60_000);
  const route = "/api/v1/tables/:table/transactions";
  expect(await read(`roundtable_http_requests_total{route="${route}",method="POST",status="202"}`)).toBe(1);
  expect(await read('roundtable_http_requests_total{route="none",method="GET",status="404"}')).toBe(1);
  expect(await (await gateway.ask("/metrics")).text()).not.toContain("xxx");
});

test("the gateway's metrics report a validator's proposal delay", async () => {
  const of = `{table="${gateway.table.room}",seat="0"}`;
  // A block that the observer syncs gives no sample.
  await vi.waitFor(async () => {
    const { id } = await gateway.emit<{ id: string }>("/transactions", { text: `pay ${randomUUID()}` });
    await gateway.archived(id);
    expect(await read(`roundtable_proposal_delay_samples${of}`)).toBeGreaterThan(0);
  }, 40_000);
  expect(await read(`roundtable_proposal_delay_seconds${of}`)).toBeGreaterThanOrEqual(0);
  expect(await read(`roundtable_proposer_late${of}`)).toBe(0);
});

test.each(["alerts.yml", "grafana.json"])(
  "docs/monitoring/%s uses only metrics that the gateway exports",
  async (file) => {
    const asked = readFileSync(new URL(`../../docs/monitoring/${file}`, import.meta.url), "utf8").matchAll(
      /\broundtable_\w+/g,
    );
    const text = await (await gateway.ask("/metrics")).text();
    // The gauges of signed states have no samples here, because this table has no Ethereum chain.
    const given = new Set(Array.from(text.matchAll(/^\w+|(?<=^# TYPE )\w+_state_\w+/gm), ([name]) => name));
    const names = new Set(Array.from(asked, ([name]) => name));
    expect(names.size).toBeGreaterThan(0);
    expect([...names].filter((name) => !given.has(name))).toEqual([]);
  },
);
