import { expect, test } from "vitest";
import { shownRound } from "@/lib/trace/selectors/shownRound";
import { block, counted, drawn, entered, proposed, viewOf } from "@/lib/trace/testing/samples";
import type { TraceFact } from "@/lib/trace/trace";
import { phaseCards } from "./phaseCards";

function cardsAfter(lingers: boolean, ...facts: TraceFact[]) {
  const view = viewOf([entered(), drawn(2), ...facts]);
  return phaseCards(shownRound(view, lingers), view, "clearing");
}

test("the cards stay with a final round for as long as the headline does", () => {
  const final: TraceFact = { type: "final", block: block(1, { finalRound: 0 }), synced: false };
  const facts = [proposed(2), final, entered(0, "decided", 2)];
  expect(cardsAfter(true, ...facts)).toMatchObject({
    step: "finalize",
    notes: { commit: "Ada", propose: "Cai", attest: "quorum", finalize: "quorum" },
  });
  expect(cardsAfter(false, ...facts)).toMatchObject({ step: "clearing", notes: { commit: "Ben", propose: "" } });
});

test("no card is marked while a failed round is shown", () => {
  expect(cardsAfter(true, counted("nullify", 0, { reason: 2 }), entered(1, "nullified"))).toMatchObject({
    step: null,
    failed: { height: 1, round: 0, words: "no proposal from Cai" },
  });
});
