/** Puts the opened payloads of a block's sealed transactions in place of their envelopes. */
import { sealingAt } from "@/lib/page/selectors/envelopeText";
import { isEnvelope } from "@/lib/protocol/chain/envelopeTags";
import type { StoredBlock } from "@/lib/protocol/chain/proof";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { sealedAt } from "@/lib/validator/session/inspection";
import type { Session } from "@/lib/validator/session/session";

export interface OpenedBody {
  readonly body: readonly Transaction[] | null;
  /** False while an envelope may still open. */
  readonly isSettled: boolean;
  /** By index in the body, the height of the block that opened the envelope. */
  readonly openedAt?: ReadonlyMap<number, number>;
}

/** @param openedMax how many envelopes are looked at */
export async function openedBody(
  session: Session,
  { header: { height }, txIds, body }: StoredBlock,
  openedMax = Number.POSITIVE_INFINITY,
): Promise<OpenedBody> {
  const params = sealingAt(session.store.getState().view, height);
  const sealed = txIds.flatMap((id, at) => (body?.[at] && isEnvelope(params, body[at]) ? [{ id, at }] : []));
  if (body === null || sealed.length === 0) return { body, isSettled: true };
  const opened = [...body];
  const openedAt = new Map<number, number>();
  let isSettled = true;
  for (const { id, at } of sealed.slice(0, openedMax)) {
    const status = await sealedAt(session).status(id, height);
    const tx = body[at];
    if (status.type !== "resolved") isSettled = false;
    else if (status.opening.state === "opened" && tx) {
      opened[at] = { ...tx, payload: status.opening.payload };
      openedAt.set(at, status.height);
    }
  }
  return { body: opened, isSettled, openedAt };
}
