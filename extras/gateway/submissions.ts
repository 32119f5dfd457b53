/** Reads transactions that a client submits: as JSON, one or many, or the bare payload. */
import { err, ok, type Result } from "@/lib/base/result";
import { HALF_CHARACTER, hasHalfCharacter } from "@/lib/base/text";
import { PARAMS } from "@/lib/protocol/chain/params";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { type ApiRefusal, refuse } from "./problems";
import { NAMESPACE_MAX, type Submission } from "./schemas";

export type GivenTransaction = Omit<Transaction, "version">;

const PAYLOAD_BYTES_MAX = PARAMS.maxTxBytes.max;
const SALT_BYTES_MAX = 16;

/** Whether `submissionSchema` accepts a parsed JSON value, at a small part of the schema's cost. */
export function isSubmission(given: unknown): given is Submission {
  if (typeof given !== "object" || given === null) return false;
  for (const name in given)
    if (name !== "payload" && name !== "text" && name !== "namespace" && name !== "salt") return false;
  const { payload, text, namespace = 0, salt }: { readonly [name in keyof Submission]?: unknown } = given;
  if (typeof namespace !== "number" || !Number.isInteger(namespace)) return false;
  if (namespace < 0 || namespace > NAMESPACE_MAX || (salt !== undefined && !isHex(salt, SALT_BYTES_MAX))) return false;
  if (text === undefined) return isHex(payload, PAYLOAD_BYTES_MAX);
  return payload === undefined && typeof text === "string" && text.length <= PAYLOAD_BYTES_MAX;
}

const NOT_HEX = /[^0-9a-f]/;

const isHex = (given: unknown, bytesMax: number): boolean =>
  typeof given === "string" && given.length <= 2 * bytesMax && given.length % 2 === 0 && !NOT_HEX.test(given);

const NO_SALT = new Uint8Array(0);
const encoder = new TextEncoder();

/** A copy, because a short Buffer is a slice of a shared pool, which the mempool would keep alive. */
const ownBytes = (hex: string) => new Uint8Array(Buffer.from(hex, "hex"));

export function transactionOf({
  payload,
  text,
  namespace = 0,
  salt = "",
}: Submission): Result<GivenTransaction, ApiRefusal> {
  if (text !== undefined && hasHalfCharacter(text)) return err(refuse("malformed", `text: ${HALF_CHARACTER}`));
  return ok({
    namespace,
    salt: salt === "" ? NO_SALT : ownBytes(salt),
    payload: payload === undefined ? encoder.encode(text) : ownBytes(payload),
  });
}
