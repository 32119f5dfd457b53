/**
 * A tab's policy for restarting its Ethereum worker. A user waits for the worker, so the pauses are short and fixed, and the
 * tab gives up after a few faults.
 */

import type { EthereumError, StoreMode } from "@/extras/ethereum/browser/messages";
import type { RestartPlan, RestartPolicy } from "@/extras/ethereum/host/restartLoop";
import { NodeError } from "@/lib/client/nodeError";
import { inspect } from "@/lib/validator/session/inspection";
import type { Session } from "@/lib/validator/session/session";

/** The steps for consecutive faults of the store: execute again into an empty store, and then in memory. */
const AFTER_STORE_ERRORS: readonly StoreMode[] = ["fresh", "memory"];
/** Other faults, such as a trap of the engine, would recur without the store, so the worker continues from it. */
const CRASHES_MAX = 3;

export interface Recovery extends RestartPlan {
  readonly mode: StoreMode;
  /** True if the store is of no use, so that nothing is lost with it. */
  readonly isDamaged: boolean;
  readonly storeErrors: number;
  readonly crashes: number;
}

export const RECOVERY: RestartPolicy<Recovery, EthereumError> = {
  first: { mode: "stored", isDamaged: false, storeErrors: 0, crashes: 0, delayMs: 0 },
  next: recoveryAfter,
};

const RESTART_MS = 250;
const RELOAD_MS = 5_000;

/** Null if no step is left. */
function recoveryAfter(last: Recovery, { cause }: EthereumError): Recovery | null {
  // The server is unreachable, which says nothing about the store.
  if (cause === "load") return { ...last, delayMs: RELOAD_MS };
  if (cause === "crash") {
    const mode = last.mode === "memory" ? "memory" : "stored";
    return last.crashes < CRASHES_MAX ? { ...last, mode, crashes: last.crashes + 1, delayMs: RESTART_MS } : null;
  }
  const mode = AFTER_STORE_ERRORS[last.storeErrors];
  if (mode === undefined) return null;
  return { ...last, mode, isDamaged: cause === "damage", storeErrors: last.storeErrors + 1, delayMs: RESTART_MS };
}

/** What takes the place of a mode that would delete the only copy of a chain. */
export const WITHOUT_DELETING = {
  stored: "stored",
  fresh: "stored",
  pool: "stored",
  memory: "beside",
  beside: "beside",
} as const;

/**
 * True if the tab could execute its chain again. Asks the validator, because the view lags behind its pruning. The caller
 * must have stopped the pruning before.
 */
export async function hasAllBlocks(session: Pick<Session, "store" | "node">): Promise<boolean> {
  // The peers may prune skipped blocks before the validator has backfilled them.
  if (session.store.getState().view.missing > 0) return false;
  try {
    await inspect(session).blocks(1, 1);
    return true;
  } catch (error) {
    if (error instanceof NodeError && error.code === "pruned") return false;
    // A validator that does not respond has stopped, and so has its pruning.
    const { table, firstKept = 1 } = session.store.getState().view;
    return table !== null && firstKept === 1;
  }
}
