/** Sealed transactions in the page: whether this tab can seal, and the calls that send and open an envelope. */

import type { Result } from "@/lib/base/result";
import type { Tab } from "@/lib/page/state/tab";
import { type Accepted, submitted } from "@/lib/page/state/transactions/submissions";
import { isAmendable } from "@/lib/protocol/chain/features";
import { type Params, SEALED_SEATS_MIN } from "@/lib/protocol/chain/params";
import type { Plain } from "@/lib/protocol/envelope/envelope";
import type { UserError } from "@/lib/trace/texts/userError";
import type { View } from "@/lib/trace/view";
import { sealedAt } from "@/lib/validator/session/inspection";

/** Why this table takes no sealed transactions, or null if it takes them. */
export function sealRefusal({ table }: View): string | null {
  if (table === null) return "Sealing is available after the table has begun.";
  if (table.params.sealedMax) return null;
  return table.n < SEALED_SEATS_MIN
    ? `Sealing needs a table with at least ${SEALED_SEATS_MIN} seats.`
    : `This table has no sealed transactions.${isAmendable(table.params) ? " An amendment can turn them on." : ""}`;
}

/** True if a lobby that asked for sealing would start without it, with this many seats. */
export const isTooFewToSeal = (params: Params | undefined, seats: number): boolean =>
  Boolean(params?.sealedMax) && seats < SEALED_SEATS_MIN;

/**
 * Seals a payload, and resolves when the validator has stored the envelope. The page tracks the envelope from then on,
 * and also any envelope that replaces it after a change of the validator set.
 * @param text the text as typed
 */
export function sendSealed(
  { session, submissions, isSandbox, displayed }: Tab,
  { namespace, payload }: Omit<Plain, "salt">,
  text: string,
): Promise<Result<Accepted, UserError>> {
  const nowMs = isSandbox ? displayed.nowMs : Date.now;
  // An envelope needs no salt: each has its own random secret, so equal payloads are different transactions.
  const plain = { namespace, payload, salt: new Uint8Array(0) };
  return submitted(submissions, text, nowMs, () =>
    sealedAt(session)
      .own()
      .submit(plain, { onResealed: (id) => submissions.add(id, text, nowMs(), nowMs()) }),
  );
}

export const sendSealedText = (tab: Tab, text: string): Promise<Result<Accepted, UserError>> =>
  sendSealed(tab, { namespace: 0, payload: new TextEncoder().encode(text) }, text);
