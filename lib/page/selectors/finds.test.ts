import { describe, expect, test } from "vitest";
import type { TxId } from "@/lib/protocol/chain/ids";
import { block, entered, viewOf } from "@/lib/trace/testing/samples";
import { findsAtOnce, keyOf, merged, type OwnText } from "./finds";

const MINE = `beef${"0".repeat(60)}` as TxId;
const WAITING = `cafe${"0".repeat(60)}` as TxId;
const own: readonly OwnText[] = [{ id: MINE, text: "pay Ada 5", status: { type: "pooled", own: true } }];
const view = viewOf([
  entered(),
  { type: "final", block: block(1), synced: false },
  { type: "final", block: block(2), synced: false },
  { type: "pooled", count: 1, ids: [WAITING], own: false, sizes: [0] },
]);
const { id } = block(2);
const name = (seat: number) => view.table?.validators[seat]?.name ?? "";
const found = (text: string) => findsAtOnce(text, view, own).map(keyOf);

describe("instant search results", () => {
  test.each<[string, readonly string[]]>([
    ["2", ["block 2"]],
    ["Block #2", ["block 2"]],
    ["3", []],
    [id.slice(0, 4), ["block 2"]],
    [`Block ${id}`, ["block 2"]],
    [name(1).toUpperCase(), ["seat 1"]],
    [`Seat 2, ${name(2)}`, ["seat 2"]],
    [view.table?.validators[3]?.signingKey ?? "", ["seat 3"]],
    ["cafe", [WAITING]],
    ["Transaction beef", [MINE]],
    ["pay ada", [MINE]],
    ["nobody", []],
    ["", []],
  ])("list exactly the blocks, validators and transactions that match the query %j", (text, keys) =>
    expect(found(text)).toEqual(keys),
  );

  test("are merged without duplicates, keeping the entry from the first list", () => {
    const short = { type: "transaction", id: MINE, height: 2, line: null } as const;
    const long = { ...short, line: "pay Ada 5" };
    expect(merged([long], [short, { type: "block", height: 1 }])).toEqual([long, { type: "block", height: 1 }]);
  });
});
