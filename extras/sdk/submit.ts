/** Turns what callers submit into transactions, and refuses those that the table cannot take. outbox.ts sends the rest. */
import { isBytes } from "@/lib/base/bytes";
import { RoundtableError } from "@/lib/client/error";
import type { Payload, Submission } from "@/lib/client/options";
import type { Submitted } from "@/lib/client/values";
import { isAmendable } from "@/lib/protocol/chain/features";
import { PARAMS } from "@/lib/protocol/chain/params";
import type { Rejection } from "@/lib/protocol/chain/rejection";
import { validateSubmission } from "@/lib/protocol/chain/reserved";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { lastSet } from "@/lib/protocol/lightClient/sets";
import type { Lineage } from "./lineage";
import type { Outbox, Outcome } from "./outbox";

export const submissionOf = (given: Payload | Submission): Submission =>
  typeof given === "string" || isBytes(given) ? { payload: given } : given;

export interface SubmitDeps {
  readonly outbox: Outbox;
  readonly lineage: Pick<Lineage, "sets">;
}

/** P40: an amendment that this client has not seen may have raised `maxTxBytes`. The gateway decides if that is possible. */
function errorOf(tx: Transaction, { lineage }: SubmitDeps): Rejection | undefined {
  const { params } = lastSet(lineage.sets());
  const widest = isAmendable(params) ? { ...params, maxTxBytes: PARAMS.maxTxBytes.max } : params;
  return validateSubmission(tx, widest) && validateSubmission(tx, params);
}

export async function submitOne(deps: SubmitDeps, tx: Transaction, signal?: AbortSignal): Promise<Submitted> {
  const error = errorOf(tx, deps);
  if (error !== undefined) throw new RoundtableError(error.code, error.detail);
  const [outcome] = (await deps.outbox.send([tx], true, signal)) as readonly [Outcome];
  if ("id" in outcome) return outcome;
  throw new RoundtableError(outcome.code, outcome.detail, outcome.retryable);
}

/** Resolves to the outcomes in the order of the list. */
export async function submitMany(
  deps: SubmitDeps,
  txs: readonly Transaction[],
  signal?: AbortSignal,
): Promise<readonly Outcome[]> {
  const errors = txs.map((tx) => errorOf(tx, deps));
  const fit = txs.filter((_, i) => errors[i] === undefined);
  const outcomes = await deps.outbox.send(fit, false, signal);
  let at = 0;
  return errors.map((error) => (error ? { code: error.code, detail: error.detail } : (outcomes[at++] as Outcome)));
}
