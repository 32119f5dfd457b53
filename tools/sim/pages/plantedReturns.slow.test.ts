/** The page oracle finds false claims about a returning validator, and a state that never ends. */
import { afterEach, expect, test, vi } from "vitest";
import { gridRows } from "@/components/rounds/selectors/gridRows";
import { PRESETS } from "@/lib/protocol/chain/params";
import { hasOnlyOldNews, isCatchingUp } from "@/lib/trace/phase";
import { followCatchUp, wakesAt } from "@/lib/trace/reduceCatchUp";
import { endAbsence } from "@/lib/trace/reduceSeats";
import type { View } from "@/lib/trace/view";
import { type Return, returnWithPages } from "./returns";

vi.mock("@/lib/trace/reduceCatchUp", { spy: true });
vi.mock("@/components/rounds/selectors/gridRows", { spy: true });
vi.mock("@/lib/trace/phase", { spy: true });
vi.mock("@/lib/trace/reduceSeats", { spy: true });
afterEach(() => vi.resetAllMocks());

const SLOW: Return = { params: PRESETS.steady, seats: 4, how: "pause", absentMs: 100_000, cpuMs: 30 };
const found = (plan: Partial<Return> = {}) => returnWithPages(1, { ...SLOW, ...plan }).violation?.detail;

test('the oracle finds a page that narrates old rounds, and says "Caught up" at its first block', () => {
  vi.mocked(followCatchUp).mockImplementation((view, event) => {
    if (event.type === "final" && event.at - event.block.timestampMs > 10_000)
      view.caughtUp = { from: view.caughtUp?.from ?? view.tip.height, to: view.tip.height, at: event.at };
  });
  expect(found()).toMatch(/rule 7: a page that is behind shows a headline.*rule 8: "Caught up" comes too early/s);
});

test("the oracle finds a page that calls a validator offline although it votes again", () => {
  vi.mocked(endAbsence).mockImplementation(() => undefined);
  expect(found({ how: "close" })).toContain("rule 9: a validator that votes is called offline");
});

test("the oracle finds a page that never stops catching up", () => {
  vi.mocked(followCatchUp).mockImplementation((view, { at }) => {
    view.catchUp = { from: 1, hasMissed: false, activeAt: at, isStalled: false, news: [] };
  });
  expect(found({ absentMs: 5_000 })).toContain("rule 7: a page is catching up without a reason");
});

test("the oracle finds a paused page that counts the voters", () => {
  vi.mocked(hasOnlyOldNews).mockImplementation(isCatchingUp);
  expect(found({ absentMs: 5_000 })).toMatch(/rule 10: .* has a count of voters/);
});

test("the oracle finds a page that takes its own freeze for the silence of the others", () => {
  vi.mocked(wakesAt).mockReturnValue(false);
  expect(found({ how: "freeze", absentMs: 30_000 })).toMatch(/rule 10: .* has an absent seat/);
});

const grid = await vi.importActual<{ gridRows: typeof gridRows }>("@/components/rounds/selectors/gridRows");

test.each<[string, (view: View) => string | false]>([
  ["calls itself offline during its pause", (view) => view.mode.type === "paused" && "offline"],
  ["dates its pause wrongly", (view) => view.mode.type === "paused" && `paused since #${view.height + 1}`],
  ["calls itself paused after its pause", (view) => isCatchingUp(view) && `paused since #${view.height}`],
])("the oracle finds a page that %s", (_, noteIn) => {
  vi.mocked(gridRows).mockImplementation((view, ...rest) =>
    grid.gridRows(view, ...rest).map((row) => ({ ...row, note: (row.isSelf && noteIn(view)) || row.note })),
  );
  expect(found({ absentMs: 5_000 })).toContain("has an absent row");
});
