/**
 * A page that came over plain http from an address that is not the machine's own, as another device gets it: the browser
 * offers no WebCrypto and no Web Locks there. Noble and the vote slots alone serve then, at one table with tabs that have
 * it all.
 */
import { expect } from "@playwright/test";
import {
  type Actor,
  createNetwork,
  expectBlocks,
  expectFinal,
  expectRole,
  expectSameOrder,
  openBlock,
} from "@/e2e/helpers/actors";
import { test } from "@/e2e/helpers/ownBrowsers";
import { plainOf, SWITCHES } from "@/e2e/helpers/plainHttp";
import { expectOneVotePerSlot } from "@/e2e/helpers/votes";

/** Chromium says for each page that it isolates none that came over plain http. */
const IGNORED = /Cross-Origin-Opener-Policy header has been ignored/;
/** A proof is checked by noble alone, beside four validators. */
const CHECK_MS = 20_000;

test("a tab loaded over plain http validates normally, and shows a notice about plain http", async ({
  startBrowser,
  baseURL,
}) => {
  const { context } = await startBrowser(undefined, SWITCHES);
  const safe = createNetwork(context, baseURL ?? "");
  const plain = createNetwork(context, plainOf(baseURL));
  const code = await safe.room({ seats: 4, preset: "live" });
  const [ada, ben] = [await plain.tab(code, "?new"), await plain.tab(code, "?new")] as const;
  const cai = await safe.tab(code, "?new");
  // This server listens to its own machine alone: only who asks for it as such is told that others cannot.
  const onlyHere = "The link works only on this device";
  await expect(cai.page.getByText(onlyHere)).toBeVisible();
  // There is no clipboard to write to: the link is copied all the same.
  await ada.page.bringToFront();
  await ada.page.getByRole("button", { name: "Copy link", exact: true }).click();
  await expect(ada.page.getByRole("button", { name: "Copied" })).toBeAttached();
  await expect(ada.page.getByText(onlyHere)).toHaveCount(0);
  const dee = await safe.tab(code, "?new");
  const all = [ada, ben, cai, dee];
  for (const actor of all) await expectRole(actor, "validating");
  expect(await offered(ada)).toEqual({ isSecure: false, hasCrypto: false, hasLocks: false });
  expect(await offered(cai)).toEqual({ isSecure: true, hasCrypto: true, hasLocks: true });

  const sent = [await ada.submit("from plain http"), await cai.submit("from this machine")];
  const ids = sent.map(({ id }) => id);
  await expectSameOrder(all, ids);

  const { page } = ada;
  await page.bringToFront();
  const notice = page.getByRole("region", { name: "Notices" }).getByText("This page was loaded over plain http");
  await expect(notice).toBeVisible();
  await page.getByRole("button", { name: "Dismiss" }).click();
  await expect(notice).toBeHidden();
  await expect(cai.page.getByText("This page was loaded over plain http")).toHaveCount(0);

  const height = await expectFinal(ada, ids[0] ?? "");
  await openBlock(page, height);
  await page.getByRole("button", { name: "Verify in this tab" }).click();
  await expect(page.getByText(/Verified in this tab in \d+ ms/)).toBeVisible({ timeout: CHECK_MS });

  const { seat } = await ben.status();
  await ben.page.bringToFront();
  await ben.reload();
  await expectRole(ben, "validating");
  expect((await ben.status()).seat).toBe(seat);
  await expectBlocks(ben, 2);
  await expectOneVotePerSlot(all);
  const mishaps = [...safe.mishaps, ...plain.mishaps].filter((it) => !IGNORED.test(it));
  expect(mishaps, "errors in the tabs' consoles").toEqual([]);
});

const offered = ({ page }: Actor) =>
  page.evaluate(() => ({
    isSecure: isSecureContext,
    hasCrypto: crypto.subtle !== undefined,
    hasLocks: navigator.locks !== undefined,
  }));
