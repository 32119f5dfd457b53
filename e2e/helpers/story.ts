/** The public fixture at the server of this test run. An error in a tab's console fails the test. */
import type { BrowserContext } from "@playwright/test";
import { test as base, expect } from "@/lib/playwright/index";
import { noteMishaps } from "./mishaps";

export const SERVER = `http://localhost:${process.env.ROUNDTABLE_E2E_PORT}`;

export const test = base.extend({ roundtableServer: SERVER }).extend({
  async roundtableContext(
    { roundtableContext: context }: { roundtableContext: BrowserContext },
    use: (context: BrowserContext) => Promise<void>,
  ) {
    const mishaps: string[] = [];
    context.on("page", (page) => noteMishaps(page, (text) => mishaps.push(text)));
    await use(context);
    expect(mishaps, "errors in the tabs' consoles").toEqual([]);
  },
});
