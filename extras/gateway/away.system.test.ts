/** P19: a gateway with accepted transactions stays away for longer than the window. All parts are real. */
import { join } from "node:path";
import { type TestContext, test } from "vitest";
import { openHeadless } from "@/extras/headless/headless";
import { startSite } from "./testing/testSite";

const WAIT = { timeout: 45_000 };
const OTHERS = 2_000;

/** The gateway accepts `both` and `own` while no validator runs. In its absence `both` becomes final, and leaves the window. */
async function returnAfterWindow({ expect, onTestFinished }: TestContext, keep?: number) {
  const site = await startSite();
  onTestFinished(site.close);
  const roomCode = await site.room({ params: { dedupWindow: 1_024, maxBlockTxs: 200 } });
  const path = `/tables/${roomCode}/transactions`;
  const first = await site.validator(roomCode, "ada");
  const before = await site.gateway();
  await expect.poll(async () => (await before.ask(`/ready?table=${roomCode}`)).http, WAIT).toBe(200);
  await expect.poll(async () => (await before.ask(`/tables/${roomCode}/blocks/1`)).http, WAIT).toBe(200);
  await first.close();
  const [both, own] = [await before.ask(path, { text: "both" }), await before.ask(path, { text: "own" })];
  expect([both.http, own.http]).toEqual([202, 202]);
  await before.close();

  const about = { roomCode, networkId: null, origin: site.origin, name: "node", watch: false };
  const opened = await openHeadless({
    ...about,
    folder: join(site.home, "ada"),
    ...(keep !== undefined && { keep: { entries: keep, ageMs: 0 } }),
  });
  if (!opened.ok) throw new Error(opened.error);
  const { session, api, close } = opened.value;
  onTestFinished(close);
  await session.start();
  await expect.poll(() => api.view().tip.height, WAIT).toBeGreaterThan(0);
  const payload = new TextEncoder().encode("both");
  const { txId } = await session.node().ask({ type: "submit", namespace: 0, salt: new Uint8Array(0), payload });
  expect(txId).toBe(both.id);
  await Promise.all(Array.from({ length: OTHERS }, (_, at) => api.submit(`other ${at}`)));
  await expect.poll(() => api.view().final, WAIT).toBe(OTHERS + 1);
  if (keep !== undefined) await expect.poll(() => api.view().firstKept, WAIT).toBeGreaterThan(1);

  const gateway = await site.gateway();
  const stateOf = (id: unknown) => gateway.ask(`${path}/${id}`);
  return { api, gateway, roomCode, stateOf, both, own, submit: (text: string) => gateway.ask(path, { text }) };
}

test.concurrent("after a gateway was offline for longer than the deduplication window, its pending transactions are final exactly once", async (context) => {
  const { expect } = context;
  const { api, stateOf, both, own, submit } = await returnAfterWindow(context);
  await expect.poll(() => stateOf(own.id), WAIT).toMatchObject({ type: "final", index: OTHERS + 1 });
  expect(await stateOf(both.id)).toMatchObject({ type: "final", index: 0 });
  expect(await submit("both")).toMatchObject({ duplicate: true });
  const last = await submit("last");
  await expect.poll(() => stateOf(last.id), WAIT).toMatchObject({ type: "final" });
  await expect.poll(() => api.view().final, WAIT).toBe(OTHERS + 3);
});

test.concurrent("if the blocks that an offline gateway missed are pruned, it reports its pending transactions as `expired` and refuses new ones", async (context) => {
  const { expect } = context;
  const { api, gateway, roomCode, stateOf, both, own, submit } = await returnAfterWindow(context, 0);
  await expect.poll(() => gateway.log, WAIT).toContain(`${roomCode} pruned`);
  for (const { id } of [both, own]) expect.soft(await stateOf(id)).toMatchObject({ type: "refused", code: "expired" });
  expect(await submit("new")).toMatchObject({ http: 503, code: "not-ready" });
  await expect.poll(() => api.view().final, WAIT).toBe(OTHERS + 1);
});
