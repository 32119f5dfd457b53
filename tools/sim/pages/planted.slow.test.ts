/** The page oracle accepts "since #h" for a validator whose votes do not arrive, but still finds a wrong height. */
import { expect, test, vi } from "vitest";
import { configFor } from "@/extras/simulator/campaigns/campaign";
import { missedSince, stoppedSince } from "@/lib/page/selectors/roundsGrid";
import { failureOf } from "@/lib/trace/selectors/failure";
import { runWithPages } from "./runs";

vi.mock("@/lib/page/selectors/roundsGrid", { spy: true });

test.each([
  ["whose first vote after its return is on its way", "swarm", 446161161],
  ["that votes behind a broken link", "envelope", 446161166],
] as const)("the oracle accepts the height of the missed turn of a validator %s", (_, kind, seed) => {
  expect(runWithPages(seed, configFor(kind, seed, null)).violation).toBeNull();
});

const firstMissedTurn: typeof missedSince = (view, signingKey) =>
  view.failed.find((round) => view.table?.validators[failureOf(view, round).seat ?? -1]?.signingKey === signingKey)
    ?.height ?? null;

test.each([
  ["the height after the last counted vote", stoppedSince],
  ["a missed turn after which votes have arrived", firstMissedTurn],
])("the oracle finds a page that says that a validator stopped at %s", (_, planted) => {
  vi.mocked(missedSince).mockImplementation(planted);
  const seed = 446161166;
  expect(runWithPages(seed, configFor("envelope", seed, null)).violation?.detail).toContain("page rule 4");
});
