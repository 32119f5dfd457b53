/** Decides how a tab's Ethereum worker is restarted after a fault. */
import type { EthereumFault, StoreMode } from "@/lib/evm/browser/messages";

/** The steps for consecutive faults of the store: execute again into an empty store, and then in memory. */
const AFTER_STORE_FAULTS: readonly StoreMode[] = ["fresh", "memory"];
/** Other faults, such as a trap of the engine, would recur without the store, so the worker continues from it. */
const CRASHES_MAX = 3;

export interface Recovery {
  readonly mode: StoreMode;
  readonly storeFaults: number;
  readonly crashes: number;
  readonly delayMs: number;
}

export const FIRST_START: Recovery = { mode: "stored", storeFaults: 0, crashes: 0, delayMs: 0 };

const RESTART_MS = 250;
const RELOAD_MS = 5_000;

/** Null if no step is left. */
export function recoveryAfter(last: Recovery, { cause }: EthereumFault): Recovery | null {
  // The server is unreachable, which says nothing about the store.
  if (cause === "load") return { ...last, delayMs: RELOAD_MS };
  if (cause === "crash") {
    const mode = last.mode === "memory" ? "memory" : "stored";
    return last.crashes < CRASHES_MAX ? { ...last, mode, crashes: last.crashes + 1, delayMs: RESTART_MS } : null;
  }
  const mode = AFTER_STORE_FAULTS[last.storeFaults];
  return mode === undefined ? null : { ...last, mode, storeFaults: last.storeFaults + 1, delayMs: RESTART_MS };
}
