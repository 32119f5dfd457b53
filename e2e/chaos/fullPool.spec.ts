/** More than a validator can keep waiting: what it accepted becomes final, and the rest is refused. */
import { expect } from "@playwright/test";
import { type Actor, expectFinal, test } from "@/e2e/helpers/actors";
import type { RoundtableApi } from "@/lib/validator/session/api";

test("a full mempool rejects new transactions, and all accepted ones are finalized", async ({ network }) => {
  const [ada, ben] = (await network.open(2)) as [Actor, Actor];
  await ben.pause();
  const { accepted, refused } = await ada.page.evaluate(fillPool);
  expect(refused).toBe("pool-full");
  // 16 MiB of transactions of 64 KiB less a byte, at most.
  expect(accepted.length).toBeGreaterThan(200);
  expect(accepted.length).toBeLessThanOrEqual(256);
  expect(await ada.page.evaluate(fillPool)).toEqual({ accepted: [], refused: "pool-full" });
  await ben.resume();
  for (const actor of [ada, ben]) for (const id of accepted) await expectFinal(actor, id);
});

/** Runs in the page: submits as much as it may until one is refused. */
async function fillPool(): Promise<{ accepted: string[]; refused: string }> {
  const api = window.roundtable as RoundtableApi;
  const accepted: string[] = [];
  for (;;) {
    const payload = crypto.getRandomValues(new Uint8Array(65_522));
    try {
      accepted.push((await api.submit(payload)).id);
    } catch (error) {
      return { accepted, refused: (error as { code: string }).code };
    }
  }
}
