/** Turns what callers submit into transactions, and refuses those that the table cannot take. outbox.ts sends the rest. */
import { isBytes } from "@/lib/base/bytes";
import { HALF_CHARACTER, hasHalfCharacter } from "@/lib/base/text";
import { isAmendable } from "@/lib/protocol/chain/features";
import { PARAM_RANGES } from "@/lib/protocol/chain/params";
import type { Rejection } from "@/lib/protocol/chain/rejection";
import { validateSubmission } from "@/lib/protocol/chain/reserved";
import { TRANSACTION_VERSION, type Transaction } from "@/lib/protocol/chain/transaction";
import { lastSet } from "@/lib/protocol/lightClient/sets";
import type { Payload, Submission } from "./api";
import { namespaceOf } from "./arguments";
import { RoundtableError } from "./error";
import type { Lineage } from "./lineage";
import type { Outbox, Outcome } from "./outbox";
import { malformed } from "./refusals";
import type { Submitted } from "./values";

const SALT_BYTES_MAX = 16;
const encoder = new TextEncoder();

/** @throws RoundtableError `malformed` */
export function transactionOf({ payload, namespace = 0, salt = new Uint8Array(0) }: Submission): Transaction {
  if (typeof payload !== "string" && !isBytes(payload))
    throw malformed(`got a payload of type ${typeof payload}, want a string or a Uint8Array`);
  if (typeof payload === "string" && hasHalfCharacter(payload)) throw malformed(HALF_CHARACTER);
  namespaceOf(namespace);
  if (!isBytes(salt) || salt.length > SALT_BYTES_MAX)
    throw malformed(`got an invalid salt, want a Uint8Array of at most ${SALT_BYTES_MAX} bytes`);
  const bytes = typeof payload === "string" ? encoder.encode(payload) : new Uint8Array(payload);
  return { version: TRANSACTION_VERSION, namespace, salt: new Uint8Array(salt), payload: bytes };
}

export const submissionOf = (given: Payload | Submission): Submission =>
  typeof given === "string" || isBytes(given) ? { payload: given } : given;

export interface SubmitDeps {
  readonly outbox: Outbox;
  readonly lineage: Pick<Lineage, "sets">;
}

/** P40: an amendment that this client has not seen may have raised `maxTxBytes`. The gateway decides if that is possible. */
function errorOf(tx: Transaction, { lineage }: SubmitDeps): Rejection | undefined {
  const { params } = lastSet(lineage.sets());
  const widest = isAmendable(params) ? { ...params, maxTxBytes: PARAM_RANGES.maxTxBytes[1] } : params;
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
