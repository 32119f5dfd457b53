import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { hexId } from "@/lib/protocol/chain/testing/samples";
import { failureOf } from "@/lib/trace/selectors/failure";
import { block, counted, drawn, entered, heard, proposed, viewOf } from "@/lib/trace/testing/samples";
import type { TraceFact } from "@/lib/trace/trace";
import { describeUnseenFailure, failureStory } from "./failureStory";

const givenUp = (reason: 1 | 2 | 5) => [
  ...[1, 2, 3].map((seat) => counted("nullify", seat, { reason })),
  entered(1, "nullified"),
];

test.each([
  [
    "the committer whose VRF commitment is missing",
    [],
    1,
    "Ada was the committer, but its VRF commitment did not arrive, so no proposer was drawn.",
  ],
  [
    "the proposer whose block is missing",
    [drawn(2)],
    2,
    "The VRF commitment of Ada drew Cai to propose, but no block arrived.",
  ],
  [
    "the validators whose attestations are missing",
    [drawn(2), proposed(2), counted("attest", 0), counted("attest", 2)],
    5,
    "Cai proposed a block, but it got only 2 of the 3 signatures that it needed. None arrived from Ben and Dee.",
  ],
] as const)("the explanation of a failed round names %s", (_, facts, reason, cause) => {
  expect(failureStory(viewOf([entered(), ...facts]))).toBeNull();
  expect(causeAfter(...facts, ...givenUp(reason))).toBe(cause);
});

function causeAfter(...facts: Parameters<typeof viewOf>[0]): string {
  const view = viewOf([entered(), ...facts]);
  return failureOf(view, present(view.rounds[0], "the failed round")).cause;
}

test("the stated cause of a failed round agrees with the messages that this tab received", () => {
  expect(causeAfter(drawn(2), ...givenUp(1))).toBe(
    "Ada was the committer, but its VRF commitment did not arrive at the others in time, or they refused it.",
  );
  expect(causeAfter(drawn(2), proposed(2), ...givenUp(2))).toMatch(/no block arrived at the others in time\.$/);
  expect(causeAfter(...givenUp(2))).toBe("The VRF commitment of Ada drew a proposer, but no block arrived.");
  expect(causeAfter(...givenUp(5))).toMatch(/^A validator proposed a block/);
});

test("the explanation of the last failed round names the paused validator", () => {
  const view = viewOf([entered(), drawn(2), ...givenUp(2)]);
  expect(failureStory(view, [2])).toMatchObject({ text: "no proposal from Cai. Cai is paused.", isStuck: false });
});

const TIMED_OUT = [{ type: "pass", ms: 8_000 }, counted("nullify", 0, { reason: 2 })] as const;

test("without a quorum, a round that has timed out is reported as failed and stuck", () => {
  const view = viewOf([entered(), drawn(2), ...TIMED_OUT]);
  expect(failureStory(view, [2])).toBeNull();
  expect(failureStory(viewOf([entered(), drawn(2)]), [2], true)).toBeNull();
  expect(failureStory(view, [2], true)).toMatchObject({
    isStuck: true,
    text: "The VRF commitment of Ada drew Cai to propose, but no block arrived. Cai is paused. The round cannot end until 3 validators vote.",
  });
});

test("for a synced block that was finalized after round 0, the page says that a round failed which this tab did not see", () => {
  const words = (finalRound: number) =>
    describeUnseenFailure(viewOf([{ type: "final", block: block(1, { finalRound }), synced: true }]));
  expect([0, 1].map(words)).toEqual([null, "A round of #1 failed, but this tab has no recording of it."]);
});

const forB = (seat: number) => ({ ...counted("attest", seat), blockId: hexId(0xb0) }) as TraceFact;
const accused: TraceFact = { type: "accused", height: 1, round: 0, seat: 2 };

test("if attestations are split between two blocks, the explanation blames the proposer only if it proposed both", () => {
  const begun = [drawn(2), proposed(2), counted("attest", 0), counted("attest", 2)];
  expect(causeAfter(...begun, forB(1), forB(3), accused, ...givenUp(5))).toBe(
    "Cai proposed two blocks: Ada and Cai attested block A; Ben and Dee attested block B. No block got the 3 signatures that it needed in time. This tab has proof that Cai signed twice.",
  );
  expect(causeAfter(...begun, forB(1), ...givenUp(5))).toMatch(/^The attestations named different blocks: /);
});

test("a failed round is blamed on an invalid commitment or proposal only if the round's committer or proposer sent it", () => {
  const bad = (kind: string, from: number) => ({ ...heard(from, false), kind }) as TraceFact;
  expect(causeAfter(bad("commitment", 0), ...givenUp(1))).toMatch(/commitment failed verification and was refused/);
  expect(causeAfter(bad("commitment", 1), ...givenUp(1))).toMatch(/commitment did not arrive/);
  expect(causeAfter(drawn(2), bad("proposal", 2), ...givenUp(2))).toMatch(/block was refused: it failed verification/);
  expect(causeAfter(drawn(2), bad("proposal", 1), ...givenUp(2))).toMatch(/no block arrived\.$/);
});

