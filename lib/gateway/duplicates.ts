/**
 * P20: in genesis version 3 validators refuse an ID only within the deduplication window. The gateway also looks each
 * submission up in its archive, so that a client that submits the same bytes much later makes no second entry.
 */
import { err, ok, type Result } from "@/lib/base/result";
import { createBatches } from "@/lib/network/server/shared/batches";
import { DatabaseFault } from "@/lib/network/server/shared/health";
import type { Height, TxId } from "@/lib/protocol/chain/ids";
import { windowStart } from "@/lib/protocol/chain/params";
import { TRANSACTION_VERSION, txIdOf } from "@/lib/protocol/chain/transaction";
import { databaseRefusal } from "./answers";
import type { TableArchive } from "./archive/archive";
import type { Observer } from "./observer";
import { type ApiRefusal, refuse } from "./problems";
import type { GivenTransaction } from "./submissions";

/** The transaction's ID if the archive has it. Otherwise the log size up to which the archive lacks the transaction. */
type Found = Result<{ readonly id: TxId } | { readonly searched: number }, ApiRefusal>;

interface Table {
  readonly archive: TableArchive | null;
  readonly observer: Pick<Observer, "view">;
  archived(height: Height): Promise<void>;
}

const LOOKUPS_MAX = 1_000;

/** Lookups resolve in the order of the calls, which keeps the order of submissions. */
export const createDuplicateCheck = (table: Table): ((tx: GivenTransaction) => Promise<Found>) =>
  createBatches((txs) => lookUp(table, txs), LOOKUPS_MAX);

async function lookUp(table: Table, txs: readonly GivenTransaction[]): Promise<readonly Found[]> {
  const { archive, observer } = table;
  const all = (found: Found) => txs.map(() => found);
  if (archive === null) return all(err(BEHIND));
  const { networkId, params } = archive.config;
  const windowFrom = (): number => windowStart(params, Math.max(observer.view().final, archive.tip.logSize));
  if (windowFrom() === 0) return all(ok({ searched: 0 }));
  const ids = txs.map((tx) => txIdOf(networkId, { version: TRANSACTION_VERSION, ...tx }));
  try {
    // Entries between the archive's tip and the observer's window would be checked by neither.
    if (archive.tip.logSize < windowFrom()) await table.archived(observer.view().tip.height);
    const searched = archive.tip.logSize;
    const archived = await archive.among(ids);
    return ids.map((id) => (archived.has(id) ? ok({ id }) : searched < windowFrom() ? err(BEHIND) : ok({ searched })));
  } catch (fault) {
    if (fault instanceof DatabaseFault) return all(err(databaseRefusal(fault.trouble)));
    throw fault;
  }
}

export const BEHIND = refuse("not-ready", "the archive is too far behind to check for a duplicate; try again later", {
  retryAfterMs: 1_000,
});
