/** Turns what callers submit into transactions, and refuses those that the table cannot take. outbox.ts sends the rest. */
import { HALF_CHARACTER, hasHalfCharacter } from "@/lib/base/text";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import { submissionFault } from "@/lib/protocol/chain/reserved";
import { TRANSACTION_VERSION, type Transaction } from "@/lib/protocol/chain/transaction";
import type { Payload, Submission } from "./api";
import { namespaceOf } from "./arguments";
import { RoundtableError } from "./error";
import type { Outbox, Outcome } from "./outbox";
import { malformed } from "./refusals";
import type { Submitted } from "./values";

const SALT_BYTES_MAX = 16;
const encoder = new TextEncoder();

/** @throws RoundtableError `malformed` */
export function transactionOf({ payload, namespace = 0, salt = new Uint8Array(0) }: Submission): Transaction {
  if (typeof payload !== "string" && !(payload instanceof Uint8Array))
    throw malformed(`got a payload of type ${typeof payload}, want a string or a Uint8Array`);
  if (typeof payload === "string" && hasHalfCharacter(payload)) throw malformed(HALF_CHARACTER);
  namespaceOf(namespace);
  if (!(salt instanceof Uint8Array) || salt.length > SALT_BYTES_MAX)
    throw malformed(`got an invalid salt, want a Uint8Array of at most ${SALT_BYTES_MAX} bytes`);
  const bytes = typeof payload === "string" ? encoder.encode(payload) : new Uint8Array(payload);
  return { version: TRANSACTION_VERSION, namespace, salt: new Uint8Array(salt), payload: bytes };
}

export const submissionOf = (given: Payload | Submission): Submission =>
  typeof given === "string" || given instanceof Uint8Array ? { payload: given } : given;

export interface SubmitDeps {
  readonly outbox: Outbox;
  readonly table: ChainConfig;
}

export async function submitOne({ outbox, table }: SubmitDeps, tx: Transaction): Promise<Submitted> {
  const fault = submissionFault(tx, table.params);
  if (fault !== undefined) throw new RoundtableError(fault.code, fault.detail);
  const [outcome] = (await outbox.send([tx], true)) as readonly [Outcome];
  if ("id" in outcome) return outcome;
  throw new RoundtableError(outcome.code, outcome.detail, outcome.retryable);
}

/** Resolves to the outcomes in the order of the list. */
export async function submitMany(
  { outbox, table }: SubmitDeps,
  txs: readonly Transaction[],
): Promise<readonly Outcome[]> {
  const faults = txs.map((tx) => submissionFault(tx, table.params));
  const fit = txs.filter((_, i) => faults[i] === undefined);
  const outcomes = await outbox.send(fit, false);
  let at = 0;
  return faults.map((fault) => (fault ? { code: fault.code, detail: fault.detail } : (outcomes[at++] as Outcome)));
}
