/** Passes a client's transactions to the admission queue of a table's observer (P19), and translates the responses. */
import { hash, randomUUID } from "node:crypto";
import { createBatches } from "@/extras/postgres/client/batches";
import { DatabaseFailure } from "@/extras/postgres/client/health";
import { present } from "@/lib/base/assert";
import { err, ok, type Result } from "@/lib/base/result";
import { ENVELOPE_TAG, hasTag } from "@/lib/protocol/chain/envelopeTags";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import { windowStart } from "@/lib/protocol/chain/params";
import { TRANSACTION_VERSION, txIdsOf } from "@/lib/protocol/chain/transaction";
import type { TableArchive } from "./archive/archive";
import { lacksSpace } from "./disk";
import type { Observer } from "./observer";
import { type ApiRefusal, refuse } from "./problems";
import { databaseRefusal } from "./responses";
import type { GivenTransaction } from "./submissions";
import { isKeyUnlisted, type KeyedTable } from "./submitterKey";
import { type ObservedTable, observerRefusal, refusalOf, refusalWith } from "./tableRefusals";

export interface Submitted {
  readonly id: TxId;
  readonly duplicate: boolean;
}

export type Outcome = Result<Submitted, ApiRefusal>;

export interface Submission {
  readonly outcomes: Promise<readonly Outcome[]>;
  /** Refuses with `pool-full` the transactions that wait for room in the mempool, now or when they would begin to wait. */
  withdraw(): void;
}

type Table = ObservedTable & ArchivedTable & KeyedTable & { isCutOff(): boolean };

/** One request in the observer's admission queue. */
interface Terms {
  readonly request: string;
  readonly client: number;
  readonly untilMs: number;
  isAsked: boolean;
  isWithdrawn: boolean;
}

/** The observer gets a client's name only as a salted hash, so the name cannot end up in a trace. */
const SALT = randomUUID();
const clientOf = (name: string): number => Number.parseInt(hash("sha256", SALT + name).slice(0, 12), 16);
let last = { name: "", client: clientOf("") };
let requests = 0;

/**
 * @param isUnbounded whether the table has genesis version 3, where only the archive knows older transactions
 * @param closed withdraws the open requests
 */
export function createSubmit(table: Table, isUnbounded: () => boolean, closed: AbortSignal) {
  const findDuplicates = createDuplicateCheck(table);
  // A set costs less than a listener for each request.
  const open = new Set<Terms>();
  closed.addEventListener("abort", () => {
    for (const terms of open) withdraw(table.observer, terms);
  });
  return (txs: readonly GivenTransaction[], untilMs: number, name: string): Submission => {
    if (name !== last.name) last = { name, client: clientOf(name) };
    const terms: Terms = { request: `${requests++}`, client: last.client, untilMs, isAsked: false, isWithdrawn: false };
    const outcomes =
      isUnbounded() && observerRefusal(table) === undefined
        ? findDuplicates(txs).then((found) => submitNew(table, txs, terms, found))
        : submitTo(table, txs, terms);
    open.add(terms);
    return { outcomes: outcomes.finally(() => open.delete(terms)), withdraw: () => withdraw(table.observer, terms) };
  };
}

function withdraw(observer: Observer, terms: Terms): void {
  terms.isWithdrawn = true;
  // An observer that cannot be asked has refused the request already.
  if (terms.isAsked) observer.ask({ type: "withdraw", request: terms.request }).catch(() => undefined);
}

/** Submits only the transactions that the archive lacks. */
async function submitNew(
  table: Table,
  txs: readonly GivenTransaction[],
  terms: Terms,
  found: Result<Found, ApiRefusal>,
): Promise<readonly Outcome[]> {
  if (!found.ok) return refuseAll(txs, found.error);
  const { archived, searched } = found.value;
  const fresh = archived.length === 0 ? txs : txs.filter((_, at) => archived[at] === undefined);
  const outcomes =
    searched === null || table.isCutOff()
      ? refuseAll(fresh, searched === null ? BEHIND : CUT_OFF)
      : await submitTo(table, fresh, terms, searched);
  if (archived.length === 0) return outcomes;
  let next = 0;
  return archived.map((id) =>
    id === undefined ? present(outcomes[next++], "an outcome of each transaction") : ok({ id, duplicate: true }),
  );
}

/**
 * A transaction is accepted once the observer has stored it durably. The observer forwards it, also after a crash.
 * @param retryFrom the log size up to which the archive lacks the transactions. The observer refuses them if its window
 * has moved past that size since the lookup.
 */
