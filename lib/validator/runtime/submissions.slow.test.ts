import { afterEach, expect, test } from "vitest";
import { sleep } from "@/lib/base/sleep";
import { PRESETS } from "@/lib/protocol/chain/params";
import { LANE_LIMITS, ownSize, poolSize } from "@/lib/protocol/mempool/pool";
import { txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNetwork, type TestHost, type TestNetwork } from "./testing/testNetwork";

let network: TestNetwork | null = null;
afterEach(() => {
  network?.stop();
  network = null;
});

/** A table of one whose blocks take five transactions. */
async function openSmall(): Promise<{ readonly one: TestNetwork; readonly ada: TestHost }> {
  network = await createTestNetwork(1, { maxBlockTxs: 5, roundMs: 1_000 });
  return { one: network, ada: network.hosts[0] as TestHost };
}

const submitMany = ({ runner }: TestHost, count: number) =>
  Array.from({ length: count }, (_, i) => runner.submit(txOf(`${i}`)));

test("P19: submissions beyond a few blocks' worth wait before they enter the mempool, and become final in their order", async () => {
  const { one, ada } = await openSmall();
  let most = 0;
  const responses = submitMany(ada, 100);
  await one.until(() => {
    most = Math.max(most, ownSize(ada.runner.node.pool));
    return ada.tables.ids.length === 100;
  });
  expect(most).toBe(30);
  expect((await Promise.all(responses)).map((response) => response.ok && response.id)).toEqual(ada.tables.ids);
});

test("P19: when all four validators are flooded with submissions, backpressure keeps each mempool small", {
  tags: "long",
}, async () => {
  network = await createTestNetwork(4, { maxBlockTxs: 5, roundMs: 1_000 });
  const { hosts } = network;
  for (const { runner } of hosts)
    for (let i = 0; i < 100; i++) void runner.submit(txOf(`${i} of ${runner.node.core.seat}`));
  let most = 0;
  await network.until(() => {
    // Until they hear of each other, each takes in as much as if it were alone.
    for (const { runner, tables } of hosts)
      if (tables.ids.length >= 200) most = Math.max(most, poolSize(runner.node.pool));
    return hosts.every(({ tables }) => tables.ids.length === 400);
  });
  expect(most).toBeGreaterThanOrEqual(20);
  expect(most).toBeLessThanOrEqual(60);
});

test("P19: a table with slow rounds accepts 10,000 transactions without waiting for all of them to be final", async () => {
  const slow = await createTestNetwork(1, PRESETS.lecture);
  network = slow;
  const ada = slow.hosts[0] as TestHost;
  for (const response of submitMany(ada, 10_000)) expect(await response).toMatchObject({ ok: true });
  expect(ada.tables.ids.length).toBeLessThan(10_000);
});

test("P14: waiting submissions do not enter the mempool of a paused validator, and become final after it resumes", async () => {
  const { one, ada } = await openSmall();
  const responses = submitMany(ada, 60);
  await one.until(() => ada.tables.ids.length > 0);
  ada.runner.pause();
  const before = ada.runner.node.pool.laneOf.size;
  await sleep(60);
  expect(ada.runner.node.pool.laneOf.size).toBe(before);
  ada.runner.resume();
  await one.until(() => ada.tables.ids.length === 60);
  expect((await Promise.all(responses)).every(({ ok }) => ok)).toBe(true);
});

test("P23: submissions beyond the queue's byte limit are refused, and stopping the validator answers all that are waiting", async () => {
  const { ada } = await openSmall();
  const waiting = submitMany(ada, 40);
  const large = Math.floor((2 * LANE_LIMITS.own.bytes) / 60_000);
  const responses = Array.from({ length: large + 2 }, (_, i) => ada.runner.submit(txOf(`large ${i}`, 60_000)));
  expect(await responses.at(-1)).toMatchObject({ ok: false, rejection: { code: "pool-full" } });
  ada.runner.stop();
  expect(await responses[0]).toMatchObject({ ok: false, rejection: { code: "not-started" } });
  expect(await Promise.all(waiting)).toHaveLength(40);
});

test("P19: if a validator stops during a batch submission, the transactions that it has accepted are still reported as accepted", async () => {
  const { one, ada } = await openSmall();
  const asked = ada.runner.submitAll(Array.from({ length: 1_000 }, (_, i) => txOf(`${i}`)));
  await one.until(() => ada.tables.ids.length > 0);
  ada.runner.stop();
  const told = (await asked).map((response) => (response.ok ? response.id : response.rejection.code));
  expect([told.length, told.slice(0, 5), told.at(-1)]).toEqual([1_000, ada.tables.ids.slice(0, 5), "not-started"]);
});

test("P19: a submission that does not fit into the mempool waits, and no smaller submission overtakes it", async () => {
  const maxTxBytes = 256 * 1024;
  network = await createTestNetwork(2, { maxTxBytes, maxBlockBytes: 16 * maxTxBytes });
  const { runner, tables } = network.hosts[0] as TestHost;
  network.cut(0, 1);
  const large = (i: number) => runner.submit(txOf(`${i}`, maxTxBytes - 100));
  const first = await Promise.all(Array.from({ length: LANE_LIMITS.own.bytes / maxTxBytes }, (_, i) => large(i)));
  const later = [large(99), runner.submit(txOf("small"))];
  network.link(0, 1);
  const responses = [...first, ...(await Promise.all(later))];
  expect(responses.filter(({ ok }) => !ok)).toEqual([]);
  await network.until(() => tables.ids.length === responses.length);
  expect(tables.ids).toEqual(responses.map(({ id }) => id));
});

test("P19: if the mempool stays full, all waiting submissions are refused, and new ones are accepted once it has drained", {
  tags: "long",
}, async () => {
  const maxTxBytes = 256 * 1024;
  network = await createTestNetwork(2, { maxTxBytes, maxBlockBytes: 16 * maxTxBytes });
  const { runner, tables } = network.hosts[0] as TestHost;
  network.cut(0, 1);
  const large = (i: number) => runner.submit(txOf(`${i}`, maxTxBytes - 100));
  const first = await Promise.all(Array.from({ length: LANE_LIMITS.own.bytes / maxTxBytes }, (_, i) => large(i)));
  const refused = { ok: false, rejection: { code: "pool-full" } };
  expect(await Promise.all([large(99), runner.submit(txOf("small"))])).toMatchObject([refused, refused]);
  network.link(0, 1);
  await network.until(() => tables.ids.length === first.length);
  expect(await large(99)).toMatchObject({ ok: true, duplicate: false });
});
