/** testing/receiptVersion4.json and receiptAmended.json freeze the format: never regenerate them. */
import { expect, test } from "vitest";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { isOpened, openedReceiptToText } from "./openedReceipt";
import { openedPayloadOf, proofFromText, verifyProof } from "./proofFile";
import amended from "./testing/receiptAmended.json";
import other from "./testing/receiptVersion3.json";
import saved from "./testing/receiptVersion4.json";

/** The first complaint about a file, or null. */
async function faultOf(json: object): Promise<string | null> {
  const read = proofFromText(JSON.stringify(json));
  if (!read.ok) return read.error;
  let found = "";
  const holds = await verifyProof(read.value, createVerifier(), Date.now, (step) => {
    found = step.found;
  });
  return holds ? null : found;
}

test.each([saved, amended])(
  "the saved receipt of a sealed transaction proves the decrypted payload, and re-serializes unchanged (file %#)",
  async (file) => {
    expect(await faultOf(file)).toBeNull();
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
  ["too few answers", withAnswers(first), /do not open/],
  ["one answer twice", withAnswers(first, first), /do not open/],
  ["an answer at a false height", withAnswers(first, { ...second, height: 1 }), /in answer 1, place/],
  ["a receipt of another network", withAnswers(first, second, other), /answer 2 of network/],
  ["an answer in the envelope's place", { ...first, format: saved.format, opening }, /not sealed/],
  ["no parameters of the amendment that turned sealing on", withParams(() => undefined), /got no parameters/],
  ["other parameters", withParams((params) => `${params.slice(0, -2)}05`), /does not name/],
  ["no opening", envelope, /got opening none/],
  ["an opening in the older format", { ...saved, format: "roundtable-receipt/3" }, /got opening, want no such field/],
])("a receipt with %s is refused", async (_, file, why) => {
  expect(await faultOf(file)).toMatch(why);
});