test("with three validators, an attestation of a second block is blamed on the proposer only given evidence against it", () => {
  const facts = [entered(), drawn(2), proposed(2), counted("attest", 0), counted("attest", 2), forB(1)];
  const seatAfter = (...more: TraceFact[]) => {
    const view = viewOf([...facts, counted("nullify", 0, { reason: 5 }), ...more], { n: 3 });
    return failureOf(view, present(view.rounds[0], "the round")).seat;
  };
  expect([seatAfter(), seatAfter({ ...accused, seat: 1 }), seatAfter(accused)]).toEqual([null, null, 2]);
});

test("P5: the page calls an unverifiable VRF commitment “invalid” only if the previous block was final in round 0, else “refused”", () => {
  const wordsAfter = (finalRound: number) => {
    const atTwo = [{ ...heard(1, false), kind: "commitment" }, counted("nullify", 0)].map((it) => ({
      ...it,
      height: 2,
    }));
    const parent: TraceFact = { type: "final", block: block(1, { finalRound }), synced: false };
    const view = viewOf([parent, entered(0, "decided", 2), ...(atTwo as TraceFact[])]);
    return failureOf(view, present(view.rounds[0], "the round")).words;
  };
  expect([0, 1].map(wordsAfter)).toEqual(["an invalid commitment from Ben", "a refused commitment from Ben"]);
});

test("a rejected block is blamed only on the validator that proposed it", () => {
  const refused = (code: string, byte = 0x9f) =>
    ({ type: "refused", height: 1, round: 0, blockId: hexId(byte), code, detail: code }) as TraceFact;
  const carried = { ...proposed(3, { round: 1, carriedFrom: 0 }), blockId: hexId(0xb0) } as TraceFact;
  const view = viewOf([entered(), drawn(2), ...givenUp(2), carried, refused("bad-log", 0xb0)]);
  expect(view.rounds.map((it) => it.refused?.code)).toEqual([undefined, "bad-log"]);
  const outOfTurn = refused("wrong-proposer", 0xb0);
  expect(causeAfter(drawn(2), proposed(2), refused("bad-log"), outOfTurn, ...givenUp(2))).toMatch(/refused: bad-log/);
  const behind = viewOf([entered(), drawn(2), proposed(2), refused("unjustified"), ...givenUp(2)]);
  expect(failureStory(behind)?.text).toBe("a refused proposal from Cai.");
});

test("a tab that has attested before a reload does not say that the commitment was missing", () => {
  expect(causeAfter(counted("attest", 0), ...givenUp(1))).toMatch(/^A validator proposed a block, but it got only 1 /);
});

const nullifies = (reason: 1 | 2 | 3 | 4 | 5, ...seats: number[]) =>
  seats.map((it) => counted("nullify", it, { reason }));

function failureOfValidBlock(...votes: TraceFact[]) {
  const view = viewOf([entered(), drawn(1), proposed(1), counted("attest", 0), ...votes]);
  return failureOf(view, present(view.rounds[0], "the round"));
}

test.each([1, 2, 3, 4] as const)("one voter's reason %i blames no leader whose block this tab has attested", (lie) => {
  expect(failureOfValidBlock(...nullifies(lie, 3)).seat).toBeNull();
  expect(failureOfValidBlock(...nullifies(lie, 3), ...nullifies(5, 0))).toMatchObject({ seat: null, reason: 5 });
});

test.each([
  [1, "others lacked the commitment of Ada"],
  [2, "others lacked the proposal of Ben"],
  [3, "a refused proposal from Ben"],
] as const)("reason %i of several voters does not deny what this tab has verified", (reason, words) => {
  const failure = failureOfValidBlock(...nullifies(reason, 2, 3));
  expect(failure.words).toBe(words);
  expect(failure.isAccused).not.toBe(true);
});

test("a proposal is called missing only by a validator that lacked it at its deadline", () => {
  const wordsAfter = (...facts: TraceFact[]) => {
    const view = viewOf([entered(), ...facts]);
    return failureOf(view, present(view.rounds[0], "the round")).words;
  };
  const split = [...nullifies(5, 0, 1), ...nullifies(2, 2, 3)];
  expect(wordsAfter(drawn(0), proposed(0), counted("attest", 0), ...split)).toBe("others lacked the proposal of Ada");
  expect(wordsAfter(drawn(1), ...nullifies(2, 0, 2, 3), proposed(1))).toBe("no proposal from Ben in time");
});