async function submitTo(
  table: Table,
  given: readonly GivenTransaction[],
  terms: Terms,
  retryFrom?: number,
): Promise<readonly Outcome[]> {
  const { observer } = table;
  const refusal = observerRefusal(table) ?? (observer.isDurable() ? undefined : NOT_KEPT);
  if (refusal !== undefined) return refuseAll(given, refusal);
  if (observer.isTurnedAway() && !isKeyUnlisted(table)) return refuseAll(given, TURNED_AWAY);
  const { request, client, untilMs } = terms;
  const withinMs = Math.max(0, Math.floor(untilMs - performance.now()));
  try {
    const asked = observer.ask({ type: "submitAll", txs: given, request, client, withinMs, retryFrom });
    terms.isAsked = true;
    if (terms.isWithdrawn) withdraw(observer, terms);
    const { results } = await asked;
    return results.map((result, at) => {
      if (result.ok) return ok({ id: result.id, duplicate: result.duplicate });
      const { code, detail } = result.rejection;
      if (code === "pool-full" && hasTag(present(given[at], "a transaction").payload, ENVELOPE_TAG))
        return err(refuse(code, detail, { retryAfterMs: ENVELOPE_RETRY_AFTER_MS }));
      // A stopped observer responds with `not-started`, whatever has stopped it.
      if (code === "not-started" && lacksSpace(table)) return err(NOT_KEPT);
      return err(code === "expired" ? BEHIND : refusalWith(code, detail));
    });
  } catch (error) {
    return refuseAll(given, refusalOf(error));
  }
}

const refuseAll = (txs: readonly GivenTransaction[], refusal: ApiRefusal): readonly Outcome[] =>
  txs.map(() => err(refusal));

const NOT_KEPT = refuse("storage-full", "the gateway could not store the transaction on its disk");

/** P42: such a gateway gets no blocks, so it may not know that its key was revoked. A validator that is behind may err. */
const TURNED_AWAY = refuse("not-ready", "the validators do not accept this gateway's key; use another gateway", {
  retryAfterMs: 5_000,
});

const CUT_OFF = refuse("not-ready", "all peers have pruned blocks that this gateway lacks; use another gateway", {
  retryAfterMs: 5_000,
});

/** A namespace may have only one block of envelopes pending, so a longer pause would leave blocks empty. */
const ENVELOPE_RETRY_AFTER_MS = 100;

// P20: in genesis version 3 validators refuse an ID only within the deduplication window. The gateway also looks each
// submission up in its archive, so that a client that submits the same bytes much later makes no second entry.

/** What the archive knows about a list of transactions. */
interface Found {
  /** At the position of each transaction that the archive has, its ID. Empty if the archive has none. */
  readonly archived: readonly (TxId | undefined)[];
  /** The log size up to which the archive lacks the others. Null if the archive is too far behind to tell. */
  readonly searched: number | null;
}

type Txs = readonly GivenTransaction[];

interface ArchivedTable {
  readonly archive: TableArchive | null;
  readonly observer: Pick<Observer, "view">;
  archived(height: Height): Promise<void>;
}

/** The requests that share one query. The memory budget for submissions (server/memory.ts) bounds those that wait. */
const LISTS_MAX = 256;

/** Lookups resolve in the order of the calls, which keeps the order of submissions. */
const createDuplicateCheck = (table: ArchivedTable): ((txs: Txs) => Promise<Result<Found, ApiRefusal>>) =>
  createBatches((lists) => lookUp(table, lists), LISTS_MAX);

async function lookUp(table: ArchivedTable, lists: readonly Txs[]): Promise<readonly Result<Found, ApiRefusal>[]> {
  const { archive, observer } = table;
  if (archive === null) return lists.map(() => err(BEHIND));
  const { networkId, params } = archive.config;
  const windowFrom = (): number => windowStart(params, Math.max(observer.view().final, archive.tip.logSize));
  if (windowFrom() === 0) return lists.map(() => ok({ archived: [], searched: 0 }));
  const idLists = lists.map((txs) => txIdsOf(networkId, txs.map(versioned)));
  try {
    // Entries between the archive's tip and the observer's window would be checked by neither.
    if (archive.tip.logSize < windowFrom()) await table.archived(observer.view().tip.height);
    const { logSize } = archive.tip;
    const known = await archive.among(idLists.flat());
    const searched = logSize < windowFrom() ? null : logSize;
    return idLists.map((ids) =>
      ok({ archived: known.size === 0 ? [] : ids.map((id) => (known.has(id) ? id : undefined)), searched }),
    );
  } catch (error) {
    if (error instanceof DatabaseFailure) return lists.map(() => err(databaseRefusal(error.kind)));
    throw error;
  }
}

const versioned = (tx: GivenTransaction) => ({ version: TRANSACTION_VERSION, ...tx });

const BEHIND = refuse("not-ready", "the archive is too far behind to check for a duplicate; try again later", {
  retryAfterMs: 1_000,
});
