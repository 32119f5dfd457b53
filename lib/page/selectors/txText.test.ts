import { expect, test } from "vitest";
import { block, txId, viewOf } from "@/lib/trace/testing/samples";
import { finalIn } from "./txText";

test("a transaction in a recent block is reported as final, with its height and its index among all transactions", () => {
  const view = viewOf([
    { type: "final", block: block(1, { txIds: [txId(7), txId(8)], txCount: 2, logSize: 5 }), synced: false },
  ]);
  expect(finalIn(view, txId(8))).toEqual({ type: "final", height: 1, index: 4 });
  expect(finalIn(view, txId(9))).toBeNull();
});
