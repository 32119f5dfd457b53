import { expect, test } from "vitest";
import { counted, drawn, entered, proposed, viewOf } from "@/lib/trace/testing/samples";
import { explainDraw, plain } from "./explain";
import { failureStory } from "./failureStory";

const skipped = (reason: 1 | 2 | 5) => [
  ...[1, 2, 3].map((seat) => counted("nullify", seat, { reason })),
  entered(1, "nullified"),
];

test.each([
  [[], 1, "Ada was the committer, but its VRF commitment did not arrive, so no proposer was drawn."],
  [[drawn(2)], 2, "The VRF commitment of Ada drew Cai to propose, but no block arrived. Cai is paused."],
  [
    [drawn(2), proposed(2), counted("attest", 0), counted("attest", 2)],
    5,
    "Cai proposed a block, but it got only 2 of the 3 signatures that it needed. Ben and Dee did not sign.",
  ],
] as const)("edge case %#: the cause names who was silent", (facts, reason, cause) => {
  expect(failureStory(viewOf([entered(), ...facts]))).toBeNull();
  expect(failureStory(viewOf([entered(), ...facts, ...skipped(reason)]), [2])).toMatchObject({
    cause,
    outcome: "The validators voted to skip the round.",
  });
});

test("one sentence says who draws the proposer", () => {
  const said = (...facts: Parameters<typeof viewOf>[0]) => plain(explainDraw(viewOf([entered(), ...facts])), 0);
  expect(said()).toBe("The random VRF commitment of Ada will draw the proposer.");
  expect(said(drawn(2))).toBe("The random VRF commitment of Ada drew seat 2, so Cai proposes.");
  expect(said({ type: "mode", mode: { type: "paused" } })).toBe("");
});
