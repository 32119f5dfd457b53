import { describe, expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import type { Receipt } from "@/lib/protocol/chain/proof";
import { hashOf } from "@/lib/protocol/chain/testing/samples";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { referenceInclusion } from "@/lib/protocol/merkle/testing/reference";
import { bundleToText } from "./bundle";
import { entryOf, proofFromText, verifyProof } from "./proofFile";
import { receiptFromText, receiptToText, verifyReceipt } from "./receipt";
import type { CheckStep } from "./steps";
import { growingChain, leavesOf } from "./testing/growingChain";
import proofVersion1 from "./testing/proofVersion1.json";
import { realChain, txOf } from "./testing/realChain";
import { receiptOf } from "./testing/receipts";

const chain = await growingChain();
for (const texts of [["a", "b"], [], ["c", "d", "e"], ["f"]]) await chain.add(texts.map((text) => txOf(text, 7)));
const verifier = createVerifier(crypto.subtle);
const receipt = receiptOf(chain, 3, 1, 1);
const file = receiptToText(receipt);

async function check(given: Receipt): Promise<readonly [boolean, CheckStep | undefined]> {
  const steps: CheckStep[] = [];
  const holds = await verifyReceipt(
    given,
    verifier,
    () => 0,
    (step) => steps.push(step),
  );
  return [holds, steps.at(-1)];
}

test("a gateway's whole response for a final transaction parses as a receipt, unless a field is unknown or contradicts the receipt", () => {
  const { txId: id, height, index } = receipt;
  const saved = (more: object) =>
    proofFromText(JSON.stringify({ id, type: "final", height, index, receipt: JSON.parse(file), ...more }));
  for (const more of [{}, { duplicate: false }]) expect(saved(more)).toEqual({ ok: true, value: receipt });
  for (const more of [{ id: hashOf("another") }, { height: 1 }, { index: 0 }, { paid: 100 }])
    expect(saved(more)).toEqual({ ok: false, error: expect.stringContaining("next to the receipt") });
});

describe("a receipt", () => {
  test.each([
    [1, 0, 0],
    [1, 1, 3],
    [3, 0, 0],
    [3, 2, 1],
    [4, 0, 0],
  ])(
    "for block %i, position %i, with a certificate from %i blocks later, verifies",
    async (height, position, descent) => {
      const found = `transaction ${position} of ${chain.blocks[height - 1]?.header.txCount} in block ${height}`;
      expect(await check(receiptOf(chain, height, position, descent))).toEqual([
        true,
        expect.objectContaining({ name: "place", found }),
      ]);
    },
  );

  const other = receiptOf(chain, 1, 0);
  const CHANGES: readonly (readonly [string, Partial<Receipt>, CheckStep["name"], string])[] = [
    ["another network", { networkId: hashOf("another") }, "acknowledgements", "want"],
    ["another block's headers", { headers: other.headers }, "certificate", "got a certificate of height 4"],
    ["a gap in its headers", { headers: [...receipt.headers, ...other.headers] }, "parent link", "want 2"],
    ["another transaction", { tx: other.tx }, "transaction id", "got "],
    ["another id", { txId: other.txId }, "transaction id", "want"],
    ["another index", { index: 2 }, "inclusion", "got "],
    ["another receipt's path", { path: other.path }, "inclusion", "want"],
    ["another height", { height: 4 }, "place", "got height 4, want 3"],
    ["another position", { position: 0 }, "place", "got position 0, want 1"],
  ];
  test.each(CHANGES)(
    "with %s is refused, and the result names the check that failed",
    async (_what, change, name, found) => {
      expect(await check({ ...receipt, ...change })).toEqual([
        false,
        expect.objectContaining({ name, ok: false, found: expect.stringContaining(found) }),
      ]);
    },
  );

  test("is refused if it proves inclusion under a later block's root instead of the transaction's own block", async () => {
    const later = receiptOf(chain, 3, 0);
    const entry = { tx: other.tx, txId: other.txId, index: 0, position: 0 };
    const wrong = { ...later, ...entry, path: referenceInclusion(0, leavesOf(chain.blocks.slice(0, 3))) };
    expect(await check(wrong)).toEqual([false, expect.objectContaining({ name: "place" })]);
  });
});

describe("a receipt's file", () => {
  const fields = JSON.parse(file) as Readonly<Record<string, unknown>>;
  test.each<readonly [string, string]>([
    ["as it was written", file],
    ["with indentation, as on Windows", `${JSON.stringify(fields, null, "\t").replaceAll("\n", "\r\n")}\r\n`],
    ["with its fields in another order", JSON.stringify(Object.fromEntries(Object.entries(fields).toReversed()))],
    ["with escapes", file.replace("/", "\\/").replace('"tx"', '"\\u0074x"')],
    ["with the height 3 written as 3.0", file.replace('"height":3', '"height":3.0')],
  ])("is parsed %s", (_what, text) => {
    expect(proofFromText(text)).toEqual({ ok: true, value: receipt });
  });

  test("is parsed with the byte order mark that a user of the SDK has left in its text", () => {
    expect(receiptFromText(`\uFEFF${file}`)).toEqual({ ok: true, value: receipt });
  });

  test.each<readonly [string, string, string]>([
    ["an unknown field", file.replace(/\}$/, ',"paidTo":"ada"}'), "got paidTo, want no such field"],
    ["an extra nested field", file.replace('"salt"', '"to":"ada","salt"'), "got tx.to, want no such field"],
    ["a field twice", file.replace("{", '{"height":9,'), "got height twice, want each field once"],
    ["an escaped duplicate field", file.replace("{", '{"\\u0068eight":9,'), "got height twice"],
    ["a duplicate nested field", file.replace('"salt"', '"namespace":8,"salt"'), "got namespace twice"],
    ["no position field", file.replace('"position":1,', ""), "got position none, want an integer"],
    ["a text for a number", file.replace('"height":3', '"height":"3"'), 'got height "3", want an integer'],
    ["digits in upper case", file.replace(/"txId":"\w+"/, (id) => id.toUpperCase().replace("TXID", "txId")), "want 64"],
    ["another version", file.replace("receipt/2", "receipt/3"), "want roundtable-receipt/2"],
    ["too many headers", JSON.stringify({ ...fields, headers: Array(17).fill({}) }), "want a list of at most 16"],
    ["no headers", JSON.stringify({ ...fields, headers: [] }), "got no headers"],
    ["too many values", `[${"0,".repeat(250_000)}0]`, "too many JSON values, want at most 250000"],
    ["more than a MiB", file + " ".repeat(2 ** 20), "want at most 1048576"],
    ["nothing", " ", "got nothing"],
    ["a JSON array", "[1]", "got [1], want an object"],
    ["invalid JSON", "{", "invalid JSON"],
  ])("is refused if it contains %s", (_what, text, why) => {
    const read = receiptFromText(text);
    expect(read.ok ? "accepted" : read.error).toContain(why);
  });

  test("in the older proof format is still parsed and verified", async () => {
    const bundle = present((await realChain()).bundles[2], "a third transaction");
    const read = proofFromText(bundleToText(bundle));
    if (!read.ok) throw new Error(read.error);
    expect(entryOf(read.value)).toEqual(bundle);
    expect(
      await verifyProof(
        read.value,
        verifier,
        () => 0,
        () => undefined,
      ),
    ).toBe(true);
  });
});

test("a proof file of version 1 that release 1.8.0 wrote is verified, and written again unchanged", async () => {
  const read = proofFromText(JSON.stringify(proofVersion1));
  if (!read.ok) throw new Error(read.error);
  expect(await verifyProof(read.value, verifier, Date.now, () => undefined)).toBe(true);
  expect(JSON.parse(bundleToText(entryOf(read.value)))).toEqual({ ...proofVersion1, format: "roundtable-proof/1" });
});
