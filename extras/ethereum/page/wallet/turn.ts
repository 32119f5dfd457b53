/**
 * Keeps the account's nonces right although the node's pool never sees a sealed transaction. No transaction is signed while
 * a sealed one is under way, because a void envelope leaves its nonce unused. A sealed transaction also waits until the pool
 * has none of the account's: if the envelope overtook one of those, its transaction would be skipped, and yet be public.
 */

import type { Hex } from "ox/Hex";
import { PROVIDER_CODES, ProviderError } from "@/extras/ethereum/page/providerError";
import { ask, quantityField, type Requester } from "./responses";
import type { Sent, Stage } from "./stages";

interface TurnDeps {
  readonly provider: Requester;
  readonly address: Hex;
  /** Read at each look, because the transaction gets a new envelope if it is sealed again. */
  lastSealed(): Sent | undefined;
  readStage(sent: Sent): Promise<Stage>;
  after(delayMs: number, run: () => void): unknown;
}

const POLL_MS = 100;
const WAIT_MS = 30_000;

/** @throws if an earlier transaction is still under way after {@link WAIT_MS} */
export async function awaitTurn(deps: TurnDeps, isSealed: boolean): Promise<void> {
  for (let waitedMs = 0; !(await isTurn(deps, isSealed)); waitedMs += POLL_MS) {
    if (waitedMs >= WAIT_MS)
      throw new ProviderError(
        PROVIDER_CODES.refused,
        "nothing was sent, because an earlier transaction is still pending",
      );
    await new Promise<void>((resolve) => deps.after(POLL_MS, resolve));
  }
}

async function isTurn({ provider, address, lastSealed, readStage }: TurnDeps, isSealed: boolean): Promise<boolean> {
  const sent = lastSealed();
  const stage = sent && (await readStage(sent));
  if (stage?.type === "sealed" || stage?.type === "opening") return false;
  const nonceAt = (block: string) => ask(provider, quantityField, "eth_getTransactionCount", address, block);
  return !isSealed || (await nonceAt("pending")) === (await nonceAt("latest"));
}
