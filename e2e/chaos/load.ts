/** Transactions that a tab submits all the time, by its own timer, so that no test has to keep pace with it. */
import { expect } from "@playwright/test";
import { type Actor, JOIN_MS } from "@/e2e/helpers/actors";
import type { RoundtableApi } from "@/lib/validator/session/api";

/** Submits ten transactions in one burst a second, which all tabs send together. That needs few blocks, and so little CPU. */
export const beginBursts = ({ page, name }: Actor): Promise<void> =>
  page.evaluate(
    ([who, periodMs, burst]) => {
      const sent: Promise<{ readonly id: string }>[] = [];
      const life = crypto.randomUUID();
      const schedule = () => setTimeout(submit, periodMs - (Date.now() % periodMs));
      let timer = schedule();
      function submit(): void {
        for (let i = 0; i < burst; i++)
          sent.push((window.roundtable as RoundtableApi).submit(`${who} ${life} ${sent.length}`));
        timer = schedule();
      }
      window.endLoad = async () => {
        clearTimeout(timer);
        return (await Promise.all(sent)).map(({ id }) => id);
      };
    },
    [name, 1_000, 10] as const,
  );

/** Resolves to the ids of all that this tab has submitted. */
export const endLoad = ({ page }: Actor): Promise<readonly string[]> => page.evaluate(() => window.endLoad());

/** Resolves to the height by which all of them are final. Those submitted last need not be the last. */
export async function expectAllFinal({ page }: Actor, ids: readonly string[]): Promise<number> {
  const heights = () =>
    page.evaluate(async (all) => {
      const api = window.roundtable as NonNullable<typeof window.roundtable>;
      const known = await Promise.all(all.map((id) => api.transaction(id)));
      return known.flatMap((status) => (status.type === "final" ? [status.height] : []));
    }, ids);
  await expect.poll(async () => (await heights()).length, { timeout: JOIN_MS }).toBe(ids.length);
  return Math.max(...(await heights()));
}

declare global {
  interface Window {
    endLoad: () => Promise<readonly string[]>;
  }
}
