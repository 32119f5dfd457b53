/** A table of two tabs, through the page, `window.roundtable` and the Playwright fixture's tabs. */
import { chromium } from "playwright";
import { present } from "@/lib/base/assert";
import { tabOf, untilTab } from "@/lib/playwright/tab";
import type { RoundtableApi } from "@/lib/validator/session/api";
import { findBrowser } from "@/tools/browser/browser";
import { seatTabs } from "@/tools/harness/tables";
import { textsOf } from "./calls";
import type { Input, Stopwatch } from "./stopwatch";

/** The page's global, for the functions that run there. */
declare const roundtable: RoundtableApi;

/** Each of the fixture's submissions is a call into the browser. */
const FIXTURE_SHARE = 1 / 20;

export async function timeTabs({ transactions }: Input, { once, often }: Stopwatch, origin: string): Promise<void> {
  const browser = await chromium.launch(await findBrowser());
  try {
    const context = await browser.newContext();
    const pages = await once("page: two new tabs, until they validate", () =>
      seatTabs(origin, { name: "bench", seats: 2, preset: "fast" }, () => context.newPage()),
    );
    const page = present(pages[0], "a tab");
    const tab = tabOf(page, "first");
    const untilFinal = (id: string) => untilTab(page, "done", async () => (await tab.transaction(id)).type === "final");

    const id = await once("window: submit, all at once, until final", async () => {
      const last = await page.evaluate(
        async (texts) =>
          (await Promise.all(JSON.parse(texts).map((text: string) => roundtable.submit(text)))).at(-1).id,
        JSON.stringify(textsOf("window", transactions)),
      );
      await untilFinal(last);
      return last;
    });
    const { height } = (await tab.transaction(id)) as { readonly height: number };
    const other = tabOf(present(pages[1], "a second tab"), "second");
    // Without a quorum, no new block adds its CPU time to that of a read.
    await other.pause();
    const calls = {
      status: "status()",
      view: "view()",
      transaction: `transaction("${id}")`,
      recentTransactions: "recentTransactions()",
      block: `block(${height})`,
      proof: `proof("${id}")`,
      trace: "trace()",
      exportTrace: "exportTrace()",
    };
    // The result stays in the page, so that its transfer to this process is not timed.
    for (const [name, call] of Object.entries(calls))
      await often(`window: ${name}`, () => page.evaluate(`(async () => void (await roundtable.${call}))()`));

    await often("fixture: view", () => tab.view());
    await often("fixture: recentTransactions", () => tab.recentTransactions());
    await often("fixture: round", () => tab.round(height));
    await often("fixture: order", () => tab.order(height));
    await often("fixture: trace", () => tab.trace("final"));
    await other.resume();
    await once("fixture: submit, a twentieth, until final", async () => {
      const texts = textsOf("fixture", Math.ceil(FIXTURE_SHARE * transactions));
      for (const last of (await Promise.all(texts.map((text) => tab.submit(text)))).slice(-1))
        await untilFinal(last.id);
    });
    await once("fixture: reload", () => tab.reload());

    const { pathname } = new URL(await tab.link());
    await once("page: a new observer, until it shows the transaction", async () => {
      const observer = await context.newPage();
      await observer.goto(`${origin}${pathname}/tx/${id}?watch`);
      await observer
        .getByText(`window ${transactions - 1} `)
        .first()
        .waitFor({ timeout: 120_000 });
    });
  } finally {
    await browser.close();
  }
}
