import { describe, expect, test } from "vitest";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { attestedByQuorum, block, counted, drawn, entered, proposed, viewOf } from "@/lib/trace/testing/samples";
import { ghostBefore } from "./ghosts";

const PROPOSED = hexId(0x9f);
const failing = [entered(), drawn(2), proposed(2), counted("attest", 0), counted("nullify", 1, { reason: 5 })];

describe("the placeholder for a failed block", () => {
  test("shows the last failed round of the current height, even if no block was proposed", () => {
    expect(ghostBefore(viewOf([entered()]), 1, null)).toBeNull();
    const silent = viewOf([entered(), counted("nullify", 1, { reason: 1 }), entered(1, "nullified")]);
    expect(ghostBefore(silent, 1, null)).toEqual({
      height: 1,
      round: 0,
      words: "no commitment from Ada",
      blockId: null,
      isSkipped: false,
    });
    expect(ghostBefore(viewOf([...failing, entered(1, "nullified")]), 1, null)?.blockId).toBe(PROPOSED);
  });

  test("remains if another block is finalized at its height, but not if the same block is", () => {
    const after = viewOf([
      ...failing,
      entered(1, "nullified"),
      { type: "final", block: block(1, { finalRound: 1 }), synced: false },
      entered(0, "decided", 2),
    ]);
    expect(ghostBefore(after, 1, block(1).id)).toMatchObject({ round: 0, blockId: PROPOSED });
    expect(ghostBefore(after, 1, PROPOSED as never)).toBeNull();
    expect(ghostBefore(after, 2, null)).toBeNull();
  });

  test("is not shown for an attested block that will be proposed again", () => {
    const attested = [0, 1, 2].map((seat) => counted("attest", seat));
    const view = viewOf([entered(), drawn(2), proposed(2), ...attested, attestedByQuorum, entered(1, "nullified")]);
    expect(ghostBefore(view, 1, null)).toBeNull();
  });
});
