import { expect, test } from "vitest";
import { emptyRound } from "@/lib/trace/reduceRounds";
import {
  attestedByQuorum,
  block,
  counted,
  drawn,
  entered,
  proposed,
  tableOf,
  viewOf,
} from "@/lib/trace/testing/samples";
import type { TraceFact } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { roundSteps } from "./roundSteps";

test.each([
  ["a failed round", true],
  ["a round that has not failed", false],
])("the explanation of %s ends by saying that this tab missed the votes if the block came by sync", (_, hasFailed) => {
  const open = { ...viewOf([]), height: 1, rounds: [{ ...emptyRound(0, 0), enteredAt: 1 }] };
  const synced = { ...open, tip: { ...open.tip, height: 1 } };
  const [before, after] = [open, synced].map(
    (view) => roundSteps({ first: view, events: [], view, hasFailed }, view).steps,
  );
  expect(after?.slice(before?.length).map(({ text }) => text)).toEqual([
    "Then the table finalized block #1. This tab did not see the votes arrive.",
  ]);
});

const ATTESTED = [entered(), drawn(2), proposed(2), attestedByQuorum];
const FINAL = [
  ...[0, 1, 2].map((seat) => counted("finality", seat)),
  { type: "certified", certificate: { type: "finality", height: 1, round: 0 } },
  { type: "final", block: block(1), synced: false },
] as TraceFact[];
const FINAL_TEXT = "Ada, Ben and Cai voted for finality. Block #1 is final.";
const told = (view: View, last = view) => roundSteps({ first: view, events: [], view, hasFailed: view !== last }, last);

test("P28: a round whose block changes the validator set is described with the old set's names", () => {
  const seated: TraceFact = { type: "seated", from: 2, seat: 0, validators: tableOf(5).validators.slice(1), peers: [] };
  expect(told(viewOf([...ATTESTED, ...FINAL, seated])).steps.at(-1)?.text).toBe(FINAL_TEXT);
});

test("a round is not reported as failed if it finalizes its block after this tab has entered the next round", () => {
  const { failure, steps } = told(viewOf(ATTESTED), viewOf([...ATTESTED, entered(1), ...FINAL]));
  expect([failure, steps.at(-1)?.text]).toEqual([null, FINAL_TEXT]);
});

test("a round that this tab has left without a quorum of nullify votes is not called given up", () => {
  const { steps } = told(viewOf([entered()]), viewOf([entered(), entered(2)]));
  expect(steps.at(-1)?.text).toMatch(/did not see how this one ended/);
});
