/** The recipient of a moment or of an exported trace sees the round, the step and the reason that the sender saw. */
import { describe, expect, test } from "vitest";
import { createProof, openReplay } from "@/components/replay/openReplay";
import { momentOf, showAsShared } from "@/lib/page/state/actions/moment";
import type { Tab } from "@/lib/page/state/tab";
import type { BlockId } from "@/lib/protocol/chain/ids";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { momentText } from "@/lib/trace/moment";
import { BEFORE_ALL } from "@/lib/trace/reduce";
import { shownRound } from "@/lib/trace/selectors/shownRound";
import { counted, drawn, entered, proposed, tableOf } from "@/lib/trace/testing/samples";
import type { TraceFact } from "@/lib/trace/trace";
import { readTraceFile } from "@/lib/trace/traceFile";
import { parsePosition, showPosition } from "./position";
import { traceTextOf } from "./tabTrace";

const TIP = { height: 0, id: hexId(1) as BlockId };
const givenUp = (round: number, reason: 1 | 2 | 3) =>
  [0, 2, 3].map((seat) => counted("nullify", seat, { round, reason }));
/** Three rounds fail, each for another reason. Events are eight seconds apart, so a round outlasts the span of a moment. */
const FACTS: readonly TraceFact[] = [
  { type: "began", table: tableOf(), seat: 0, tip: TIP, logSize: 0, blocks: [] },
  entered(0, "decided"),
  ...givenUp(0, 1),
  entered(1, "nullified"),
  drawn(1, 1),
  ...givenUp(1, 2),
  entered(2, "nullified"),
  drawn(3, 2),
  proposed(3, { round: 2 }),
  counted("attest", 0, { round: 2 }),
  ...givenUp(2, 3),
  entered(3, "nullified"),
];

/** Opens a file as the Replay page does. */
async function opened(text: string | null): Promise<Tab & { readonly query: URLSearchParams }> {
  const file = await readTraceFile(text ?? "");
  if (!file.ok) return expect.fail(file.error.detail);
  let query = new URLSearchParams();
  const replaceState = (_state: unknown, _title: string, to: string) => {
    query = new URL(to, "http://localhost").searchParams;
  };
  const location = { pathname: "/replay", search: "", hash: "" };
  const page = { setTimeout, clearTimeout, location, history: { replaceState } } as unknown as typeof window;
  showAsShared(page, file.value);
  const tab = await openReplay(page, file.value, 0, createProof());
  const position = parsePosition(query);
  if (position !== null) expect(await showPosition(tab, position)).toBe(true);
  return { ...tab, query };
}

function sender(facts = FACTS): Promise<Tab> {
  const events = facts.map((fact, at) => ({ ...fact, seq: at + 1, at: 1_000_000 + at * 8_000, causeSeq: null }));
  const header = { networkId: null, genesis: null, roomCode: "7QK4MZ2X", seat: 0, exportedAtMs: 0 };
  return opened(momentText(header, { base: BEFORE_ALL, events }));
}

function screenOf({ roundStepper, displayed }: Tab) {
  const { view, lingers } = displayed.store.getState();
  return { held: roundStepper.store.getState().held, round: shownRound(view, lingers), atMs: displayed.nowMs() };
}

describe.each([
  ["a moment", (tab: Tab) => momentOf(tab, "").read()],
  ["an exported trace", traceTextOf],
])("%s", (_kind, write) => {
  test.each([0, 1, 2])("opens at each step of failed round %i, also if it is passed on", async (round) => {
    const tab = await sender();
    await tab.roundStepper.open({ height: 1, round }, "begin");
    expect(screenOf(tab).held?.failure).toEqual(expect.any(String));
    do {
      const recipient = await opened(await write(tab));
      expect(screenOf(recipient)).toEqual(screenOf(tab));
      recipient.roundStepper.step(-1);
      expect(screenOf(await opened(await write(recipient)))).toEqual(screenOf(recipient));
    } while (tab.roundStepper.step(1));
  });

  test("of a frozen view keeps its time, and the failed round that lingers", async () => {
    const tab = await sender();
    await showPosition(tab, { seq: FACTS.length, afterMs: 300 });
    expect(screenOf(tab).round).toMatchObject({ round: 2, outcome: "failed" });
    expect(screenOf(await opened(await write(tab)))).toEqual(screenOf(tab));
  });

  test.each([
    ["has just failed", FACTS],
    ["cannot end", FACTS.slice(0, -3)],
  ])("of a live view opens at the reason of the round that %s", async (_how, facts) => {
    const tab = await sender(facts);
    tab.displayed.release();
    const { held } = screenOf(await opened(await write(tab)));
    expect(held).toMatchObject({ height: 1, round: 2, failure: "a refused proposal from Dee" });
    expect(held?.steps[held.at]?.stage).toBe("failure");
  });
});

test("a moment of a Lab scenario opens in the Live view", async () => {
  const tab = await sender();
  await tab.roundStepper.open({ height: 1, round: 1 }, "failure");
  const moment = momentOf(tab, "?v=lab&sel=v1");
  expect(moment.what).toBe("at step 3 of round 1 of block 1: no proposal from Ben");
  expect(`${(await opened(await moment.read())).query}`).toBe("step=1.1.failure");
});

test("a quarter that has missed the held round shares the recording that explains it", async () => {
  const [narrator, paused] = [await sender(), await sender(FACTS.slice(0, 2))];
  await narrator.roundStepper.open({ height: 1, round: 1 }, "failure");
  const held = screenOf(narrator).held ?? expect.fail("no round is held");
  paused.roundStepper.follow({ ...held, steps: held.steps.map((step) => ({ ...step, seq: 2 })) }, held.at);
  expect(screenOf(await opened(await momentOf(paused, "", narrator.history).read()))).toEqual(screenOf(narrator));
});

test.each(["step=1.1.toString", "step=1.end", "at=-1", "ms=5"])("the query %s has no position", (query) => {
  expect(parsePosition(new URLSearchParams(query))).toBeNull();
});
