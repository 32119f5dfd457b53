/**
 * P22: the store as clients read it. If a block is missing, or no stored certificate proves the block, the read asks the
 * history fetcher (machine/sync/history.ts) and waits for the response.
 */
import type { Height } from "@/lib/protocol/chain/ids";
import type { HistoryInput } from "@/lib/validator/machine/state/historyState";
import { UNSTORED_MAX } from "@/lib/validator/machine/state/unstored";
import { proofSpan } from "@/lib/validator/machine/sync/proof";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import { runAsync } from "@/lib/validator/storage/procedure";
import type { Store } from "@/lib/validator/storage/store";
import { findProof } from "./historyIo";
import { isProven } from "./serve";
import type { RunnerDeps } from "./validatorRuntime";

/** Sends a request to the history fetcher. Resolves to the blocks that the fetcher downloaded for the request. */
export type AskFetcher = (request: (reader: number) => HistoryInput) => Promise<readonly FinalBlock[]>;

/** `block` of the returned store gives a block with a valid certificate or with no certificate, never an invalid one. */
export function wholeStore(
  store: Store,
  { node, messageVerifier }: Pick<RunnerDeps, "node" | "messageVerifier">,
  ask: AskFetcher,
): Store {
  async function fetchMissing(from: Height, count: number, bytesMax: number): Promise<readonly FinalBlock[]> {
    const missing = await store.missing();
    const isMissing = missing !== null && from >= missing.from && from < missing.until;
    const until = isMissing ? missing.until : await endOfBodiless(from);
    const fetched = until === null ? [] : await ask((reader) => ({ type: "read", reader, from, count, until }));
    // Backfill or another read may have stored the blocks in the meantime.
    return fetched.length > 0 ? fetched.slice(0, count) : store.blocks(from, count, bytesMax);
  }

  /**
   * A gateway's store lacks the bodies that its archive has lost. If the block at `from` is such a block, returns the height
   * below which a download may replace blocks. A set change that an anchor skipped has no body either, and never gets one.
   */
  async function endOfBodiless(from: Height): Promise<Height | null> {
    const stored = from < node.kept.height || from > node.core.tip.height ? null : await store.block(from);
    return stored?.body === null ? Math.max(from + 1, node.core.tip.height - UNSTORED_MAX) : null;
  }

  async function withProof(block: FinalBlock): Promise<FinalBlock> {
    if (await isProven(block, messageVerifier, node)) return block;
    const { height } = block.header;
    // This check avoids waiting behind the fetcher's current job when the store already has a proof.
    const { proven } = await runAsync(findProof(store, messageVerifier, node, proofSpan(node, height)));
    const [fetched] = proven === null ? await ask((reader) => ({ type: "certify", reader, height })) : [];
    // Another job may have stored this block's certificate in the meantime.
    const latest = fetched?.header.height === height ? fetched : await store.block(height);
    return latest?.certified ? latest : { ...block, certificate: null };
  }

  return {
    ...store,
    async block(height) {
      const stored = await store.block(height);
      const block = stored?.body ? stored : ((await fetchMissing(height, 1, 0))[0] ?? stored);
      return block === null ? null : withProof(block);
    },
    async blocks(from, countMax, bytesMax) {
      const stored = await store.blocks(from, countMax, bytesMax);
      return stored.length > 0 || countMax < 1 ? stored : fetchMissing(from, countMax, bytesMax);
    },
  };
}
