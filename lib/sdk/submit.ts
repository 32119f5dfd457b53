/**
 * Submits transactions, again where an answer was lost: the same namespace, salt and payload count once, so that this
 * never makes two of one.
 */
import { toHex } from "@/lib/base/bytes";
import { HALF_CHARACTER, hasHalfCharacter } from "@/lib/base/text";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import { TRANSACTION_VERSION, type Transaction, transactionFault, txIdOf } from "@/lib/protocol/chain/transaction";
import { faultForm, read, submittedForm } from "./answers";
import type { Payload, RoundtableFault, Submission, Submitted } from "./api";
import { namespaceOf } from "./arguments";
import { RoundtableError } from "./error";
import { malformed, notProven } from "./refusals";
import { persist, type Transport } from "./transport";

/** Of one request. */
const BATCH_TXS_MAX = 1_000;
const BATCH_CHARS_MAX = 3 * 1024 * 1024;
const SALT_BYTES_MAX = 16;

/** @throws RoundtableError `malformed` */
export function transactionOf({ payload, namespace = 0, salt = new Uint8Array(0) }: Submission): Transaction {
  if (typeof payload !== "string" && !(payload instanceof Uint8Array))
    throw malformed(`got a payload of type ${typeof payload}, want a text or a Uint8Array`);
  if (typeof payload === "string" && hasHalfCharacter(payload)) throw malformed(HALF_CHARACTER);
  namespaceOf(namespace);
  if (!(salt instanceof Uint8Array) || salt.length > SALT_BYTES_MAX)
    throw malformed(`got another salt than a Uint8Array of up to ${SALT_BYTES_MAX} bytes`);
  const bytes = typeof payload === "string" ? new TextEncoder().encode(payload) : new Uint8Array(payload);
  return { version: TRANSACTION_VERSION, namespace, salt: new Uint8Array(salt), payload: bytes };
}

export const submissionOf = (given: Payload | Submission): Submission =>
  typeof given === "string" || given instanceof Uint8Array ? { payload: given } : given;

export interface SubmitDeps {
  readonly transport: Transport;
  readonly table: ChainConfig;
}

export async function submitOne({ transport, table }: SubmitDeps, tx: Transaction): Promise<Submitted> {
  const fault = transactionFault(tx, table.params);
  if (fault !== undefined) throw new RoundtableError(fault.code, fault.detail);
  return checked(table, tx, read(submittedForm, await transport.post("transactions", jsonOf(tx))));
}

/** Results in the order of the list. What may be accepted later is sent again until the time of the call is over. */
export async function submitMany(
  { transport, table }: SubmitDeps,
  txs: readonly Transaction[],
  timeoutMs: number,
): Promise<readonly (Submitted | RoundtableFault)[]> {
  const results = new Map<Transaction, Submitted | RoundtableFault>();
  for (const tx of txs) {
    const fault = transactionFault(tx, table.params);
    if (fault !== undefined) results.set(tx, { code: fault.code, detail: fault.detail });
  }
  for (const batch of batchesOf(txs.filter((tx) => !results.has(tx)))) {
    let left = batch;
    // Every batch has the time of a call: the whole list may take as long as it needs.
    await persist(timeoutMs, async () => {
      const answer = await transport.post("transactions/batch", { transactions: left.map(jsonOf) });
      const given = (answer as { readonly results?: unknown }).results;
      if (!Array.isArray(given) || given.length !== left.length)
        throw notProven(`got another answer than ${left.length} results of a batch`);
      const later: Transaction[] = [];
      let why: RoundtableError | null = null;
      for (const [i, tx] of left.entries()) {
        const result: unknown = given[i];
        if (typeof result === "object" && result !== null && "id" in result) {
          results.set(tx, checked(table, tx, read(submittedForm, result)));
          continue;
        }
        const { code, detail, retryable } = read(faultForm, result);
        results.set(tx, { code, detail });
        if (!retryable) continue;
        later.push(tx);
        why ??= new RoundtableError(code, detail, true);
      }
      left = later;
      if (why !== null) throw why;
    }).catch((fault: unknown) => {
      // What was refused until the end has its reason in the results; a request that failed is the caller's to know.
      if (!left.every((tx) => results.has(tx))) throw fault;
    });
  }
  return txs.map((tx) => results.get(tx) as Submitted | RoundtableFault);
}

function* batchesOf(txs: readonly Transaction[]): Generator<readonly Transaction[]> {
  let batch: Transaction[] = [];
  let chars = 0;
  for (const tx of txs) {
    const own = 2 * tx.payload.length + 120;
    if (batch.length === BATCH_TXS_MAX || (batch.length > 0 && chars + own > BATCH_CHARS_MAX)) {
      yield batch;
      [batch, chars] = [[], 0];
    }
    batch.push(tx);
    chars += own;
  }
  if (batch.length > 0) yield batch;
}

const jsonOf = ({ payload, namespace, salt }: Transaction): object => ({
  payload: toHex(payload),
  namespace,
  salt: toHex(salt),
});

/** The id says which bytes were accepted. */
function checked({ networkId }: ChainConfig, tx: Transaction, submitted: Submitted): Submitted {
  const id = txIdOf(networkId, tx);
  if (submitted.id !== id) throw notProven(`got transaction ${submitted.id}, want ${id}`);
  return submitted;
}
