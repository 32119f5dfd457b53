import { describe, expect, test } from "vitest";
import { STARTED_MS } from "@/lib/protocol/chain/testing/samples";
import { currentRound, phaseOf } from "@/lib/trace/phase";
import { linkOf, seatSummaries } from "@/lib/trace/selectors/seatSummary";
import {
  attestedByQuorum,
  block,
  counted,
  drawn,
  entered,
  peerUp,
  proposed,
  viewOf,
} from "@/lib/trace/testing/samples";
import { describeBlock, describeTry } from "./finality";

describe("a block's finality", () => {
  test("names its try in one form", () => {
    const words = [null, "2nd try", "3rd try", "4th try", "11th try", "21st try"];
    expect([0, 1, 2, 3, 10, 20].map(describeTry)).toEqual(words);
  });

  test.each([null, 1, 3])(
    "has the try of its header, whether this validator's certificate is of round %s",
    (finalRound) => {
      expect(describeBlock(block(3, { proposedRound: 1, finalRound }), "Ada")).toMatch(/, 2nd try$/);
    },
  );

  test.each([
    ["its number of signatures", block(3), "Block 3, 0 transactions, proposed by Ada, final with 3 signatures"],
    [
      "a note if only a later block proves it",
      block(3, { signers: null, finalRound: null }),
      "Block 3, 0 transactions, proposed by Ada, final with a later block, signatures not checked here",
    ],
    [
      "its try",
      block(3, { proposedRound: 2, txCount: 5 }),
      "Block 3, 5 transactions, proposed by Ada, final with 3 signatures, 3rd try",
    ],
    [
      "singular nouns for one signature and one transaction",
      block(3, { txCount: 1, signers: [0] }),
      "Block 3, 1 transaction, proposed by Ada, final with 1 signature",
    ],
  ])("is described with %s", (_, of, words) => expect(describeBlock(of, "Ada")).toBe(words));

  test("is not shown before the certificate arrives, even if all finality votes are counted", () => {
    const votes = [0, 1, 2, 3].map((seat) => counted("finality", seat));
    const view = viewOf([entered(), drawn(2), proposed(2), attestedByQuorum, ...votes]);
    expect(view.blocks).toEqual([]);
    expect(phaseOf(view, STARTED_MS + 10)).toBe("finalize");
    expect(currentRound(view)?.certificates.finality).toBe(false);
  });
});

describe("a validator whose state is unknown", () => {
  const alone = viewOf([entered()]);

  test.each([
    ["before the server responds", null],
    ["while the server is unreachable", false],
  ])("is not shown as connected %s", (_, online) => {
    expect(linkOf(alone, 2, { members: [], online })).toBe("unknown");
  });

  test("is shown without votes, head block or round-trip time", () => {
    const pictures = seatSummaries(viewOf([entered(), peerUp(1)]), { members: [], online: null });
    for (const { attested, votedFinal, hasCommitted, hasProposed, head, rttMs } of pictures)
      expect([attested, votedFinal, hasCommitted, hasProposed, head, rttMs]).toEqual([
        ...Array(4).fill(false),
        null,
        null,
      ]);
  });

  test("gets no head block from a synced block whose signatures this tab has not verified", () => {
    const view = viewOf([{ type: "final", block: block(1, { signers: null }), synced: true }]);
    expect(seatSummaries(view, { members: [], online: true }).map(({ head }) => head)).toEqual(Array(4).fill(null));
  });
});
