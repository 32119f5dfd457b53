import { describe, expect, test } from "vitest";
import { STARTED_MS } from "@/lib/protocol/chain/testing/samples";
import {
  block,
  counted,
  drawn,
  EXITED_IDLE,
  entered,
  IDLE,
  peerUp,
  proposed,
  viewOf,
} from "@/lib/trace/testing/samples";
import type { Mode } from "@/lib/trace/trace";
import { announcement, countdown, explain, plain } from "./explain";

const said = (steps: Parameters<typeof viewOf>[0], ms: number) =>
  plain(explain(viewOf(steps), STARTED_MS + ms), STARTED_MS + ms);

describe("the page's status line", () => {
  test.each<[Mode, string]>([
    [{ type: "paused" }, "is paused"],
    [{ type: "halted" }, "has halted"],
    [{ type: "stopped", code: "crash", detail: "got x" }, "has stopped"],
  ])("of a validator that is $type says so, and names the last known round", (mode, words) => {
    expect(said([entered(), drawn(2), { type: "mode", mode }], 60_000)).toBe(
      `This validator ${words}. This was the state in round 0 of #1.`,
    );
  });

  test("says that the height is unknown while a non-voting tab has no peers", () => {
    const watching = (steps: Parameters<typeof viewOf>[0]) => explain(viewOf(steps, { seat: null }), STARTED_MS)[0];
    expect(watching([entered()])).toBe("Connecting to the validators. The table's current height is not known yet.");
    expect(watching([entered(), peerUp(1)])).toBe("The round begins with a wait of ");
  });

  test("shows sync progress instead of the round when the tab is 3 blocks behind", () => {
    const behind = (by: number) => said([entered(), { type: "behind", by }], 1_100);
    expect(behind(3)).toBe("Catching up: at block 0 of at least 3.");
    expect(behind(2)).toMatch(/^Ada is the committer/);
  });

  test.each<[string, Parameters<typeof viewOf>[0], number]>([
    ["The table has not started yet.", [], 0],
    ["The round begins with a wait of 0.9 s, so that slower validators can catch up.", [entered()], 100],
    ["Ada is the committer. Without its commitment the round times out in 6 s.", [entered()], 1_100],
    [
      "Cai waits for a transaction. Without one, an empty block is due in 2.9 s.",
      [peerUp(2), entered(), drawn(2)],
      1_100,
    ],
    ["Cai is not voting. Without a block the round times out in 6 s.", [entered(), drawn(2)], 1_100],
    ["Ada must propose a block. Without one the round times out in 3.9 s.", [entered(), drawn(0)], 4_100],
    [
      "Cai must propose a block. Without one the round times out in 6 s.",
      [peerUp(2), { type: "pool", waiting: 2, own: 1 }, entered(), drawn(2)],
      1_100,
    ],
    [
      "There is nothing to order, and the table is idle: Cai will propose the next transaction, or an empty block after a minute.",
      [peerUp(2), IDLE, drawn(2)],
      30_000,
    ],
    [
      "There is nothing to order, and the table is idle. It is the turn of Cai, who is not voting.",
      [IDLE, drawn(2)],
      30_000,
    ],
    ["Cai must propose a block. Without one the round times out in 3.0 s.", [peerUp(2), IDLE, drawn(2)], 61_002],
    [
      "Cai waits for a transaction. Without one, an empty block is due in 2.9 s.",
      [peerUp(2), IDLE, drawn(2), EXITED_IDLE],
      1_102,
    ],
    [
      "Cai proposed a block of 2 transactions. 1 attestation received, 3 are needed before the round times out in 6 s.",
      [entered(), drawn(2), proposed(2, { txs: 2 }), counted("attest", 0)],
      1_100,
    ],
    [
      "Cai proposed an empty block. 0 attestations received, 3 are needed before the round times out in 6 s.",
      [entered(), drawn(2), proposed(2)],
      1_100,
    ],
    [
      "Cai carries over the block of round 0. 0 attestations received, 3 are needed before the round times out in 6 s.",
      [entered(0), entered(1, "nullified"), drawn(2, 1), proposed(2, { round: 1, carriedFrom: 0 })],
      1_100,
    ],
    [
      "A quorum has attested the block. 1 finality vote received, 3 are needed.",
      [
        entered(),
        drawn(2),
        proposed(2),
        ...[0, 1, 2].map((seat) => counted("attest", seat)),
        {
          type: "certified",
          certificate: {
            type: "attest",
            height: 1,
            round: 0,
            blockId: block(1).id,
            signers: [0, 1, 2],
            signatures: [],
          },
        },
        counted("finality", 0),
      ],
      1_100,
    ],
    [
      "The round timed out: no proposal from Cai. 2 of 4 seats have voted to give up round 0, 3 are needed.",
      [
        entered(),
        drawn(2),
        { type: "pass", ms: 9_000 },
        ...[0, 1].map((seat) => counted("nullify", seat, { reason: 2 })),
      ],
      9_100,
    ],
    [
      "The round timed out. 0 of 4 seats have voted to give up round 0, 3 are needed.",
      [entered(), { type: "pass", ms: 9_000 }],
      9_100,
    ],
    [
      "2 of 4 seats have voted to give up round 0 before it timed out here: no proposal from Cai.",
      [entered(), drawn(2), counted("nullify", 0, { reason: 2 }), counted("nullify", 1, { reason: 6 })],
      7_000,
    ],
    [
      "2 of 4 seats have voted to give up round 0 before it timed out here.",
      [entered(), counted("nullify", 0, { reason: 6 }), counted("nullify", 1, { reason: 6 })],
      100,
    ],
    [
      "Cai must propose a block. Without one the round times out in 1.0 s.",
      [peerUp(2), entered(), drawn(2), counted("nullify", 0, { reason: 2 })],
      7_000,
    ],
  ])("reads: %s", (sentence, steps, ms) => expect(said(steps, ms)).toBe(sentence));

  test("is announced to screen readers only when a round ends", () => {
    const first = viewOf([entered(0), counted("nullify", 1, { reason: 1 })]);
    const second = viewOf([entered(0), counted("nullify", 1, { reason: 1 }), entered(1, "nullified")]);
    const done = viewOf([entered(1), { type: "final", block: block(1, { txCount: 1 }), synced: false }]);
    expect(announcement(first, first)).toBeNull();
    expect(announcement(first, second)).toBe("Round 0 of block 1 failed: no commitment from Ada.");
    expect(announcement(second, second)).toBeNull();
    expect(announcement(second, done)).toBe("Block 1 is final, 1 transaction.");
    expect(announcement(done, done)).toBeNull();
  });

  test("is not announced for an empty block, unless a round failed at that height", () => {
    const before = viewOf([entered(0)]);
    const having = (...blocks: readonly Parameters<typeof block>[]) =>
      viewOf([entered(0), ...blocks.map((of) => ({ type: "final", block: block(...of), synced: false }) as const)]);
    expect(announcement(before, having([1]))).toBeNull();
    expect(announcement(before, having([1, { finalRound: 1 }]))).toBe("Block 1 is final, 0 transactions.");
    // They may come together.
    expect(announcement(before, having([1, { txCount: 2 }], [2]))).toBe("Block 1 is final, 2 transactions.");
  });
});

test.each([
  [60_321, "60 s"],
  [5_000, "5 s"],
  [4_999, "4.9 s"],
  [2_000, "2.0 s"],
  [1_999, "1.9 s"],
  [140, "0.1 s"],
  [3, "0.1 s"],
  [-200, "0.1 s"],
])("with %i ms left, a countdown shows %s: rounded down, but never zero", (leftMs, words) => {
  expect(countdown(STARTED_MS + leftMs, STARTED_MS)).toBe(words);
});
