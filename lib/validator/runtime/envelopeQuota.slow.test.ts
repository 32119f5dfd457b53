import { expect, onTestFinished, test } from "vitest";
import { present } from "@/lib/base/assert";
import { ENVELOPE_TAG } from "@/lib/protocol/chain/envelopeTags";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { type Transaction, txIdOf } from "@/lib/protocol/chain/transaction";
import { txOf } from "@/lib/validator/machine/testing/testChain";
import { createTestNetwork, finalHeight } from "./testing/testNetwork";

const SEALED_MAX = 8;
const [ADA, MALLORY] = [100, 101];

/** A table whose first validator is cut off, so that its submissions stay pending until `heal`. */
async function start(sealedMax = SEALED_MAX) {
  const network = await createTestNetwork(4, unboundedParams({ ...PRESETS.fast, idleMs: 50, sealedMax }));
  onTestFinished(() => network.stop());
  await network.until(() => network.hosts.every((each) => finalHeight(each) > 0));
  const origin = present(network.hosts[0], "a host");
  for (const other of [1, 2, 3]) network.cut(0, other);
  const isFinal = (tx: Transaction): boolean => origin.tables.ids.includes(txIdOf(network.table.networkId, tx));
  return {
    runner: origin.runner,
    outcomes: async (txs: readonly Transaction[], client = ADA) =>
      (await origin.runner.submitAll(txs, { client })).map((answer) =>
        answer.ok ? "accepted" : answer.rejection.code,
      ),
    healUntilFinal(tx: Transaction): Promise<void> {
      for (const other of [1, 2, 3]) network.link(0, other);
      return network.until(() => isFinal(tx));
    },
  };
}

const flood = (namespace: number, count: number, from = 0): Transaction[] =>
  Array.from({ length: count }, (_, i) => ({
    ...txOf(""),
    namespace,
    payload: Uint8Array.of(...ENVELOPE_TAG, from + i),
  }));

const accepted = (outcomes: readonly string[]): number => outcomes.filter((each) => each === "accepted").length;

test("P38: one namespace may queue one block's worth of sealed transactions, which leaves room for other transactions", async () => {
  const { outcomes, healUntilFinal } = await start();
  expect(await outcomes(flood(1, 10))).toEqual([...Array(SEALED_MAX).fill("accepted"), "pool-full", "pool-full"]);
  expect(await outcomes(flood(2, 1))).toEqual(["accepted"]);
  const unsealed = { ...txOf("unsealed"), namespace: 1 };
  expect(await outcomes([unsealed])).toEqual(["accepted"]);
  await healUntilFinal(unsealed);
  expect(accepted(await outcomes(flood(1, SEALED_MAX, 100)))).toBe(SEALED_MAX);
});

test("P38: a client that floods many namespaces leaves room for other clients", async () => {
  const { outcomes, healUntilFinal } = await start();
  const counts = [];
  for (const namespace of [1, 2, 3, 4]) counts.push(accepted(await outcomes(flood(namespace, 20), MALLORY)));
  expect(counts).toEqual([8, 4, 0, 0]);
  const honest = flood(5, 2);
  expect(await outcomes(honest, ADA)).toEqual(["accepted", "accepted"]);
  await healUntilFinal(present(honest.at(-1), "an envelope"));
  expect(accepted(await outcomes(flood(3, 20), MALLORY))).toBe(SEALED_MAX);
});

test("P38: a client's concurrent sealed transactions count against its quota even before they are stored", async () => {
  const { outcomes } = await start();
  const requests = Array.from({ length: 20 }, (_, namespace) => outcomes(flood(namespace, 1), MALLORY));
  expect(accepted((await Promise.all(requests)).flat())).toBe(1.5 * SEALED_MAX);
});

test("P38: all clients and namespaces together may queue at most two blocks' worth of sealed transactions", async () => {
  const { outcomes } = await start();
  const counts = await Promise.all(
    [1, 2, 3, 4, 5, 6].map(async (each) => accepted(await outcomes(flood(each, 20), each))),
  );
  expect(counts).toEqual([8, 4, 2, 1, 1, 0]);
});

test("P38: sealed transactions count against the quota before they are stored, and only once if they are resubmitted", async () => {
  const { runner, outcomes } = await start();
  const concurrent = await Promise.all(flood(1, 20).map((tx) => outcomes([tx])));
  expect(accepted(concurrent.flat())).toBe(SEALED_MAX);
  expect(await runner.submitAll(flood(1, 1), { client: ADA })).toMatchObject([{ ok: true, duplicate: true }]);
  await outcomes(flood(2, 2));
  expect(accepted(await outcomes(flood(2, 20)))).toBe(SEALED_MAX / 2);
});

test("P19: transactions submitted in a validator's own tab are exempt from the quota on sealed transactions", async () => {
  const { runner, healUntilFinal } = await start(1);
  const own = flood(1, 3);
  expect(await Promise.all(own.map((tx) => runner.submit(tx)))).toMatchObject(own.map(() => ({ ok: true })));
  await healUntilFinal(present(own.at(-1), "an envelope"));
});

test("P38: sealed transactions that were refused because the disk was full do not use up the quota", async () => {
  const { runner, outcomes } = await start();
  runner.storageFull(true);
  expect(await outcomes(flood(1, SEALED_MAX))).toEqual(Array(SEALED_MAX).fill("storage-full"));
  runner.storageFull(false);
  expect(accepted(await outcomes(flood(1, SEALED_MAX, 100)))).toBe(SEALED_MAX);
});

test("P19: if the quota refuses a sealed transaction, all later transactions of the same request are refused too", async () => {
  const { outcomes } = await start();
  const request = [...flood(1, SEALED_MAX + 1), txOf("unsealed"), ...flood(2, 1)];
  expect((await outcomes(request)).slice(SEALED_MAX)).toEqual(["pool-full", "pool-full", "pool-full"]);
});

test("P37: on a table without sealing, no quota applies to payloads that look like sealed transactions", async () => {
  const { outcomes } = await start(0);
  expect(accepted(await outcomes(flood(1, 100)))).toBe(100);
});

test("P38: an oversize sealed transaction is refused as `oversize`, and the rest of its request is accepted", async () => {
  const { outcomes } = await start();
  const oversize = { ...txOf(""), payload: new Uint8Array(2 ** 20) };
  oversize.payload.set(ENVELOPE_TAG);
  expect(await outcomes([oversize, ...flood(1, 1)])).toEqual(["oversize", "accepted"]);
});
