/**
 * An opened receipt proves the decrypted payload of a sealed transaction, or envelope (P39). Validators open an
 * envelope by publishing their decryption shares in transactions called answers. An opened receipt contains the receipt
 * (proof of inclusion) of the envelope, and a receipt for each answer that was used to open it.
 *
 * The other validators' answers are not needed: if one set of f + 1 valid shares opens an envelope, every such set
 * gives the same payload. No receipt can prove that an envelope failed to open.
 */
import { type Bytes, toHex } from "@/lib/base/bytes";
import { countOf } from "@/lib/base/format";
import { err, ok, type Result } from "@/lib/base/result";
import { isAnswer, isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import { configOf, withSet } from "@/lib/protocol/chain/genesis";
import { blockIdOf, type Header } from "@/lib/protocol/chain/header";
import { PARAMS } from "@/lib/protocol/chain/params";
import type { Receipt } from "@/lib/protocol/chain/proof";
import { setOfStep } from "@/lib/protocol/chain/seatStep";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import { bytesUpTo, type Form, fields, list, Misformed } from "./forms";
import {
  type KnownGenesis,
  receiptFromJson,
  receiptFromText,
  receiptToText,
  verifyReceipt,
  WIDE_RECEIPT_FORMAT,
} from "./receipt";
import { parseSaved } from "./savedJson";
import { sealingOf } from "./sealing";
import { type CheckStep, type Finding, fails, holds, runChecks } from "./steps";

const OPENED_RECEIPT_FORMAT = "roundtable-receipt/4";
/**
 * The maximum size of an opened receipt's file. The sealed transaction and six maximum-size answers fit in this size.
 * Decryption needs f + 1 answers, so six are enough for sixteen validators.
 */
export const OPENED_BYTES_MAX = 4 * 1024 * 1024;

export interface OpenedReceipt extends Receipt {
  readonly opening: { readonly payload: Bytes; readonly answers: readonly Receipt[] };
}

export const isOpened = (proof: object): proof is OpenedReceipt => "opening" in proof;

/** Verifies a receipt of any format. Resolves to true if all of its claims are valid. Calls `emit` after each step. */
export async function verifyAnyReceipt(
  receipt: Receipt | OpenedReceipt,
  verifier: Verifier,
  nowMs: () => number,
  emit: (step: CheckStep) => void,
  known?: KnownGenesis,
): Promise<boolean> {
  if (!(await verifyReceipt(receipt, verifier, nowMs, emit, known))) return false;
  if (!isOpened(receipt)) return true;
  return runChecks(
    [
      ["answers", () => checkAnswers(receipt, verifier)],
      ["opening", () => checkOpening(receipt)],
    ],
    nowMs,
    emit,
  );
}

async function checkAnswers(receipt: OpenedReceipt, verifier: Verifier): Promise<Finding> {
  const { networkId, opening } = receipt;
  for (const [at, answer] of opening.answers.entries()) {
    if (answer.networkId !== networkId)
      return fails(`got answer ${at} of network ${answer.networkId}, want ${networkId}`);
    if (!isAnswer(sealingOf(receipt), answer.tx)) return fails(`got transaction ${answer.txId}, want an answer`);
    let found = "";
    const emit = (step: CheckStep): void => {
      found = `in answer ${at}, ${step.name}: ${step.found}`;
    };
    if (!(await verifyReceipt(answer, verifier, () => 0, emit))) return fails(found);
  }
  return holds(`${countOf(opening.answers.length, "answer is", "answers are")} final`);
}

/**
 * Decrypts the sealed transaction with the validators' shares that the receipt contains (P39), and checks that the
 * result equals the payload that the receipt claims.
 * @param receipt the caller must already have verified this receipt, and the receipts in `opening.answers`
 */
export async function checkOpening(receipt: OpenedReceipt): Promise<Finding> {
  const { sealed: signedGenesis, steps, headers, height, txId, tx, opening } = receipt;
  const first = configOf(signedGenesis.genesis);
  const sealing = sealingOf(receipt);
  if (!isEnvelope(sealing, tx)) return fails("got a transaction that is not sealed, want an envelope");
  const step = steps.findLast(({ header }) => header.height < height);
  const table = step === undefined ? first : withSet(first, setOfStep(step));
  const header = headers.at(-1) as Header;
  if (table.setHash !== header.seatsAfter)
    return fails(`got validator set ${table.setHash}, want ${header.seatsAfter}`);
  const [{ createOpener }, { loadPrimitives }] = await Promise.all([
    import("@/lib/protocol/envelope/opener"),
    import("@/lib/protocol/envelope/primitives"),
  ]);
  const opener = createOpener(await loadPrimitives(), sealing);
  opener.addBlock({ header, blockId: blockIdOf(header), txIds: [txId], body: [tx] }, table);
  const answers = opening.answers.toSorted((a, b) => a.index - b.index);
  for (let wanted = opener.wanted(); wanted !== null; wanted = opener.wanted()) {
    const own = answers.filter((answer) => answer.height === wanted);
    const [txIds, body] = [own.map((answer) => answer.txId), own.map((answer) => answer.tx)];
    opener.addAnswers(wanted, txIds, body);
  }
  const found = opener.take()[0]?.openings[0];
  if (found?.state !== "opened") return fails(`got answers that do not open the envelope (${found?.reason})`);
  return toHex(found.payload) === toHex(opening.payload)
    ? holds(`the shares of ${countOf(found.answers.length, "seat")} open ${countOf(found.payload.length, "byte")}`)
    : fails("got another payload than the one in the envelope");
}

/** Serializes an opened receipt as one line of JSON, with the fields of the envelope's receipt and `opening`. */
export function openedReceiptToText(receipt: OpenedReceipt): string {
  const jsonOf = (each: Receipt): object => JSON.parse(receiptToText(each));
  const { payload, answers } = receipt.opening;
  const opening = { payload: toHex(payload), answers: answers.map(jsonOf) };
  return JSON.stringify({ ...jsonOf(receipt), format: OPENED_RECEIPT_FORMAT, opening });
}

/** Reads a receipt of any format. */
export function anyReceiptFromText(file: string): Result<Receipt | OpenedReceipt, string> {
  const saved = parseSaved(file, OPENED_BYTES_MAX, "a receipt");
  const json = saved.ok && typeof saved.value === "object" ? saved.value : null;
  if (json === null || !("format" in json) || json.format !== OPENED_RECEIPT_FORMAT) return receiptFromText(file);
  const { opening, ...own } = { opening: undefined, ...json };
  const envelope = receiptFromJson({ ...own, format: WIDE_RECEIPT_FORMAT });
  if (!envelope.ok) return envelope;
  try {
    return ok({ ...envelope.value, opening: openingForm(opening, "opening", "refused") });
  } catch (error) {
    if (error instanceof Misformed) return err(error.message);
    throw error;
  }
}

const answerForm: Form<Receipt> = (value, at) => {
  const read = receiptFromJson(value);
  if (!read.ok) throw new Misformed(`in ${at}: ${read.error}`);
  return read.value;
};

const openingForm = fields<OpenedReceipt["opening"]>({
  payload: bytesUpTo(PARAMS.maxTxBytes.max),
  answers: list(SEATS_MAX, answerForm),
});
