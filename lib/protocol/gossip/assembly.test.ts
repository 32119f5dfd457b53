import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { Header } from "@/lib/protocol/chain/header";
import type { BlockId, TxId } from "@/lib/protocol/chain/ids";
import { hashOf, sampleHeader, seededDraw, unsaltedTx } from "@/lib/protocol/chain/testing/samples";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { type Assembly, assembled, begin, bodyIn, createAssembly, supply } from "./assembly";

const HEADER: Header = sampleHeader(seededDraw(1));
const blockId = (name: string): BlockId => hashOf<BlockId>(`block ${name}`);
const idOf = (name: string): TxId => hashOf<TxId>(name);
const txOf = (name: string): Transaction => unsaltedTx(Uint8Array.from(Buffer.from(name)));
const content = (names: string) => ({ header: HEADER, txIds: [...names].map(idOf) });
const nothing = () => undefined;
const knows = (names: string) => (id: TxId) =>
  [...names].map((name) => [idOf(name), txOf(name)] as const).find(([known]) => known === id)?.[1];

const bodyOf = (assembly: Assembly, name: string): string | undefined =>
  assembled(assembly, blockId(name))
    ?.body.map(({ payload }) => Buffer.from(payload).toString())
    .join("");

describe("P8: block assembly", () => {
  test("combines known and arriving transactions in block order", () => {
    const assembly = createAssembly();
    expect(begin(assembly, blockId("x"), content("abcd"), knows("bd"))).toEqual([idOf("a"), idOf("c")]);
    expect(bodyOf(assembly, "x")).toBeUndefined();
    expect(supply(assembly, idOf("c"), txOf("c"))).toEqual([]);
    expect(supply(assembly, idOf("a"), txOf("a")).map((block) => block.blockId)).toEqual([blockId("x")]);
    expect(bodyOf(assembly, "x")).toBe("abcd");
  });

  test("completes at once if all transactions are known or the block is empty", () => {
    const assembly = createAssembly();
    expect(begin(assembly, blockId("x"), content("ab"), knows("ab"))).toEqual([]);
    expect(begin(assembly, blockId("y"), content(""), nothing)).toEqual([]);
    expect([bodyOf(assembly, "x"), bodyOf(assembly, "y")]).toEqual(["ab", ""]);
  });

  test("can start from a block ID, before the header and the transaction IDs arrive", () => {
    const assembly = createAssembly();
    begin(assembly, blockId("x"), null, nothing);
    expect(bodyOf(assembly, "x")).toBeUndefined();
    expect(begin(assembly, blockId("x"), content("a"), nothing)).toEqual([idOf("a")]);
  });

  test("supplies one transaction to all blocks that are waiting for it", () => {
    const assembly = createAssembly();
    for (const [name, names] of [
      ["x", "ab"],
      ["y", "b"],
      ["z", "cb"],
    ] as const)
      begin(assembly, blockId(name), content(names), nothing);
    expect(supply(assembly, idOf("b"), txOf("b")).map((block) => block.blockId)).toEqual([blockId("y")]);
    expect(supply(assembly, idOf("a"), txOf("a")).map((block) => block.blockId)).toEqual([blockId("x")]);
    expect(bodyIn(assembly, idOf("b"))).toEqual(txOf("b"));
    expect([bodyIn(assembly, idOf("c")), assembly.missing.size]).toEqual([undefined, 1]);
  });

  test("ignores a second start, and unneeded or repeated transactions", () => {
    const assembly = createAssembly();
    begin(assembly, blockId("x"), content("a"), nothing);
    expect(begin(assembly, blockId("x"), content("b"), nothing)).toEqual([]);
    expect(supply(assembly, idOf("b"), txOf("b"))).toEqual([]);
    expect(supply(assembly, idOf("a"), txOf("a"))).toHaveLength(1);
    expect(supply(assembly, idOf("a"), txOf("a"))).toEqual([]);
    expect(bodyOf(assembly, "x")).toBe("a");
  });
});

test("P8: in any arrival order, a block is complete exactly when its last transaction arrives", () => {
  const names = fc.uniqueArray(fc.constantFrom(..."abcdefgh"), { maxLength: 6 }).map((it) => it.join(""));
  const arrivals = fc.shuffledSubarray([..."abcdefgh"], { minLength: 0 });
  fc.assert(
    fc.property(fc.array(names, { maxLength: 4 }), names, arrivals, (blocks, known, order) => {
      const assembly = createAssembly();
      const here = new Set(known);
      for (const [i, block] of blocks.entries()) begin(assembly, blockId(`${i}`), content(block), knows(known));
      for (const name of order) {
        const completed = supply(assembly, idOf(name), txOf(name)).map((block) => block.blockId);
        const before = new Set(here);
        here.add(name);
        const expected = blocks.flatMap((block, i) =>
          [...block].every((it) => here.has(it)) && ![...block].every((it) => before.has(it)) ? [blockId(`${i}`)] : [],
        );
        expect(completed.toSorted()).toEqual(expected.toSorted());
      }
      for (const [i, block] of blocks.entries())
        expect(bodyOf(assembly, `${i}`)).toBe([...block].every((it) => here.has(it)) ? block : undefined);
    }),
    { numRuns: 200 },
  );
});
