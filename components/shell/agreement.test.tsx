/** What is said of one moment in several places is the same in each. */
import { describe, expect, test } from "vitest";
import { Centre } from "@/components/live/centre";
import { SeatTable } from "@/components/live/seatTable";
import { TallyCaption } from "@/components/live/tallyCaption";
import { HealthLine } from "@/components/validators/healthLine";
import { votingOf } from "@/lib/page/selectors/quorum";
import { healthOf, rosterOf } from "@/lib/page/selectors/roster";
import { STARTED_MS } from "@/lib/protocol/chain/testing/samples";
import { counted, entered, peerUp, viewOf } from "@/lib/trace/testing/samples";
import type { Mode } from "@/lib/trace/trace";
import { PeersChip } from "./chips";
import { PhasePill } from "./phasePill";
import { wordsOf } from "./testPage";

describe("one moment", () => {
  test.each<[Mode, boolean]>([
    [{ type: "validating" }, true],
    [{ type: "paused" }, false],
    [{ type: "listening", heard: 0, needed: 2 }, false],
    [{ type: "amnesiac", heard: 0, needed: 2 }, false],
    [{ type: "halted" }, false],
  ])("has a quorum in the bar if it has one among the validators: with a seat that is %j", (mode, isQuorum) => {
    const view = viewOf([entered(), peerUp(1), peerUp(2), { type: "mode", mode }]);
    const health = healthOf(
      view,
      votingOf({ view, members: [], online: true }),
      rosterOf(view, { members: [], online: true }, null),
      null,
    );
    expect(!wordsOf(<PeersChip />, { view }).includes("no quorum")).toBe(isQuorum);
    expect(!wordsOf(<HealthLine health={health} hasServer />, { view }).includes("rounds will fail")).toBe(isQuorum);
  });

  test("says nothing of a round to an observer who has no link yet, though time passes", () => {
    const view = { ...viewOf([entered()], { seat: null }), at: STARTED_MS + 600_000 };
    expect(wordsOf(<PhasePill />, { view })).toBe("");
    expect(wordsOf(<Centre />, { view })).toMatch(/^connecting/);
    expect(wordsOf(<TallyCaption kind="attest" />, { view })).not.toContain("none expected");
  });

  test("has one current round, also if votes of a later one are here", () => {
    const view = viewOf([entered(), counted("attest", 2, { round: 1 })]);
    expect(wordsOf(<SeatTable />, { view })).toContain("Validators in round 0 of block 1");
    expect(wordsOf(<PhasePill />, { view })).toContain("round 0");
  });
});
