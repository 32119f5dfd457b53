import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { block, counted, drawn, entered, proposed, viewOf } from "@/lib/trace/testing/samples";
import { causeOf, failureStory, unseenFailureWords } from "./failureStory";

const skipped = (reason: 1 | 2 | 5) => [
  ...[1, 2, 3].map((seat) => counted("nullify", seat, { reason })),
  entered(1, "nullified"),
];

test.each([
  [[], 1, "Ada was the committer, but its VRF commitment did not arrive, so no proposer was drawn."],
  [[drawn(2)], 2, "The VRF commitment of Ada drew Cai to propose, but no block arrived."],
  [
    [drawn(2), proposed(2), counted("attest", 0), counted("attest", 2)],
    5,
    "Cai proposed a block, but it got only 2 of the 3 signatures that it needed. Ben and Dee did not sign.",
  ],
] as const)("edge case %#: the cause names who was silent", (facts, reason, cause) => {
  expect(failureStory(viewOf([entered(), ...facts]))).toBeNull();
  expect(causeAfter(...facts, ...skipped(reason))).toBe(cause);
});

function causeAfter(...facts: Parameters<typeof viewOf>[0]): string {
  const view = viewOf([entered(), ...facts]);
  return causeOf(view, present(view.rounds[0], "the failed round"));
}

test("the cause does not deny what this tab has seen, nor name what it has not", () => {
  expect(causeAfter(drawn(2), ...skipped(1))).toBe(
    "Ada was the committer, but its VRF commitment did not arrive in time.",
  );
  expect(causeAfter(drawn(2), proposed(2), ...skipped(2))).toMatch(/no block arrived in time\.$/);
  expect(causeAfter(...skipped(2))).toBe("The VRF commitment of Ada drew a proposer, but no block arrived.");
  expect(causeAfter(...skipped(5))).toMatch(/^A validator proposed a block/);
});

test("the last failure says who is paused", () => {
  const view = viewOf([entered(), drawn(2), ...skipped(2)]);
  expect(failureStory(view, [2])).toMatchObject({ text: "no proposal from Cai. Cai is paused.", isStuck: false });
});

const TIMED_OUT = [{ type: "pass", ms: 8_000 }, counted("nullify", 0, { reason: 2 })] as const;

test("without a quorum, the round that has timed out is the failed one", () => {
  const view = viewOf([entered(), drawn(2), ...TIMED_OUT]);
  expect(failureStory(view, [2])).toBeNull();
  expect(failureStory(viewOf([entered(), drawn(2)]), [2], true)).toBeNull();
  expect(failureStory(view, [2], true)).toMatchObject({
    isStuck: true,
    text: "The VRF commitment of Ada drew Cai to propose, but no block arrived. Cai is paused. The round cannot end until 3 validators vote.",
  });
});

test("after a reload, a block of a later round shows that a round has failed", () => {
  const words = (finalRound: number) =>
    unseenFailureWords(viewOf([{ type: "final", block: block(1, { finalRound }), synced: true }]));
  expect([0, 1].map(words)).toEqual([null, "A round of #1 failed, but this tab has no recording of it."]);
});
