/** The files in testing/ freeze the formats of genesis version 3: never regenerate them. */
import { expect, test } from "vitest";
import { blockIdOf } from "@/lib/protocol/chain/header";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { bundleToText } from "./bundle";
import { entryOf, proofFromText, verifyProof } from "./proofFile";
import { receiptFromJson, receiptToText } from "./receipt";
import proof from "./testing/proofVersion3.json";
import receipt from "./testing/receiptVersion3.json";

const BLOCK_ID = "0e95887076edcb667cbd5c57814d866d78309657435db8bde3a1477102b1270a";

test.each([
  ["receipt", receipt],
  ["proof file", proof],
])("a saved %s proves a transaction whose index is above 2^32", async (_, file) => {
  const read = proofFromText(JSON.stringify(file));
  if (!read.ok) throw new Error(read.error);
  expect(await verifyProof(read.value, createVerifier(), Date.now, () => undefined)).toBe(true);
  const entry = entryOf(read.value);
  expect(entry).toMatchObject({ index: 2 ** 32 + 1, header: { version: 3, logSize: 2 ** 32 + 2 } });
  expect(entry.sealed.genesis).toMatchObject({ version: 3, params: { dedupWindow: 1_024 } });
  expect(blockIdOf(entry.header)).toBe(BLOCK_ID);
  expect(JSON.parse(bundleToText(entry))).toEqual(proof);
});

test("a saved receipt is unchanged after parsing and serializing", () => {
  const read = receiptFromJson(receipt);
  expect(read.ok && JSON.parse(receiptToText(read.value))).toEqual(receipt);
});

test.each([
  [
    "version 3 data labelled as an older receipt format",
    { ...receipt, format: "roundtable-receipt/2" },
    /want roundtable-receipt\/3/,
  ],
  ["version 3 data labelled as an older proof format", { ...proof, format: "roundtable-proof/1" }, /do not match/],
  ["no header version", { ...receipt, headers: [{ ...receipt.headers[0], version: undefined }] }, /logSize/],
  ["a transaction index beyond the safe integers", { ...receipt, index: 2 ** 53 }, /got index 9007199254740992/],
])("a file with %s is refused", (_, file, why) => {
  expect(proofFromText(JSON.stringify(file))).toEqual({ ok: false, error: expect.stringMatching(why) });
});
