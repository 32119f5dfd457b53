/** What is said of one moment in several places is the same in each. */
import { describe, expect, test } from "vitest";
import { PeerList } from "@/components/inspect/overview";
import { TallyCaption } from "@/components/live/liveView";
import { Centre } from "@/components/live/ring";
import { SeatTable } from "@/components/live/seatTable";
import { Sentence } from "@/components/live/sentence";
import { PhasePill } from "@/components/rounds/phasePill";
import { healthOf, rosterOf } from "@/components/validators/selectors/roster";
import { HealthLine } from "@/components/validators/validatorsView";
import { votingOf } from "@/lib/page/selectors/quorum";
import { STARTED_MS } from "@/lib/protocol/chain/testing/samples";
import { block, counted, drawn, entered, peerUp, viewOf } from "@/lib/trace/testing/samples";
import type { Mode } from "@/lib/trace/trace";
import { wordsOf } from "./testPage";
import { PeersChip } from "./topBar";

describe("the page", () => {
  test.each<[string, Mode, boolean]>([
    ["voting", { type: "validating" }, true],
    ["waiting to hear from peers", { type: "listening", heard: 0, needed: 2 }, false],
    ["recovering from lost storage", { type: "amnesiac", heard: 0, needed: 2 }, false],
  ])(
    "shows the same quorum status in the top bar and in the health summary while the tab's validator is %s",
    (_, mode, isQuorum) => {
      const view = viewOf([entered(), peerUp(1), peerUp(2), { type: "mode", mode }]);
      const health = healthOf(
        view,
        votingOf({ view, members: [], online: true }),
        rosterOf(view, { members: [], online: true }, null),
        null,
      );
      expect(!wordsOf(<PeersChip />, { view }).includes("no quorum")).toBe(isQuorum);
      expect(!wordsOf(<HealthLine health={health} hasServer />, { view }).includes("the table waits")).toBe(isQuorum);
    },
  );

  test("shows no round status in a non-voting tab that is still connecting, even after ten minutes", () => {
    const view = { ...viewOf([entered()], { seat: null }), at: STARTED_MS + 600_000 };
    expect(wordsOf(<PhasePill />, { view })).toBe("");
    expect(wordsOf(<Centre />, { view })).toMatch(/^connecting/);
    expect(wordsOf(<TallyCaption kind="attest" />, { view })).not.toContain("none expected");
  });

  test("shows the finalized round in every panel during the pause before the next round", () => {
    const view = viewOf([
      entered(),
      drawn(2),
      { type: "final", block: block(1), synced: false },
      entered(0, "decided", 2),
    ]);
    expect(wordsOf(<PhasePill />, { view })).toBe("#1 round 0 final");
    expect(wordsOf(<Centre />, { view })).toBe("round 0 #1 final");
    expect(wordsOf(<Sentence />, { view })).toMatch(/^Block 1: .+ the empty block is final\.$/);
    expect(wordsOf(<TallyCaption kind="finality" />, { view })).toMatch(/Quorum .+ signed by Ada, Ben and Cai$/);
    expect(wordsOf(<SeatTable />, { view })).toContain("round 0 of block 1");
  });

  test("shows a paused validator as paused in every list", () => {
    const pause = { id: 1, seat: 0, fault: { type: "pause" }, sinceMs: 0, untilMs: Number.MAX_SAFE_INTEGER } as const;
    const view = { ...viewOf([entered(), peerUp(0), peerUp(2), peerUp(3)], { seat: 1 }), faults: [pause] };
    for (const moment of [{ view }, { view: { ...view, faults: [] }, now: view }]) {
      expect(wordsOf(<PeerList />, moment)).toContain("Ada paused");
      expect(wordsOf(<SeatTable />, moment)).toContain("Ada paused");
      expect(wordsOf(<PeersChip />, moment)).toBe("3 of 4 voting quorum 3 of 4 voting, 3 needed");
    }
  });

  test("keeps showing the current round when a vote for a later round arrives", () => {
    const view = viewOf([entered(), counted("attest", 2, { round: 1 })]);
    expect(wordsOf(<SeatTable />, { view })).toContain("Validators in round 0 of block 1");
    expect(wordsOf(<PhasePill />, { view })).toContain("round 0");
  });
});

test("a paused page gives no count and no verdict in the top bar and in the health summary", () => {
  const view = viewOf([entered(), peerUp(1), { type: "mode", mode: { type: "paused" } }]);
  const known = { view, members: [], online: true };
  const health = healthOf(view, votingOf(known), rosterOf(view, known, null), new Set());
  expect(wordsOf(<PeersChip />, { view })).toBe("");
  expect(wordsOf(<HealthLine health={health} hasServer />, { view })).toMatch(/^Paused · other \S+ status unknown$/);
});
