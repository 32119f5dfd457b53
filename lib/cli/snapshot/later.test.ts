import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { read } from "@/lib/sdk/responses";
import type { Ask } from "@/lib/sdk/verifying/gateway";
import { laterThan, laterWarning } from "./later";

/** A gateway whose only transaction is in block 12. */
const ask: Ask = async (form, _method, number) =>
  read(form, { number, transactions: Number(number) === 12 ? ["0xab"] : [] });

test("a snapshot lacks the transactions after its block, and empty blocks are no loss", async () => {
  const later = await Promise.all([laterThan(12, 20, ask), laterThan(12, 11, ask), laterThan(11, 12, ask)]);
  expect(later).toEqual([null, null, { blockNumber: 12, transactions: ["0xab"], isComplete: true }]);
  expect(laterWarning(present(later[2], "a loss"))).toContain("lacks 1 final transaction:\n  0xab\n");
});

test("blocks that were too many to read count as a loss", async () => {
  expect(await laterThan(12, 1_000, ask)).toEqual({ blockNumber: 1_000, transactions: [], isComplete: false });
});
