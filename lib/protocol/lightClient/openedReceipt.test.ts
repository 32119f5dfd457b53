/** testing/receiptVersion4.json and receiptAmended.json freeze the format: never regenerate them. */
import { expect, test } from "vitest";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { isOpened, openedReceiptToText } from "./openedReceipt";
import { openedPayloadOf, proofFromText, verifyProof } from "./proofFile";
import amended from "./testing/receiptAmended.json";
import other from "./testing/receiptVersion3.json";
import saved from "./testing/receiptVersion4.json";

/** The first complaint about a file, or null. */
async function errorOf(json: object): Promise<string | null> {
  const read = proofFromText(JSON.stringify(json));
  if (!read.ok) return read.error;
  let found = "";
  const holds = await verifyProof(read.value, createVerifier(), Date.now, (step) => {
    found = step.found;
  });
  return holds ? null : found;
}

test.each([
  ["an unamended table", saved],
  ["an amended table", amended],
])(
  "a sealed transaction's saved receipt from %s proves the decrypted payload, and re-serializes unchanged",
  async (_, file) => {
    expect(await errorOf(file)).toBeNull();
    const read = proofFromText(JSON.stringify(file));
    if (!read.ok || !isOpened(read.value)) throw new Error("the receipt has no opening");
    expect(openedPayloadOf(read.value)).toEqual(new TextEncoder().encode("buy 5 at 101"));
    expect(JSON.parse(openedReceiptToText(read.value))).toEqual(file);
  },
);

const { opening, ...envelope } = saved;
const [first, second] = opening.answers;
const withParams = (change: (params: string) => string | undefined) => ({
  ...amended,
  steps: amended.steps.map((step) => ({ ...step, params: change(step.params) })),
});
const withAnswers = (...answers: readonly unknown[]) => ({ ...saved, opening: { ...opening, answers } });

test.each([
  ["another payload", { ...saved, opening: { ...opening, payload: "00" } }, /another payload/],
  ["too few key shares", withAnswers(first), /do not open/],
  ["one key share twice", withAnswers(first, first), /do not open/],
  ["a key share at a false height", withAnswers(first, { ...second, height: 1 }), /in answer 1, place/],
  ["a receipt of another network", withAnswers(first, second, other), /answer 2 of network/],
  ["a key share in place of the sealed transaction", { ...first, format: saved.format, opening }, /not sealed/],
  ["no parameters of the amendment that turned sealing on", withParams(() => undefined), /got no parameters/],
  ["other parameters", withParams((params) => `${params.slice(0, -2)}05`), /does not name/],
  ["no decryption proof", envelope, /got opening none/],
  [
    "a format version that predates decryption proofs",
    { ...saved, format: "roundtable-receipt/3" },
    /got opening, want no such field/,
  ],
])("a sealed transaction's receipt with %s is refused", async (_, file, why) => {
  expect(await errorOf(file)).toMatch(why);
});
