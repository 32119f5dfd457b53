import { expect, test } from "vitest";
import { DEDUP_WINDOW } from "@/lib/protocol/chain/params";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { createTestNode } from "@/lib/validator/machine/testing/testNode";

const DAY_MS = 86_400_000;

test("P41: a motion ends after 7 days, and a vouch for any seat after 365", () => {
  const validator = createTestNode({ params: { dedupWindow: DEDUP_WINDOW } });
  const amendment = { values: [{ name: "maxBlockTxs", value: 77 }], keys: [] };
  validator.settle(validator.dispatch({ type: "wish", wish: { type: "amend", amendment } }));
  validator.settle(validator.dispatch({ type: "vouch", key: hashOf("newcomer"), seat: "any" }));
  function storedAfter(ms: number) {
    validator.wait(ms);
    validator.settle(validator.dispatch({ type: "timer", timer: { type: "seating" }, lateMs: 0 }));
    return validator.tables.requests?.items.map(({ request }) => request.type);
  }
  expect([7 * DAY_MS - 1, 1, 358 * DAY_MS].map(storedAfter)).toEqual([["vouch", "motion"], ["vouch"], []]);
});
