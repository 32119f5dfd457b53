/** Reads the payment of a held round from a page's own validator. */
import { readWaiting } from "@/lib/page/state/transactions/readWaiting";
import type { Submissions } from "@/lib/page/state/transactions/submissions";
import type { Session } from "@/lib/validator/session/session";
import type { PaymentReader } from "./explainRound";

export const paymentReader = (session: Session, { store }: Submissions): PaymentReader => ({
  typed: () => store.getState().flatMap(({ id, text }) => (text === null ? [] : [id])),
  read: (id) => readWaiting(session, id),
});
