/** A moment of the past on screen: it is drawn as it was, and what can be done is done to what is now. */

import { describe, expect, test } from "vitest";
import { TransactionDetails } from "@/components/inspect/transactionDetails";
import { Compose } from "@/components/pool/compose";
import { LoadPanel } from "@/components/pool/loadPanel";
import { Composer } from "@/components/submit/composer";
import { Tracker } from "@/components/submit/tracker";
import { TooltipProvider } from "@/components/ui/tooltip";
import { STARTED_MS } from "@/lib/protocol/chain/testing/samples";
import { entered, txId, viewOf } from "@/lib/trace/testing/samples";
import type { TraceFact } from "@/lib/trace/trace";
import { FaultChips, HeldBar } from "./bars";
import { useCommands } from "./commands";
import { htmlOf, wordsOf } from "./testPage";
import { PauseButton } from "./topBar";

/** What the palette and the keys offer. */
const Titles = () => useCommands().map(({ title }) => title);

const running = viewOf([entered()]);
const paused = viewOf([entered(), { type: "mode", mode: { type: "paused" } }]);

describe("in a view of a past moment, a transaction that was pending then and is final now", () => {
  const id = txId(7);
  const pooled: TraceFact = { type: "tx", id, status: { type: "pooled", own: true } };
  const status = { type: "final", height: 1, index: 0 } as const;
  const view = viewOf([entered(), pooled]);
  const now = viewOf([entered(), pooled, { type: "tx", id, status }]);
  const doneAt = { stored: STARTED_MS, final: now.at + 900 };
  const submissions = [{ id, text: "seven", submittedAt: STARTED_MS, status, doneAt, sentTo: [] }];

  test("is not shown as final in the transaction tracker", () => {
    const isDone = (moment: Parameters<typeof wordsOf>[1]) => wordsOf(<Tracker />, moment).includes("Final in #1");
    expect(isDone({ view, now, submissions })).toBe(false);
    expect(isDone({ view: now, submissions })).toBe(true);
  });

  test("is not shown as final in the transaction details", () => {
    expect(wordsOf(<TransactionDetails id={id} />, { view, now, submissions })).toContain("waiting, submitted here");
    expect(wordsOf(<TransactionDetails id={id} />, { view: now, submissions })).toContain("final, position 0");
    const before = viewOf([entered()]);
    expect(wordsOf(<TransactionDetails id={id} />, { view: before, now, submissions })).toContain("unknown for this");
  });
});

test("a frozen view says that the validator keeps running, unless the validator is paused now", () => {
  expect(wordsOf(<HeldBar />, { view: paused, now: running })).toContain("behind. Your validator keeps running.");
  expect(wordsOf(<HeldBar />, { view: running, now: paused })).toMatch(/events? behind\. Go live$/);
});

describe("while the page shows a past moment,", () => {
  test("submitting is disabled only if the validator is paused now, whatever its state was then", () => {
    const refuses = (moment: Parameters<typeof htmlOf>[1]) =>
      [<Composer key="live" id="c" />, <Compose key="pool" />].map((it) =>
        htmlOf(it, moment).includes("Your validator is not running"),
      );
    expect(refuses({ view: paused, now: running })).toEqual([false, false]);
    expect(refuses({ view: running, now: paused })).toEqual([true, true]);
    const start = /disabled=""[^>]*>(?:<svg.*?<\/svg>)? Start/;
    expect(htmlOf(<LoadPanel />, { view: paused, now: running })).not.toMatch(start);
    expect(htmlOf(<LoadPanel />, { view: running, now: paused })).toMatch(start);
  });

  test("the controls offer Resume if the validator is paused now, and Pause otherwise", () => {
    for (const it of [
      <TooltipProvider key="bar">
        <PauseButton />
      </TooltipProvider>,
      <Titles key="keys" />,
    ]) {
      expect(wordsOf(it, { view: running, now: paused })).toContain("Resume");
      expect(wordsOf(it, { view: paused, now: running })).toContain("Pause");
    }
  });

  test("an injected fault of that moment is listed, but has an End button only if the fault is still active", () => {
    const fault = { type: "fault", id: 1, seat: 0, fault: { type: "pause" }, sinceMs: 0, untilMs: 9 } as const;
    const faulty = viewOf([entered(), fault]);
    const healed = viewOf([entered(), fault, { type: "healed", id: 1, seat: 0, why: "asked" }]);
    const drawn = [faulty, healed].map((now) => htmlOf(<FaultChips />, { view: faulty, now }));
    expect(drawn.map((html) => html.includes("seat 0: pause"))).toEqual([true, true]);
    expect(drawn.map((html) => html.includes("End: seat 0"))).toEqual([true, false]);
  });
});
