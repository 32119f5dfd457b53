/** Bounds the Ethereum chains of one gateway. Behind a web server, every visitor can create a table with a chain. */

import type { AgentHost } from "@/extras/bridge/host/lazyAgent";
import type { WorkerPlan } from "@/extras/ethereum/thread/messages";
import type { Settings } from "@/extras/gateway/settings";
import { forStrangers } from "@/lib/server/http/strangers";

export interface Capacity {
  /** The most chains that run at the same time. */
  readonly chains: number;
  /** The most that one chain's file may hold. */
  readonly diskMib: number;
  /** Of one worker's JavaScript heap; undefined for Node's own limit. */
  readonly heapMib: number | undefined;
  /** What the operator has chosen for every chain. */
  readonly node: Partial<Pick<Settings, "evmStateSeconds" | "devnet">> &
    Pick<AgentHost, "l1"> &
    Pick<WorkerPlan, "holds">;
  /**
   * Reserves a place for the chain. Chains with requests get places in the order of their first refusal. If no place is
   * free, such a chain stops an unused chain, or else the chain that has run longest, once that chain has had its turn.
   */
  take(chain: Runner, isRequested: boolean): boolean;
  release(chain: Runner): void;
}

export interface Runner {
  /** The same for all runs of one chain. */
  readonly id: string;
  /** Whether the chain has no connection, and has had no request for a while. */
  isUnused(): boolean;
  stop(): void;
}

/** The defaults of a web server's gateway. A standalone gateway serves only the tables that its operator has named. */
export const BOUNDS = { chains: forStrangers(4), diskMib: 1024, heapMib: 1024 } as const;
const UNBOUNDED = { chains: Number.POSITIVE_INFINITY, diskMib: Number.POSITIVE_INFINITY, heapMib: undefined };

/** A chain in use keeps its place at least this long. Without a limit, a few open connections would hold every place. */
export const TURN_MS = 5 * 60_000;
/** A chain leaves the queue if it has had no request for this time. */
export const WAITING_MS = 60_000;

export function createCapacity(
  given: Partial<Pick<Settings, "evmChains" | "evmDiskMib">> & Capacity["node"],
  isStandalone: boolean,
): Capacity {
  // The only user of a devnet is its operator.
  const defaults = isStandalone || given.devnet ? UNBOUNDED : BOUNDS;
  const chains = given.evmChains ?? defaults.chains;
  /** When each chain got its place, oldest first. */
  const running = new Map<Runner, number>();
  /** When each waiting chain last had a request, in the order of the queue. */
  const waiting = new Map<string, number>();
  return {
    chains,
    diskMib: given.evmDiskMib ?? defaults.diskMib,
    heapMib: defaults.heapMib,
    node: { evmStateSeconds: given.evmStateSeconds, devnet: given.devnet, l1: given.l1, holds: given.holds },
    take(chain, isRequested) {
      const nowMs = performance.now();
      for (const [id, askedMs] of waiting) if (nowMs - askedMs >= WAITING_MS) waiting.delete(id);
      if (isRequested) waiting.set(chain.id, nowMs);
      const ahead = waiting.has(chain.id) ? [...waiting.keys()].indexOf(chain.id) : waiting.size;
      const free = chains - running.size;
      if (ahead >= free) {
        // The chains ahead in the queue have a claim to the free places, and to the first replaceable chains.
        const replaced = isRequested ? replaceable(running, nowMs)[ahead - free] : undefined;
        if (replaced === undefined) return false;
        running.delete(replaced);
        replaced.stop();
      }
      waiting.delete(chain.id);
      running.set(chain, nowMs);
      return true;
    },
    release: (chain) => void running.delete(chain),
  };
}

/** The unused chains, and then the chains that have had their turn. */
function replaceable(running: ReadonlyMap<Runner, number>, nowMs: number): readonly Runner[] {
  const unused = [...running.keys()].filter((chain) => chain.isUnused());
  const overdue = [...running].filter(([, sinceMs]) => nowMs - sinceMs >= TURN_MS).map(([chain]) => chain);
  return [...new Set([...unused, ...overdue])];
}
