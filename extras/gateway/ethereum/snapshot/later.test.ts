import { expect, test } from "vitest";
import type { Ask } from "@/extras/sdk/ethereum/verifying/gateway";
import { read } from "@/extras/sdk/responses";
import { present } from "@/lib/base/assert";
import { laterThan, laterWarning } from "./later";

/** A gateway whose only transaction is in block 12. */
const ask: Ask = async (form, _method, number) =>
  read(form, { number, transactions: Number(number) === 12 ? ["0xab"] : [] });

test("an outdated snapshot gets a warning that lists the transactions it lacks, but no warning if it lacks only empty blocks", async () => {
  const later = await Promise.all([laterThan(12, 20, ask), laterThan(12, 11, ask), laterThan(11, 12, ask)]);
  expect(later).toEqual([null, null, { blockNumber: 12, transactions: ["0xab"], isComplete: true }]);
  expect(laterWarning(present(later[2], "a loss"))).toContain("lacks 1 final transaction:\n  0xab\n");
});

test("if too many blocks follow a snapshot to read them all, the list of missing transactions is marked incomplete", async () => {
  expect(await laterThan(12, 1_000, ask)).toEqual({ blockNumber: 1_000, transactions: [], isComplete: false });
});
