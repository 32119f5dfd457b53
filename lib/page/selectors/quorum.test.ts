import { expect, test } from "vitest";
import { block, counted, entered, peerUp, viewOf } from "@/lib/trace/testing/samples";
import type { TraceFact } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { type Attendance, describeVoting, votingOf } from "./quorum";

function said(view: View, controlled: Attendance["controlled"] = []) {
  const voting = votingOf({ view, members: [], online: true, controlled });
  return [describeVoting(voting), voting.quorum];
}

const LINKED = [entered(), ...[1, 2, 3].map(peerUp)];
const watching = (...steps: Parameters<typeof viewOf>[0]) => viewOf([peerUp(0), ...LINKED, ...steps], { seat: null });

test("on a stalled table, a non-voting tab counts only the validators whose votes it sees, not all connected validators", () => {
  const votes = [counted("nullify", 2), counted("nullify", 3)];
  expect(said(watching())).toEqual(["4 of 4 voting, 3 needed", "present"]);
  expect(said(watching(...votes, { type: "pass", ms: 15_000 }))).toEqual(["2 of 4 voting, 3 needed", "missing"]);
});

test("a non-voting tab counts a validator that missed its turn as not voting until that validator signs again", () => {
  const decides = (height: number, finalRound: number, signers: number[]): TraceFact[] => [
    { type: "final", block: block(height, { proposer: 1, finalRound, signers }), synced: false },
    entered(0, "decided", height + 1),
  ];
  const missed = [counted("nullify", 1), entered(1, "nullified"), ...decides(1, 1, [1, 2, 3])];
  expect(said(watching(...missed))[0]).toBe("3 of 4 voting, 3 needed");
  expect(said(watching(...missed, ...decides(2, 0, [0, 1, 2])))[0]).toBe("4 of 4 voting, 3 needed");
});

test.each([
  ["paused", "Paused"],
  ["halted", "Halted"],
] as const)("a %s tab counts no voters, even if its page runs the other validators", (type, words) => {
  const view = viewOf([...LINKED, { type: "mode", mode: { type } }]);
  const controlled = [0, 1, 2, 3].map((seat) => ({ seat, isPaused: seat < 2 }));
  expect(said(view)).toEqual([words, "unknown"]);
  expect(said(view, controlled)).toEqual([words, "unknown"]);
});

test("P35: validators that vote through the proposer count as voting while blocks are decided, but not on a stalled table", () => {
  const blocks = [2, 3, 4].flatMap((height) => [{ type: "pass", ms: 4_000 } as const, entered(0, "decided", height)]);
  const steps = [...LINKED, ...[4, 5, 6].map(peerUp), ...blocks];
  expect(said(viewOf(steps, { n: 7 }))).toEqual(["7 of 7 voting, 5 needed", "present"]);
  expect(said(viewOf([...steps, { type: "pass", ms: 9_000 }], { n: 7 }))[0]).toBe("1 of 7 voting, 5 needed");
});
