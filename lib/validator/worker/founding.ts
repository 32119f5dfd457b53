/**
 * P36: the keys of a key file may have voted before, with another store. An empty store therefore counts as lost memory
 * (P17), unless this very store took part in founding the table. These checks keep a server from faking that by a replay.
 */
import { type ChainConfig, networkIdOf } from "@/lib/protocol/chain/genesis";
import { type PinnedGenesis, timeOfAttempt } from "@/lib/protocol/chain/pinned";

/** The longest wait for the time of an attempt. The server abandons a draft after 15 s. */
const WAIT_MAX_MS = 10_000;

/** How long to wait until the local clock has reached the time of an attempt; 0 if waiting does not help. */
export function waitBeforeSigningMs(pinned: PinnedGenesis, attempt: number, nowMs: number): number {
  const aheadMs = (timeOfAttempt(pinned, attempt) ?? nowMs) - nowMs;
  // A timer may fire a little early.
  return aheadMs > 0 && aheadMs <= WAIT_MAX_MS ? aheadMs + 10 : 0;
}

/**
 * Why a draft must not be acknowledged, or undefined. A store signs only attempts whose time lies between its creation
 * and now, so it never signs an attempt that an earlier store of the same key has signed.
 */
export function validatePinnedDraft(
  pinned: PinnedGenesis,
  { networkId }: ChainConfig,
  attempt: number,
  { createdAtMs, nowMs }: { readonly createdAtMs: number; readonly nowMs: number },
): string | undefined {
  const wanted = networkIdOf(pinned.genesis);
  if (networkId !== wanted) return `got a draft of network ${networkId}, want ${wanted} of the genesis file`;
  const timeMs = timeOfAttempt(pinned, attempt);
  if (timeMs === null) return `got attempt ${attempt}, which contradicts "api": ${pinned.api} in the genesis file`;
  if (timeMs <= createdAtMs) return `got attempt ${attempt}, which is older than this validator's store`;
  if (pinned.genesis.genesisTimeMs > nowMs)
    return `got a genesis file dated ${pinned.genesis.genesisTimeMs - nowMs} ms ahead of the local clock: check this clock, or write a new genesis file on a machine with a correct clock`;
  if (timeMs > nowMs) return `got an attempt ${timeMs - nowMs} ms ahead of the local clock: check the founders' clocks`;
  return undefined;
}
