import { expect, test } from "vitest";
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";
import { type IdsRecord, idsRecord } from "./idsRecord";

const ID = "ab".repeat(32);
const ids: Bytes = fromHex(ID + ID);

/** As they lie on disks: a store that has them must open. */
test.each<readonly [string, IdsRecord, string]>([
  ["of one block", { filled: [{ height: 258, count: 2 }], ids }, `0000000000000102${"00000040"}${ID}${ID}`],
  [
    "of several blocks",
    { filled: [7, 258].map((height) => ({ height, count: 1 })), ids },
    `01${"00000002"}0000000000000007${"00000001"}0000000000000102${"00000001"}${"00000040"}${ID}${ID}`,
  ],
])("a record with the transaction IDs %s encodes to the expected bytes, and decodes back", (_, record, hex) => {
  expect(toHex(idsRecord.encode(record))).toBe(hex);
  expect(idsRecord.decode(fromHex(hex))).toEqual({ ok: true, value: record });
});
