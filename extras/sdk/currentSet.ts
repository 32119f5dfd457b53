/**
 * The validator set for which a payload is sealed, and whose votes certify a state: the set that the newest verified head
 * names (P30). A gateway cannot invent a set. It can hide a change by showing an old head, so that the client relies on
 * former validators, and therefore the head must be recent by the client's clock.
 */

import { stale } from "@/lib/client/refusals";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import { hasCode, whileStale } from "./retry";
import type { OpenTable } from "./table";
import { createShared } from "./turns";

export interface CurrentSetDeps extends OpenTable {
  readonly timeoutMs: number;
  /** Null for the default. */
  readonly headAgeMaxMs: number | null;
  readonly onRetry: ((error: Error) => void) | undefined;
}

/** For this long, the set is used without a new request for the head. */
export const KEPT_MS = 2_000;

/** An idle table makes one block a minute. The rest allows for a wrong clock and for a few failed rounds. */
export const defaultAgeMs = ({ roundMs }: ChainConfig["params"]): number => 120_000 + 4 * roundMs;

/** The returned function takes the hash of a set that is known to have been replaced, if there is one. */
export function createCurrentSet(deps: CurrentSetDeps): (former?: ChainConfig["setHash"]) => Promise<ChainConfig> {
  const share = createShared<ChainConfig>();
  let known: { readonly set: ChainConfig; readonly atMs: number } | null = null;
  async function refresh(): Promise<ChainConfig> {
    const set = await whileStale(deps.timeoutMs, () => readSet(deps), deps.onRetry, deps.transport.pause);
    known = { set, atMs: Date.now() };
    return set;
  }
  return (former) => {
    // The clock may have been set back.
    if (known !== null && (Math.abs(Date.now() - known.atMs) > KEPT_MS || known.set.setHash === former)) known = null;
    return known === null ? share(refresh) : Promise.resolve(known.set);
  };
}

async function readSet({ heads, lineage, table, headAgeMaxMs }: CurrentSetDeps): Promise<ChainConfig> {
  const growth = await heads.advance().catch((error: unknown) => {
    if (!hasCode(error, "not-final")) throw error;
    if (lineage.height() > 0) throw stale(`the gateway has no block, but block ${lineage.height()} is final`);
    return null;
  });
  const ageMs = Date.now() - (growth?.head.header.timestampMs ?? table.genesis.genesisTimeMs);
  const set = growth === null ? table : await lineage.setAfter(growth.newer);
  const ageMaxMs = headAgeMaxMs ?? defaultAgeMs(set.params);
  // A clock that is far behind would make every old head look recent. A proposer's clock may be ahead by `maxDriftMs` (P15).
  if (-ageMs > ageMaxMs + set.params.maxDriftMs)
    throw stale(
      `the gateway's newest block is dated ${Math.round(-ageMs / 1_000)} s in the future, so its age is unknown; ` +
        "check that this computer's clock is right",
    );
  if (ageMs > ageMaxMs)
    throw stale(
      `the gateway's newest block is ${Math.round(ageMs / 1_000)} s old, so the validator set may have changed since; ` +
        "check that the table is running and that this computer's clock is right",
    );
  return set;
}
