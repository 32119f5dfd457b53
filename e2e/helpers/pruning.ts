/** Steps for tests of a table with a small deduplication window. */

import { expect } from "@playwright/test";
import type { RoundtableApi } from "@/lib/validator/session/api";
import { type Actor, choose, expectFinal, expectRole } from "./actors";

export const WINDOW = 1_024;
/** Pruning drops whole blocks, so one block must hold only a part of the window. */
const BATCH = WINDOW / 2;

/** Makes every payload unique, because equal payloads are one transaction. */
let batches = 0;

/** Orders at least `windows` windows of new transactions. */
export async function fillWindows(actor: Actor, windows: number): Promise<void> {
  for (let sent = 0; sent < windows * WINDOW; sent += BATCH) {
    const payloads = Array.from({ length: BATCH }, (_, i) => `filler ${batches}.${i}`);
    await actor.page.evaluate(async (all) => {
      await Promise.all(all.map((payload) => (window.roundtable as RoundtableApi).submit(payload)));
    }, payloads);
    await expectFinal(actor, (await actor.submit(`end of batch ${batches++}`)).id);
  }
}

/** Chooses the setting in the Display dialog, and reloads the validator so that the setting applies. */
export async function keepRecentOnly(actor: Actor): Promise<void> {
  await choose(actor.page, "Display");
  await actor.page.getByText("Recent only", { exact: true }).click();
  await expect(actor.page.getByRole("radio", { name: "Recent only" })).toBeChecked();
  await actor.reload();
  await expectRole(actor, "validating");
}

/** The `code` and `first` of the error that `block(1)` throws. Null if the call does not throw. */
export const firstBlockError = ({ page }: Actor): Promise<{ code: string; first: number } | null> =>
  page.evaluate(() =>
    (window.roundtable as RoundtableApi).block(1).then(
      () => null,
      ({ code, first }) => ({ code, first }),
    ),
  );
