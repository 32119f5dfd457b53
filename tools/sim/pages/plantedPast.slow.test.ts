/** The page oracle finds a page that reads the past with today's validators, or that says "no" when it cannot tell. */
import { afterEach, expect, test, vi } from "vitest";
import { matches } from "@/components/events/selectors/eventMatch";
import { configFor } from "@/extras/simulator/campaigns/campaign";
import { PRESETS } from "@/lib/protocol/chain/params";
import { describeAbsentBlock } from "@/lib/trace/selectors/catchUp";
import { asOf } from "@/lib/trace/selectors/pastSeats";
import { returnWithPages } from "./returns";
import { runWithPages } from "./runs";

vi.mock("@/components/events/selectors/eventMatch", { spy: true });
vi.mock("@/lib/trace/selectors/catchUp", { spy: true });
vi.mock("@/lib/trace/selectors/pastSeats", { spy: true });
afterEach(() => vi.resetAllMocks());

const afterChanges = (): string =>
  [1, 2, 3].map((seed) => runWithPages(seed, configFor("changes", seed, null)).violation?.detail).join("\n");

test("the oracle finds a page that reads old blocks with the present validators", () => {
  vi.mocked(asOf).mockImplementation((view) => view);
  expect(afterChanges()).toContain("rule 11: an old block names the wrong proposer");
});

test("the oracle finds a filter that ignores the name", () => {
  vi.mocked(matches).mockReturnValue(true);
  expect(afterChanges()).toContain("rule 11: the filter gives a vote to the wrong validator");
});

test("the oracle finds a paused page that says that a block is not final", () => {
  vi.mocked(describeAbsentBlock).mockImplementation((_, height) => `Block ${height} is not final yet.`);
  const plan = { params: PRESETS.steady, seats: 4, how: "pause", absentMs: 5_000, cpuMs: 30 } as const;
  expect(returnWithPages(1, plan).violation?.detail).toContain("rule 12");
});
