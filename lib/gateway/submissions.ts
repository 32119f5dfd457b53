/** Reads transactions that a client submits: as JSON, one or many, or the bare payload. */
import { type Bytes, fromHex } from "@/lib/base/bytes";
import { err, ok, type Result } from "@/lib/base/result";
import { HALF_CHARACTER, hasHalfCharacter } from "@/lib/base/text";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { type ApiRefusal, refuse } from "./problems";
import type { Submission } from "./schemas";

export type GivenTransaction = Omit<Transaction, "version">;

export function transactionOf({
  payload,
  text,
  namespace = 0,
  salt = "",
}: Submission): Result<GivenTransaction, ApiRefusal> {
  if (text !== undefined && hasHalfCharacter(text)) return err(refuse("malformed", `text: ${HALF_CHARACTER}`));
  const bytes: Bytes = payload === undefined ? new TextEncoder().encode(text ?? "") : fromHex(payload);
  return ok({ namespace, salt: fromHex(salt), payload: bytes });
}

/** The value of a JSON text in UTF-8. */
export function jsonIn(bytes: Uint8Array): Result<unknown, ApiRefusal> {
  try {
    return ok(JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(bytes)));
  } catch {
    return err(refuse("malformed", `got a body of ${bytes.length} bytes that is not JSON in UTF-8`));
  }
}
