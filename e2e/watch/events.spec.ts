/** Traces of the past: events that the list does not hold any more, and rounds of long ago. */
import { readFile, writeFile } from "node:fs/promises";
import { resolve } from "node:path";
import { expect, type Locator } from "@playwright/test";
import { test } from "@/e2e/helpers/actors";
import { expectAccessible } from "@/e2e/helpers/axe";
import type { TraceEvent } from "@/lib/trace/trace";
import { baseLine, endLine, eventLine, headLine, readTraceFile } from "@/lib/trace/traceFile";
import { LOG_EVENTS_MAX } from "@/lib/trace/traceLog";

/** Deciding some thousand steps again on a machine that does other things as well. */
const PROOF_MS = 30_000;

/** The recorded table of looks.spec.ts, and after it as much waiting as the list of events can hold. */
async function longTrace(): Promise<{ readonly text: string; readonly story: readonly TraceEvent[] }> {
  const read = await readTraceFile(await readFile(resolve(import.meta.dirname, "looks", "table.ndjson"), "utf8"));
  if (!read.ok || read.value.of.type !== "tab") throw new Error("the recorded table does not open");
  const [seen] = read.value.perspectives;
  const story = seen?.events ?? [];
  const last = story.at(-1);
  if (seen === undefined || last === undefined) throw new Error("the recorded table is empty");
  const waiting = Array.from({ length: LOG_EVENTS_MAX }, (_, i): TraceEvent => {
    const after = i + 1;
    return { type: "pool", waiting: after, own: 0, seq: last.seq + after, at: last.at + after, causeSeq: null };
  });
  const events = [...story, ...waiting];
  const lines = [headLine(read.value.of), baseLine(seen.base), ...events.map(eventLine), endLine(events.length, 0)];
  return { text: lines.map((line) => `${line}\n`).join(""), story };
}

test("the Events view searches older events on request, with the current query", async ({ page }, info) => {
  const { text, story } = await longTrace();
  const path = info.outputPath("long.ndjson");
  await writeFile(path, text);
  await page.goto("/replay?v=events");
  await page.getByLabel("Trace file").setInputFiles(path);
  const list = page.getByRole("group", { name: "Events" });
  const older = page.getByRole("button", { name: `Search ${story.length} older` });
  await expect(page.getByText(`${LOG_EVENTS_MAX} events`, { exact: true })).toBeVisible({ timeout: PROOF_MS });
  await expect(older).toBeVisible();

  // The list holds no round: those that were are found before it, and the button has nothing left to look through.
  const rounds = story.filter(({ type }) => type === "entered").length;
  expect(rounds).toBeGreaterThan(1);
  await page.getByLabel("Query").fill("type:entered");
  await expect(page.getByText(`0 of ${LOG_EVENTS_MAX} events`)).toBeVisible();
  await expect(list.getByRole("button")).toHaveCount(0);
  await older.click();
  await expect(page.getByText(`${rounds} of ${LOG_EVENTS_MAX + story.length} events`)).toBeVisible();
  await expect(older).toHaveCount(0);
  await expect(list.getByRole("button").first()).toContainText(/round 0/i);
  await expectAccessible(page, "older events");

  // Another query has looked at nothing yet; nothing asked for is everything.
  await page.getByLabel("Query").fill("");
  await expect(page.getByText(`${LOG_EVENTS_MAX} events`, { exact: true })).toBeVisible();
  await older.click();
  await expect(page.getByText(`${LOG_EVENTS_MAX + story.length} events`, { exact: true })).toBeVisible();
  await expect(older).toHaveCount(0);
});

test("for a long exported event history, the timeline shows the rounds at any point, and has buttons for older and newer rounds", async ({
  page,
}, info) => {
  const { text } = await longTrace();
  const path = info.outputPath("long.ndjson");
  await writeFile(path, text);
  await page.goto("/replay?v=timeline");
  await page.getByLabel("Trace file").setInputFiles(path);
  const rounds = page.getByRole("main").getByRole("button", { name: /^#\d+ round \d+ / });
  const none = page.getByText("No round began in these events.");
  const [older, newer] = ["Older rounds", "Newer rounds"].map((name) => page.getByRole("button", { name })) as [
    Locator,
    Locator,
  ];
  // A file is opened at its first round, which the list of newest events does not hold.
  await expect(rounds.first()).toBeVisible({ timeout: PROOF_MS });
  await expect(rounds.first()).toHaveAccessibleName(/^#1 round 0 ✓ /);
  await newer.click();
  await expect(none).toBeVisible();
  await expect(newer).toHaveCount(0);
  await older.click();
  await expect(rounds.first()).toBeVisible();
  await expect(older).toHaveCount(0);

  await page.getByRole("slider", { name: "Moment" }).focus();
  await page.keyboard.press("End");
  await page.getByRole("button", { name: "Follow", exact: true }).click();
  await expect(none).toBeVisible();
  await page.keyboard.press("[");
  await expect(rounds.first()).toBeVisible();
  await expectAccessible(page, "timeline of the past");
});

test("the replay page reads a file that the user selected before the page's scripts had loaded", async ({ page }) => {
  let choose = () => {};
  const chosen = new Promise<void>((resolve) => {
    choose = resolve;
  });
  await page.route("**/_next/static/**/*.js", async (route) => {
    await chosen;
    await route.continue();
  });
  await page.goto("/replay", { waitUntil: "commit" });
  const file = { name: "early.ndjson", mimeType: "application/x-ndjson", buffer: Buffer.from("nonsense") };
  await page.getByLabel("Trace file").setInputFiles(file);
  choose();
  await expect(page.getByText("early.ndjson, line 1")).toBeVisible();
});
