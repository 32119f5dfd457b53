/** Returns a transaction's hash only when its receipt exists. Tests that were written for a development node rely on that. */
import type { Hex } from "ox/Hex";
import type { Derived } from "@/extras/ethereum/chain/types";
import { SKIP_TEXTS } from "@/extras/ethereum/rpc/admission";
import { refuseIfEnded } from "@/extras/ethereum/rpc/bridgeEnded";
import { refused } from "@/extras/ethereum/rpc/errors";
import { bytesOf, parseData } from "@/extras/ethereum/rpc/params";
import type { Extended } from "@/extras/ethereum/rpc/rpc";
import { decodeFields } from "@/extras/ethereum/rpc/transaction";
import { type Holding, isHeldBack } from "./holds";
import { createWaits } from "./waits";

/** After this time the hash is returned anyway, for example while the validators lose their messages. viem waits 10 s. */
const AUTOMINE_WAIT_MS = 8_000;
/** For a backlog on a busy machine, within the minute that Playwright's fixture has after a test. */
const SETTLE_WAIT_MS = 20_000;
/** A fault that begins during a wait ends it, but no event tells of that. */
const POLL_MS = 100;

export function createAutomine({ chain, pool }: Pick<Extended, "chain" | "pool">, holding?: () => Holding) {
  const waits = createWaits();
  /** For each awaited transaction that is in no block, the error to give if the pool drops it. */
  const errors = new Map<Hex, string>();
  let known = holding?.();
  const looking = setInterval(() => {
    const before = known;
    known = holding?.();
    if (known !== before) waits.check();
  }, POLL_MS);

  /** Whether a fault delays the transaction, which an app should then show as pending. */
  function isDelayed(hash: Hex): boolean {
    const [sent, now] = [pool.get(hash), holding?.()];
    if (now === undefined || sent === undefined) return false;
    if (now.isLate) return true;
    if (now.parties === undefined && now.named.length === 0) return false;
    const untilNonce = Number(decodeFields(sent.raw).nonce) + 1;
    return pool.pendingOf(sent.from, untilNonce).some((each) => isHeldBack(now, each));
  }

  async function executed(hash: Hex): Promise<Hex> {
    // A transaction that is held, for a missing nonce or a low fee cap, may never be executed.
    if (!pool.isSubmittable(hash) || isDelayed(hash)) return hash;
    errors.set(hash, "the transaction was replaced, or dropped from the pool");
    const hasLeft = () => pool.get(hash) === undefined;
    const isOver = await waits.until(() => hasLeft() || isDelayed(hash), AUTOMINE_WAIT_MS);
    const error = errors.get(hash);
    errors.delete(hash);
    if (!isOver || !hasLeft() || error === undefined) return hash;
    refuseIfEnded(chain);
    throw refused(error);
  }

  const pooled = () => pool.content().map(({ transaction }) => transaction.hash);
  const drain = (hashes: readonly Hex[], waitMs: number) =>
    waits.until(() => {
      const held = stuckIn(pool);
      return hashes.every((hash) => pool.get(hash) === undefined || held.has(hash) || isDelayed(hash));
    }, waitMs);

  return {
    /** Adds the transaction to the pool before it returns, so that the sender's next nonce counts the transaction. */
    send: (raw: unknown): Promise<Hex> => pool.add(bytesOf(parseData(raw, "transaction"))).then(executed),
    /** Waits for the transactions that are pending now, unless a new fault delays them. */
    drained: () => drain(pooled(), AUTOMINE_WAIT_MS),
    /** Also drops those that cannot execute. Resolves to whether all of them have left the pool. */
    async settle(): Promise<boolean> {
      const hashes = pooled();
      await drain(hashes, SETTLE_WAIT_MS);
      for (const hash of stuckIn(pool)) pool.drop(hash, "roundtable_settle dropped the transaction");
      return hashes.every((hash) => pool.get(hash) === undefined);
    },
    onDerived({ blocks, skipped }: Derived): void {
      for (const { transactions } of blocks) for (const { hash } of transactions) errors.delete(hash);
      for (const { transaction, reason } of skipped)
        if (errors.has(transaction.hash)) errors.set(transaction.hash, SKIP_TEXTS[reason]);
      waits.check();
    },
    close(): void {
      clearInterval(looking);
      waits.close();
    },
  };
}

/** The transactions that wait for a missing nonce or a lower base fee, and their senders' later ones. */
function stuckIn(pool: Extended["pool"]): ReadonlySet<Hex> {
  const [senders, hashes] = [new Set<Hex>(), new Set<Hex>()];
  for (const { transaction, isPending } of pool.content().toSorted((a, b) => a.nonce - b.nonce)) {
    if (!isPending || !pool.isSubmittable(transaction.hash)) senders.add(transaction.from);
    if (senders.has(transaction.from)) hashes.add(transaction.hash);
  }
  return hashes;
}
