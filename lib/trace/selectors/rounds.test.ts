import { describe, expect, test } from "vitest";
import { STARTED_MS } from "@/lib/protocol/chain/testing/samples";
import { phaseOf } from "@/lib/trace/phase";
import {
  attestedByQuorum,
  counted,
  drawn,
  EXITED_IDLE,
  entered,
  IDLE,
  proposed,
  viewOf,
} from "@/lib/trace/testing/samples";
import type { RoundView } from "@/lib/trace/view";
import { failureOf } from "./failure";
import {
  describeMissingVote,
  failedRound,
  failedRounds,
  formatList,
  lastFailed,
  nextChangeMs,
  tallyOf,
} from "./rounds";

const failing = (...steps: Parameters<typeof viewOf>[0]) => {
  const view = viewOf([entered(0), ...steps, entered(1, "nullified")]);
  const [round] = failedRounds(view);
  return round === undefined ? undefined : failureOf(view, round);
};

describe("round descriptions", () => {
  test.each<[string, Parameters<typeof viewOf>[0]]>([
    ["no commitment from Ada", [counted("nullify", 1, { reason: 1 }), counted("nullify", 2, { reason: 1 })]],
    ["no proposal from Cai", [drawn(2), counted("nullify", 1, { reason: 2 }), counted("nullify", 3, { reason: 6 })]],
    ["a refused proposal from Cai", [drawn(2), proposed(2), counted("nullify", 1, { reason: 3 })]],
    ["the block's transactions were missing", [drawn(2), proposed(2), counted("nullify", 1, { reason: 4 })]],
    [
      "only 2 of 3 signatures",
      [drawn(2), proposed(2), counted("attest", 0), counted("attest", 2), counted("nullify", 1, { reason: 5 })],
    ],
    [
      "the signatures came too late",
      [
        drawn(2),
        proposed(2),
        ...[0, 1, 2].map((seat) => counted("attest", seat)),
        counted("nullify", 3, { reason: 5 }),
      ],
    ],
    ["the others had given it up", [counted("nullify", 1, { reason: 6 })]],
    ["the others had given it up", []],
  ])("P10: the cause of a failed round is given as “%s”", (words, steps) =>
    expect(failing(...steps)?.words).toBe(words),
  );

  test("P11: a round that was attested but not finalized reports too few finality votes", () => {
    const attested = [0, 1, 2].map((seat) => counted("attest", seat));
    const words = failing(drawn(2), proposed(2), ...attested, attestedByQuorum, counted("finality", 0))?.words;
    expect(words).toBe("only 1 of 3 finality votes");
  });

  test("the last round that failed is remembered beyond its height", () => {
    expect(lastFailed(viewOf([entered(0)]))).toBeNull();
    const failing = [entered(0), counted("nullify", 1, { reason: 1 }), entered(1, "nullified")] as const;
    const now = viewOf(failing);
    const later = viewOf([...failing, entered(0, "decided", 2)]);
    for (const view of [now, later]) {
      expect(lastFailed(view)).toMatchObject({ height: 1, round: { round: 0 } });
      expect(failedRound(view, 1, 0)?.nullified).toHaveLength(1);
      expect(failedRound(view, 2, 0)).toBeUndefined();
    }
    expect(
      lastFailed(viewOf([entered(0), counted("nullify", 1), entered(0, "decided", 2), entered(1, "nullified", 2)])),
    ).toMatchObject({ height: 2 });
  });

  test("a tally counts each validator once, and lists the validators that have not voted", () => {
    const view = viewOf([
      entered(),
      drawn(2),
      proposed(2),
      counted("attest", 0),
      counted("attest", 0),
      counted("attest", 2),
    ]);
    const tally = tallyOf(view, view.rounds[0]?.attested ?? []);
    expect(tally).toEqual({ count: 2, need: 3, of: 4, isReached: false, missing: [1, 3] });
  });

  test("no validator is listed as missing before its vote is due, or once there is a quorum", () => {
    const attested = [drawn(2), proposed(2), ...[0, 1, 2].map((seat) => counted("attest", seat))];
    const said = (steps: Parameters<typeof viewOf>[0], isOver = false) => {
      const view = viewOf([entered(), ...steps]);
      const [round] = view.rounds as [RoundView];
      return [describeMissingVote(view, round, "attest", isOver), describeMissingVote(view, round, "finality", isOver)];
    };
    expect(said([])).toEqual(["expected once a block is proposed", "expected once a quorum has attested"]);
    expect(said([], true)).toEqual(["none expected", "none expected"]);
    const begun = [drawn(2), proposed(2), counted("attest", 0), counted("attest", 2)];
    expect(said(begun)[0]).toBe("waiting for Ben and Dee");
    expect(said(begun, true)[0]).toBe("none seen from Ben and Dee");
    expect(said([...attested, attestedByQuorum])).toEqual([
      "signed by Ada, Ben and Cai",
      "waiting for Ada, Ben, Cai and Dee",
    ]);
    expect(said([...attested, counted("attest", 3)])[0]).toBe("all have signed");
    expect(said([...begun, attestedByQuorum], true)[0]).toBe("a quorum signed; this tab saw fewer votes");
  });

  test("P11: a quorum of finality votes in a failed round is reported as late, not as too few", () => {
    const votes = [0, 1, 2, 3].flatMap((seat) => [counted("attest", seat), counted("finality", seat)]);
    expect(failing(drawn(2), proposed(2), ...votes, attestedByQuorum)?.words).toBe("the finality votes came too late");
  });

  test("a vote for a round that this tab has not entered does not change the current round", () => {
    const view = viewOf([entered(0), counted("nullify", 3, { round: 1 })]);
    expect(failedRounds(view)).toEqual([]);
    expect(phaseOf(view, STARTED_MS + 2)).toBe("clearing");
  });

  test("a round that this tab jumped over has its scheduled committer, and is not reported as failed", () => {
    const jump = [entered(0), counted("attest", 3, { round: 1 }), entered(2)] as const;
    const now = viewOf(jump);
    expect(now.rounds.map(({ committer }) => committer)).toEqual([0, 1, 2]);
    for (const view of [now, viewOf([...jump, entered(0, "decided", 2)])]) {
      expect(failedRound(view, 1, 0)).toBeDefined();
      expect(failedRound(view, 1, 1)).toBeUndefined();
    }
  });

  test("a vote for a round that this tab never entered adds no failed round to a finalized height", () => {
    expect(viewOf([entered(0), counted("nullify", 3, { round: 1 }), entered(0, "decided", 2)]).failed).toEqual([]);
  });

  test("P14: an idle table is not shown as waiting for a proposal until a block is due", () => {
    const idle = viewOf([IDLE, drawn(2)]);
    const entered = STARTED_MS + 1;
    expect(phaseOf(idle, entered + 59_999)).toBe("rest");
    expect(nextChangeMs(idle, entered + 1_000)).toBe(59_000);
    expect(phaseOf(idle, entered + 60_000)).toBe("propose");
    expect(phaseOf(viewOf([IDLE, drawn(2), EXITED_IDLE]), entered + 2_000)).toBe("propose");
  });

  test.each([
    ["in 1 s", 0, 1_000],
    ["in 1 ms", 999, 1],
    ["in 3 s", 1_000, 3_000],
    ["in 4 s", 4_000, 4_000],
    ["in 1 ms", 7_999, 1],
    ["no more, as the round has timed out", 8_000, null],
  ])("the next timed change of the displayed phase, $1 ms into a round, is due %s", (_, ms, next) => {
    const view = viewOf([entered()]);
    expect(nextChangeMs(view, STARTED_MS + 1 + ms)).toBe(next);
  });

  test.each([
    [[], "nobody"],
    [["Ada"], "Ada"],
    [["Ada", "Ben"], "Ada and Ben"],
    [["Ada", "Ben", "Cai"], "Ada, Ben and Cai"],
  ])("the names %j are joined as %j", (words, sentence) => expect(formatList(words)).toBe(sentence));
});
