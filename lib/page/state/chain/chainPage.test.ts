import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { TxId } from "@/lib/protocol/chain/ids";
import { type ChainPage, formatChainPage, parseChainPage } from "./chainPage";

const ID = "5a".repeat(32) as TxId;
const pages: fc.Arbitrary<ChainPage> = fc.oneof(
  fc.record({ type: fc.constant("block" as const), height: fc.nat() }),
  fc.constant({ type: "transaction" as const, id: ID }),
  fc.constant({ type: "beginning" as const, digits: "5a5a1" }),
  fc.constant({ type: "file" as const }),
);

describe("the URL parameter that selects a page of the block explorer", () => {
  test("round-trips through formatting and parsing", () => {
    fc.assert(
      fc.property(pages, (page) => {
        expect(parseChainPage(formatChainPage(page))).toEqual(page);
      }),
    );
  });

  test.each(["", "b", "b-1", "b1.2", "p3", `p3.${ID}0`, `b3.${ID}`, "files"])(
    "rejects the malformed value %j",
    (text) => {
      expect(parseChainPage(text)).toBeNull();
    },
  );

  test("a link to a proof opens its transaction", () => {
    expect(parseChainPage(`p3.${ID}`)).toEqual({ type: "transaction", id: ID });
  });
});
