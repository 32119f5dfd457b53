/** How far a transaction has come: final by the archive, before that by what the observer or another gateway knows. */
import { err, ok, type Result } from "@/lib/base/result";
import type { TxId } from "@/lib/protocol/chain/ids";
import { logLevel } from "@/lib/protocol/chain/logCapacity";
import type { Json } from "@/lib/protocol/lightClient/json";
import { EXPIRED } from "@/lib/validator/machine/mempool/window";
import { STRANDED } from "@/lib/validator/machine/state/logRoom";
import type { TableArchive } from "./archive/archive";
import { type ApiRefusal, refuse } from "./problems";
import { prunedRefusal } from "./responses";
import type { TransactionStateJson } from "./schemas";
import type { GatewayTable } from "./table";
import { observerRefusal, refusalOf } from "./tableRefusals";

type Final = Extract<TransactionStateJson, { readonly type: "final" }>;
/** Without the receipt of a final transaction, which takes several more reads to make. */
export type State = Result<Json<Exclude<TransactionStateJson, Final> | Omit<Final, "receipt">>, ApiRefusal>;

export async function stateOf(table: GatewayTable, archive: TableArchive, id: TxId): Promise<State> {
  const final = await finalState(table, archive, id);
  if (final !== null) return final;
  const own = await observedState(table, archive, id);
  const isInDoubt = own.ok ? own.value.type === "unknown" : own.error.code !== "halted";
  if (!isInDoubt || !(await table.isPendingElsewhere(id))) return own;
  const isLogClosed = logLevel(archive.config, archive.tip.logSize) === "closed";
  return ok(isLogClosed ? { id, ...STRANDED } : { id, type: "pooled", own: false });
}

async function observedState(table: GatewayTable, archive: TableArchive, id: TxId): Promise<State> {
  const refusal = observerRefusal(table);
  if (refusal !== undefined) return err(refusal);
  try {
    const { status } = await table.observer.ask({ type: "transaction", txId: id });
    if (status.type === "final") {
      await table.archived(status.height);
      return (await finalState(table, archive, id)) ?? err(prunedRefusal(archive, status.height) ?? NOT_ARCHIVED);
    }
    if (status.type === "refused" && status.code === "expired") {
      // P19: the observer has skipped blocks. An archive that has all of them can tell that the transaction is in none.
      const { height } = table.observer.view().tip;
      await table.archived(height);
      // The view lags behind responses. A gateway's observer skips blocks only at height 0 or before its session starts, so
      // every view above height 0 includes the skipped blocks.
      const isWhole = height > 0 && archive.first === 1 && archive.tip.height >= height;
      return (await finalState(table, archive, id)) ?? ok(isWhole ? { id, type: "unknown" } : { id, ...status });
    }
    // The archive decides which blocks were searched. The observer prunes its own blocks much earlier.
    if (status.type === "unknown")
      return ok({ id, type: "unknown", ...(archive.first > 1 && { first: archive.first }) });
    return ok({ id, ...(status.type === "pooled" && table.isCutOff() ? EXPIRED : status) });
  } catch (error) {
    return err(refusalOf(error));
  }
}

const NOT_ARCHIVED = refuse(
  "not-ready",
  "the transaction is final, but its block is not archived yet; try again later",
  {
    retryAfterMs: 100,
  },
);

async function finalState(table: GatewayTable, archive: TableArchive, id: TxId): Promise<State | null> {
  const place = await archive.find(id);
  if (place === null) return null;
  // In a shared archive another gateway may have written the block a moment before this one.
  await table.archived(place.height);
  if (place.height > archive.tip.height) return err(observerRefusal(table) ?? NOT_ARCHIVED);
  return ok({ id, type: "final", ...place });
}
