/** P22: a new gateway at a table whose only validator has pruned, with a real server, validator and observer. */
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { startSite } from "@/extras/gateway/testing/testSite";
import { openHeadless } from "@/extras/headless/headless";
import { createClient } from "@/extras/sdk/client";

test("if the only validator has pruned old blocks, a new gateway starts at a later block and serves proofs from there on", async () => {
  const site = await startSite();
  onTestFinished(site.close);
  const roomCode = await site.room({ params: { dedupWindow: 1_024, maxBlockTxs: 200 } });
  const about = {
    roomCode,
    networkId: null,
    origin: site.origin,
    name: "ada",
    watch: false,
    keep: { entries: 0, ageMs: 0 },
  };
  const opened = await openHeadless({ ...about, folder: join(site.home, "ada") });
  if (!opened.ok) throw new Error(opened.error);
  const { session, api, close } = opened.value;
  onTestFinished(close);
  await session.start();
  await expect.poll(() => api.view().tip.height, { timeout: 30_000 }).toBeGreaterThan(0);
  await Promise.all(Array.from({ length: 2_000 }, (_, at) => api.submit(`old ${at}`)));
  const start = async () => (await session.node().ask({ type: "keptStart" })).start;
  await expect.poll(async () => api.view().final === 2_000 && (await start()) !== null, { timeout: 30_000 }).toBe(true);

  const gateway = await site.gateway();
  await expect.poll(async () => (await gateway.ask(`/ready?table=${roomCode}`)).http, { timeout: 60_000 }).toBe(200);
  const client = createClient({ url: new URL(gateway.url).origin, table: roomCode });
  const { first } = await client.getTable();
  expect(gateway.log).toContain(`${roomCode} pruned`);
  await expect(client.getBlock({ height: first - 1 })).rejects.toMatchObject({ code: "pruned", first });
  const { txIds } = await client.getBlock({ height: first });
  expect(await client.getReceipt({ id: String(txIds[0]) })).toMatchObject({ height: first, position: 0 });
  expect(await client.waitForReceipt(await client.submit("new"))).toMatchObject({ index: 2_000 });
});
