/**
 * Reads and verifies the two kinds of file that prove a transaction. A receipt proves the transaction's exact block. An
 * inclusion proof, the older format, shows only that the transaction was final at or before some height.
 */

import type { Bytes } from "@/lib/base/bytes";
import { boundedJson, JSON_LIMITS, JsonOverLimit } from "@/lib/base/json";
import { err, ok, type Result } from "@/lib/base/result";
import { isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { InclusionBundle, Receipt } from "@/lib/protocol/chain/proof";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import { BUNDLE_FORMAT, bundleFromText, verifyBundle, WIDE_BUNDLE_FORMAT } from "./bundle";
import { anyReceiptFromText, isOpened, OPENED_BYTES_MAX, type OpenedReceipt, verifyAnyReceipt } from "./openedReceipt";
import { RECEIPT_BYTES_MAX, receiptFromJson, WIDE_RECEIPT_FORMAT } from "./receipt";
import { parseSaved } from "./savedJson";
import { sealingOf } from "./sealing";
import type { CheckStep } from "./steps";

export type ProofFile = Receipt | OpenedReceipt | InclusionBundle;

/**
 * The maximum size of a proof file. Most proof files have a few KiB. The largest is a receipt with an opened payload.
 */
export const PROOF_FILE_BYTES_MAX = OPENED_BYTES_MAX;

const isReceipt = (proof: ProofFile): proof is Receipt => "headers" in proof;

/**
 * Parses a proof file. The file may be a receipt, an inclusion proof, or a saved gateway response that contains a
 * receipt. An error says what is wrong with the file.
 */
export function proofFromText(file: string): Result<ProofFile, string> {
  const fields = fieldsOf(file);
  if (!fields.ok) return fields;
  const { format, receipt } = fields.value;
  if (format === undefined && receipt !== undefined) return receiptInResponse(file);
  if (typeof format !== "string" || format === BUNDLE_FORMAT || format === WIDE_BUNDLE_FORMAT)
    return bundleFromText(file);
  if (format.startsWith("roundtable-receipt/")) return anyReceiptFromText(file);
  return err(`got format ${format.slice(0, 40)}, want ${WIDE_RECEIPT_FORMAT} or ${WIDE_BUNDLE_FORMAT}`);
}

/**
 * Returns the top-level fields of the file. If the file is not a JSON object, the result has no fields, and
 * `bundleFromText` reports the error later.
 */
function fieldsOf(file: string): Result<Readonly<Record<string, unknown>>, string> {
  try {
    return ok(Object(boundedJson(file, JSON_LIMITS.message)));
  } catch (error) {
    return error instanceof JsonOverLimit ? err(error.message) : ok({});
  }
}

/**
 * Extracts the receipt from a gateway's response. The response's other fields must match what the receipt proves,
 * because a person who reads the file may believe them.
 */
function receiptInResponse(file: string): Result<Receipt, string> {
  const saved = parseSaved(file, RECEIPT_BYTES_MAX, "a receipt");
  if (!saved.ok) return saved;
  // A gateway's response to a submission also has the field `duplicate`. It is ignored, as no receipt can prove it.
  const { receipt, duplicate: _, ...said } = saved.value as Readonly<Record<string, unknown>>;
  const read = receiptFromJson(receipt);
  if (!read.ok) return err(`in its receipt: ${read.error}`);
  const { txId, height, index } = read.value;
  const proven = new Map<string, unknown>(Object.entries({ id: txId, type: "final", height, index }));
  const other = Object.keys(said).find((name) => said[name] !== proven.get(name));
  if (other === undefined) return read;
  return err(`got ${other.slice(0, 40)} next to the receipt, want ${proven.get(other) ?? "no such field"}`);
}

/**
 * Verifies a receipt or an inclusion proof. Resolves to true if the transaction is final on the chain whose genesis is
 * in the file. Calls `emit` after each step.
 */
export const verifyProof = (
  proof: ProofFile,
  verifier: Verifier,
  nowMs: () => number,
  emit: (step: CheckStep) => void,
): Promise<boolean> =>
  isReceipt(proof) ? verifyAnyReceipt(proof, verifier, nowMs, emit) : verifyBundle(proof, verifier, nowMs, emit);

/**
 * The decrypted payload that the file claims for its sealed transaction, or null if the file has none. The claim is
 * proven only if {@link verifyProof} accepts the file.
 */
export const openedPayloadOf = (proof: ProofFile): Bytes | null => (isOpened(proof) ? proof.opening.payload : null);

/**
 * Whether the file's transaction is a sealed (encrypted) transaction (P37). A transaction counts as sealed only if the
 * chain had sealing enabled at its block. A receipt shows whether an amendment (a later change of parameters) has
 * enabled sealing. An inclusion proof contains no amendments, so for that format only the genesis parameters count.
 */
export const provesEnvelope = (proof: ProofFile): boolean =>
  isEnvelope(isReceipt(proof) ? sealingOf(proof) : proof.sealed.genesis.params, proof.tx);

/**
 * Converts a proof file of either kind to the shape of an inclusion proof. A receipt may have several headers, but the
 * result has only one. The result keeps the header of the transaction's own block, because the Merkle path leads to
 * that header's log root.
 */
export function entryOf(proof: ProofFile): InclusionBundle {
  if (!isReceipt(proof)) return proof;
  const { sealed: signedGenesis, tx, txId, index, path, headers, certificate } = proof;
  return {
    sealed: signedGenesis,
    tx,
    txId,
    index,
    path,
    header: headers.at(-1) as InclusionBundle["header"],
    certificate,
  };
}
