/**
 * P20: in genesis version 3 validators refuse an ID only within the deduplication window. The gateway also looks each
 * submission up in its archive, so that a client that submits the same bytes much later makes no second entry.
 */

import { createBatches } from "@/extras/postgres/client/batches";
import { DatabaseFailure } from "@/extras/postgres/client/health";
import { err, ok, type Result } from "@/lib/base/result";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import { windowStart } from "@/lib/protocol/chain/params";
import { TRANSACTION_VERSION, txIdsOf } from "@/lib/protocol/chain/transaction";
import type { TableArchive } from "./archive/archive";
import type { Observer } from "./observer";
import { type ApiRefusal, refuse } from "./problems";
import { databaseRefusal } from "./responses";
import type { GivenTransaction } from "./submissions";

/** What the archive knows about a list of transactions. */
export interface Found {
  /** At the position of each transaction that the archive has, its ID. Empty if the archive has none. */
  readonly archived: readonly (TxId | undefined)[];
  /** The log size up to which the archive lacks the others. Null if the archive is too far behind to tell. */
  readonly searched: number | null;
}

type Txs = readonly GivenTransaction[];

export interface ArchivedTable {
  readonly archive: TableArchive | null;
  readonly observer: Pick<Observer, "view">;
  archived(height: Height): Promise<void>;
}

/** The requests that share one query. The memory budget for submissions (server/memory.ts) bounds those that wait. */
const LISTS_MAX = 256;

/** Lookups resolve in the order of the calls, which keeps the order of submissions. */
export const createDuplicateCheck = (table: ArchivedTable): ((txs: Txs) => Promise<Result<Found, ApiRefusal>>) =>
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
    if (error instanceof DatabaseFailure) return lists.map(() => err(databaseRefusal(error.trouble)));
    throw error;
  }
}

const versioned = (tx: GivenTransaction) => ({ version: TRANSACTION_VERSION, ...tx });

export const BEHIND = refuse("not-ready", "the archive is too far behind to check for a duplicate; try again later", {
  retryAfterMs: 1_000,
});
