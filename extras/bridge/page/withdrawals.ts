/** Finds the account's withdrawals in the L2's logs. The browser stores the unpaid ones, because the node prunes old blocks. */
import { fromNumber, padLeft } from "ox/Hex";
import type { Call } from "@/extras/bridge/l1/call";
import { PASSER } from "@/extras/bridge/portal/passer";
import { type Withdrawal, withdrawalsIn } from "@/extras/bridge/user/actions";
import type { Kept, Keyring } from "@/extras/ethereum/page/wallet/keyring";

export interface Withdrawals {
  /** Newest first. Searches only the blocks that are new since the previous call. */
  upTo(block: number): Promise<readonly Withdrawal[]>;
  isPaid(sent: Withdrawal): boolean;
  notePaid(paid: readonly Withdrawal[]): void;
}

type Log = NonNullable<Kept["withdrawals"]>[number];

/** Of one `eth_getLogs`, which has a time limit. */
const SEARCH_BLOCKS_MAX = 500;
const PAID_SHOWN = 4;

export function trackWithdrawals(
  l2: Call,
  keyring: Pick<Keyring, "own" | "stored" | "keep">,
  firstBlock: () => number,
): Withdrawals {
  const found = new Map<string, { readonly log: Log; readonly sent: Withdrawal; isPaid: boolean }>();
  const isPaid = ({ withdrawalHash }: Withdrawal) => found.get(withdrawalHash)?.isPaid === true;
  function keep(): void {
    // Another tab with this account may have stored a withdrawal from a block that this tab has never had.
    add(keyring.stored().withdrawals ?? []);
    keyring.keep({ withdrawals: [...found.values()].flatMap((it) => (it.isPaid ? [] : it.log)) });
  }
  function add(logs: readonly Log[]): void {
    for (const { blockNumber, topics, data } of logs)
      for (const sent of withdrawalsIn({
        blockNumber,
        logs: [{ address: PASSER.address, topics, data, logIndex: "0x0" }],
      }))
        found.set(sent.withdrawalHash, { log: { blockNumber, topics, data }, sent, isPaid: isPaid(sent) });
  }
  add(keyring.own.withdrawals ?? []);
  const filter = { address: PASSER.address, topics: [null, null, padLeft(keyring.own.address).toLowerCase()] };
  let searched = 0;
  return {
    async upTo(block) {
      searched = Math.max(searched, firstBlock() - 1);
      while (searched < block) {
        const to = Math.min(block, searched + SEARCH_BLOCKS_MAX);
        const range = { fromBlock: fromNumber(searched + 1), toBlock: fromNumber(to) };
        const logs = (await l2("eth_getLogs", [{ ...filter, ...range }])) as readonly Log[];
        add(logs);
        if (logs.length > 0) keep();
        searched = Math.max(searched, to);
      }
      const all = [...found.values()].sort((a, b) => Number(b.sent.nonce - a.sent.nonce));
      return all.filter((it, at) => !it.isPaid || at < PAID_SHOWN).map(({ sent }) => sent);
    },
    isPaid,
    notePaid(paid) {
      for (const { withdrawalHash } of paid) Object.assign(found.get(withdrawalHash) ?? {}, { isPaid: true });
      if (paid.length > 0) keep();
    },
  };
}
