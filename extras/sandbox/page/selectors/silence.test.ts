import { describe, expect, test } from "vitest";
import { block, counted, drawn, entered, proposed, viewOf } from "@/lib/trace/testing/samples";
import type { TraceFact } from "@/lib/trace/trace";
import { nextToSilence, silenceOf, silenceStage } from "./silence";

const final = (height: number, finalRound = 0): TraceFact => ({
  type: "final",
  block: block(height, { finalRound }),
  synced: false,
});

describe("the validator chosen for a pause demo", () => {
  test("is the next committer, but never the page's own validator", () => {
    const chosen = (height: number, seat: number) => nextToSilence(viewOf([entered(0, "decided", height)], { seat }));
    expect([1, 2, 3, 4, 5].map((height) => chosen(height, 0))).toEqual([1, 2, 3, 1, 1]);
    expect(chosen(1, 1)).toBe(2);
    expect(nextToSilence(viewOf([entered()], { n: 1 }))).toBeNull();
  });
});

describe("a paused validator", () => {
  const begun = [entered(), drawn(2), proposed(2), final(1), entered(0, "decided", 2)];
  const silence = silenceOf(viewOf([entered(), drawn(2)]), 1);

  test.each<[string, readonly TraceFact[], object]>([
    ["has no effect before its turn", [entered(), drawn(2)], { type: "before", who: "Ben" }],
    ["is waited for in its turn to commit", begun, { type: "awaited", who: "Ben" }],
    ["is waited for in its turn to propose", [entered(), drawn(1)], { type: "awaited", who: "Ben" }],
  ])("%s", (_, facts, stage) => {
    expect(silenceStage(viewOf(facts), silence)).toEqual(stage);
  });

  const failing = [entered(), drawn(1), ...[0, 2, 3].map((seat) => counted("nullify", seat, { reason: 2 }))];

  test("makes its round fail, and the next round finalizes the block", () => {
    const failed = [...failing, entered(1, "nullified")];
    expect(silenceStage(viewOf(failed), silence)).toEqual({ type: "failed", height: 1, why: "Ben was paused" });
    expect(silenceStage(viewOf([...failed, final(1, 1)]), silence)).toEqual({
      type: "decided",
      height: 1,
      why: "Ben was paused",
    });
  });

  test("is not blamed for earlier failures, or for another validator's fault", () => {
    const failed = viewOf([...failing, entered(1, "nullified")]);
    expect(silenceStage(failed, silenceOf(failed, 3))).toEqual({ type: "before", who: "Dee" });
    expect(silenceStage(failed, { seat: 3, height: 1, round: 0 })).toMatchObject({ why: "no proposal from Ben" });
  });
});
