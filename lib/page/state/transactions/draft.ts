/** A transaction while it is typed: text, JSON or bytes, with its future id. */

import { fromHex } from "@/lib/base/bytes";
import { messageOf } from "@/lib/base/messageOf";
import { err, ok, type Result } from "@/lib/base/result";
import type { PageState } from "@/lib/page/state/pageSession";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { encodedTxBytes, TRANSACTION_VERSION, type Transaction, txIdOf } from "@/lib/protocol/chain/transaction";
import type { UserError } from "@/lib/trace/texts/userError";
import { inspect } from "@/lib/validator/session/inspection";
import type { Session } from "@/lib/validator/session/session";
import { type Accepted, type Submissions, submitted } from "./submissions";

export const FORMATS = ["text", "json", "hex"] as const;
export type Format = (typeof FORMATS)[number];

/** Random bytes that make equal texts different transactions (P19). */
const SALT_BYTES = 8;

export const freshSalt = (): Transaction["salt"] => crypto.getRandomValues(new Uint8Array(SALT_BYTES));

/**
 * The payload for the typed text, or an error message. Text and JSON are sent byte for byte as typed, because parsing
 * and re-serializing JSON could lose digits of large numbers and duplicate keys.
 */
export function payloadOf(format: Format, typed: string): Result<Transaction["payload"], string> {
  switch (format) {
    case "text":
      return typed === "" ? err("Nothing entered yet.") : ok(new TextEncoder().encode(typed));
    case "json":
      try {
        JSON.parse(typed);
      } catch (error) {
        return err(`This is not JSON: ${messageOf(error)}.`);
      }
      return ok(new TextEncoder().encode(typed));
    case "hex": {
      const digits = typed
        .replace(/^\s*0x/i, "")
        .replace(/\s/g, "")
        .toLowerCase();
      if (/[^0-9a-f]/.test(digits)) return err("Only the digits 0–9 and a–f, two for each byte.");
      if (digits.length === 0 || digits.length % 2 === 1) return err("Two digits for each byte, at least one byte.");
      return ok(fromHex(digits));
    }
  }
}

export interface Draft {
  readonly tx: Transaction;
  /** The id depends on the network. */
  readonly id: string;
  readonly bytes: number;
}

export function draftOf(
  payload: Transaction["payload"],
  namespace: number,
  salt: Transaction["salt"],
  networkId: NetworkId,
): Draft {
  const tx: Transaction = { version: TRANSACTION_VERSION, namespace, salt, payload };
  return { tx, id: txIdOf(networkId, tx), bytes: encodedTxBytes(tx) };
}

/** Why this tab accepts no transactions, short enough for a field on a phone. Null if the tab accepts them. */
export function draftRefusal({ view: { mode, table, seat }, left }: PageState): string | null {
  if (left || mode.type === "paused" || mode.type === "halted" || mode.type === "stopped")
    return "Your validator is not running";
  // P19: a tab has no listed key, so it may submit to a table with `submitters` only while it has a seat.
  return table?.params.submitters !== undefined && seat === null ? "You need a seat to submit here" : null;
}

/**
 * Resolves when the validator has stored the transaction. The page tracks it from then on.
 * @param text the text as typed
 */
export const sendDraft = (
  { session, submissions }: { readonly session: Session; readonly submissions: Submissions },
  { payload, namespace, salt }: Omit<Transaction, "version">,
  text: string,
): Promise<Result<Accepted, UserError>> =>
  submitted(submissions, text, Date.now, () => inspect(session).submit({ payload, namespace, salt }));

/** Submits a typed text. A random salt makes equal texts different transactions (P19). */
export const sendText = (to: Parameters<typeof sendDraft>[0], text: string) =>
  sendDraft(to, { payload: new TextEncoder().encode(text), namespace: 0, salt: freshSalt() }, text);
