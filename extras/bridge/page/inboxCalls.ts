/** What the newest deposits call on the L2, and with what result. The portal itself stores only their senders and their ether. */
import type { Hex } from "ox/Hex";
import { type Deposit, depositHash } from "@/extras/bridge/format/deposit";
import { createLogReader, readDeposits } from "@/extras/bridge/l1/read";
import type { Chains } from "@/extras/bridge/user/actions";

export interface InboxCall extends Pick<Deposit, "to" | "value"> {
  /** Null if the tab's node has no receipt: it has not executed the deposit, or has pruned the block. */
  readonly hasFailed: boolean | null;
}

/**
 * The returned function resolves to the calls from the index `first` on, and to fewer if the L1 does not give their logs.
 * It reads the logs again only when `inboxHash` has changed.
 */
export function createCallReader() {
  const errors: unknown[] = [];
  const logs = createLogReader((cause) => errors.push(cause));
  let known: { readonly inboxHash: Hex | null; readonly deposits: readonly Deposit[] } | undefined;
  return async ({ l1, l2, portal }: Chains, first: number, inboxHash: Hex, l1Block: Hex): Promise<InboxCall[]> => {
    if (known?.inboxHash !== inboxHash) {
      errors.length = 0;
      const deposits = await readDeposits(l1, { portal, from: first, block: l1Block }, logs);
      known = { inboxHash: errors.length === 0 ? inboxHash : null, deposits };
    }
    const calls = (known?.deposits ?? []).map(async (deposit) => {
      const receipt = await l2("eth_getTransactionReceipt", [depositHash(deposit)]).catch(() => null);
      const hasFailed = receipt === null ? null : Number(Object(receipt).status) === 0;
      return { to: deposit.to, value: deposit.value, hasFailed };
    });
    return Promise.all(calls);
  };
}
