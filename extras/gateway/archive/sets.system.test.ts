/** P30: what the gateway says of a table whose validators have changed, checked as a light client does. */
import { expect, onTestFinished, test } from "vitest";
import { receiptOf } from "@/extras/gateway/receipt";
import { startOf } from "@/extras/gateway/testing/lateGateway";
import { PATIENT } from "@/extras/postgres/testing/postgres";
import { testFolder } from "@/lib/base/files/testing/folders";
import { CHANGES_NAMESPACE } from "@/lib/protocol/chain/seatChange";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { receiptFromJson, verifyReceipt } from "@/lib/protocol/lightClient/receipt";
import { growingChain, lateChain } from "@/lib/protocol/lightClient/testing/growingChain";
import { txOf } from "@/lib/protocol/lightClient/testing/realChain";
import { openArchive } from "./archive";
import { openSqlite } from "./database";
import { configAt } from "./sets";
import { openTable } from "./tableArchive";

test("an archive keeps every validator set change across a restart, and receipts from before and after each change verify", async () => {
  const chain = await growingChain();
  await chain.add([txOf("before")]);
  for (const seat of [0, 1, 3]) await chain.replace(seat);
  const last = await chain.add([txOf("after")]);

  const folder = testFolder();
  const first = await openArchive(folder, undefined);
  const written = await first.open(chain.signedGenesis);
  for (const block of chain.blocks) await written.append(block);
  expect(written.sets.steps.map(({ header }) => header.height)).toEqual([2, 3, 4]);
  await first.close();

  const second = await openArchive(folder, undefined);
  const archive = await second.open(chain.signedGenesis);
  expect(archive.sets).toEqual(written.sets);
  expect(archive.sets.config.setHash).toBe(last.header.seatsAfter);

  for (const id of chain.blocks.flatMap(({ txIds }) => txIds)) {
    const receipt = await receiptOf(archive, id);
    const read = receiptFromJson(receipt.ok ? receipt.value : receipt.error);
    if (!read.ok) throw new Error(read.error);
    const clock = (): number => 0;
    const holds = await verifyReceipt(read.value, createVerifier(), clock, () => undefined);
    expect(holds, `a receipt of block ${read.value.height}`).toBe(true);
  }
  await second.close();
});

test.each([1, 3, 4])(
  "P40: an archive that starts at block %i knows the table's parameters at every height, even after a restart",
  async (first) => {
    const chain = await lateChain(0, 0);
    await chain.add([txOf("before")]);
    await chain.amend({ maxTxBytes: 100_000 });
    await chain.replace(2);
    await chain.amend({ sealedMax: 8 });
    await chain.add([txOf("after")]);

    const folder = testFolder();
    const archive = await openArchive(folder, process.env.ROUNDTABLE_POSTGRES);
    onTestFinished(() => archive.close());
    const written = await archive.open(chain.signedGenesis);
    if (first > 1) await written.startAt(startOf(chain, first));
    for (const block of chain.blocks.slice(written.tip.height)) await written.append(block);

    for (const { config, sets } of [written, await archive.open(chain.signedGenesis)]) {
      expect(sets.steps).toEqual(chain.steps);
      expect(config).toEqual(chain.current());
      expect(configAt(sets, 2)).toEqual(chain.table);
      const params = [3, 4, 5].map((height) => configAt(sets, height).params);
      expect(params.map(({ maxTxBytes, sealedMax }) => [maxTxBytes, sealedMax])).toEqual([
        [100_000, undefined],
        [100_000, undefined],
        [100_000, 8],
      ]);
    }
  },
);

test("at startup the archive reads only the blocks that changed the validator set, even if other blocks contain fake change transactions", async () => {
  const chain = await growingChain();
  const changes = [1, 2, 40, 64];
  for (let height = 1; height <= 64; height++)
    await (changes.includes(height) ? chain.replace(height % 4) : chain.add([txOf(`${height}`, CHANGES_NAMESPACE)]));

  const storage = await openSqlite(":memory:", { log: () => undefined, timing: PATIENT });
  onTestFinished(storage.close);
  const written = await openTable(storage, chain.signedGenesis);
  for (const block of chain.blocks) await written.append(block);

  let bodies = 0;
  const database = storage.database.withPlugin({
    transformQuery: ({ node }) => node,
    async transformResult({ result }) {
      bodies += result.rows.filter((row) => "tx" in row).length;
      return result;
    },
  });
  const { sets } = await openTable({ ...storage, database }, chain.signedGenesis);
  expect(sets.steps).toEqual(chain.steps);
  expect(bodies).toBe(changes.length);
});
