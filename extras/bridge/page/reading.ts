/** Reads both chains and the portal for the page's account. */

import { fromNumber, type Hex } from "ox/Hex";
import { type Deposit, depositHash } from "@/extras/bridge/format/deposit";
import type { BridgeView } from "@/extras/bridge/format/view";
import type { Call } from "@/extras/bridge/l1/call";
import { createLogReader, type PortalStatus, readDeposits, readInbox, readStatus } from "@/extras/bridge/l1/read";
import { type BridgeSight, PAYEE } from "@/extras/bridge/scenarios/bridgeSight";
import { type Chains, hasPaid, type Withdrawal } from "@/extras/bridge/user/actions";
import { quantity } from "@/extras/bridge/user/sender";
import type { Withdrawals } from "./withdrawals";

export interface Reading extends BridgeSight {
  readonly view: BridgeView;
  readonly portal: Hex;
  readonly account: Hex;
  readonly l1Block: number;
  readonly l2Block: number;
  /** Both lists begin with the newest. */
  readonly inbox: readonly InboxRow[];
  readonly withdrawals: readonly WithdrawalRow[];
  /** The signing keys of the seats that have reported the newest deposit, and of those that have signed the newest output. */
  readonly reporters: readonly string[];
  readonly signers: readonly string[];
}

export interface InboxRow {
  readonly index: number;
  readonly mint: bigint;
  readonly sender: Hex;
  readonly isOwn: boolean;
  readonly stage: "waiting" | "reported" | "executed" | "settled" | "refundable" | "refunded";
  /** Absent if the L1 has not given the deposit's log. */
  readonly call?: InboxCall | undefined;
}

interface WithdrawalRow extends Withdrawal {
  /** `undone`: the portal froze without an output that has the withdrawal, so the escape pays this ether. */
  readonly stage: "final" | "signed" | "settled" | "paid" | "undone";
}

interface ReaderDeps {
  readonly l1: Call;
  readonly l2: Call;
  readonly account: Hex;
  readonly withdrawals: Withdrawals;
}

const INBOX_ROWS = 3;
/** The amount that can be refunded is summed over this many of the newest deposits. A refund pays all. */
const INBOX_READ_MAX = 200;

/** The returned function resolves to null until the portal is deployed. */
export function createReader(deps: ReaderDeps): () => Promise<Reading | null> {
  const { l1, l2, account } = deps;
  let known: Awaited<ReturnType<typeof readL1>> = null;
  const readCalls = createCallReader();
  return async () => {
    const view = (await l2("roundtable_getBridge")) as BridgeView;
    const { portal } = view;
    if (portal === null) return null;
    const l2Block = Number(await l2("eth_blockNumber"));
    const sent = await deps.withdrawals.upTo(l2Block);
    const head = (await l1("eth_getBlockByNumber", ["latest", false])) as Head;
    if (known?.head.hash !== head.hash) known = await readL1(deps, { l1, l2, portal }, head, sent);
    if (known === null) return null;
    const { status, stored, first } = known;
    const at = fromNumber(l2Block);
    const [l2Balance, payeeBalance, nonce, nextNonce] = await Promise.all([
      quantity(l2, "eth_getBalance", account, at),
      quantity(l2, "eth_getBalance", PAYEE, at),
      quantity(l2, "eth_getTransactionCount", account, at),
      quantity(l2, "eth_getTransactionCount", account, "pending"),
    ]);
    const inbox = stored.map(({ mint, sender, refunded }, offset): InboxRow => {
      const stage = refunded ? "refunded" : depositStage(first + offset, view, status);
      return { index: first + offset, mint, sender, isOwn: sender.toLowerCase() === account.toLowerCase(), stage };
    });
    const [shown, last] = [inbox.slice(-INBOX_ROWS), stored.at(-1)];
    const calls = last && (await readCalls({ l1, l2, portal }, shown[0]?.index ?? 0, last.inboxHash, head.number));
    const owed = inbox.filter(({ isOwn, stage }) => isOwn && stage === "refundable");
    const withdrawals = sent.map(
      (it): WithdrawalRow => ({
        ...it,
        stage: deps.withdrawals.isPaid(it) ? "paid" : withdrawalStage(it, view, status),
      }),
    );
    const [newest, atMs] = [view.certified.at(-1), Date.now()];
    const keysOf = (has: (seat: BridgeView["seats"][number]) => boolean) =>
      view.seats.filter(has).map((it) => it.signingKey);
    return {
      ...known.amounts,
      ...{ view, portal, account, atMs, l2Block, l2Balance, payeeBalance, withdrawals },
      deadlineSeconds: view.deadlineSeconds,
      l1Block: Number(head.number),
      nonce: Number(nonce),
      pending: Number(nextNonce - nonce),
      isFrozen: status.frozen,
      secondsLeft: status.freezeAt === 0 ? null : Math.max(0, status.freezeAt - Number(head.timestamp)),
      deposits: {
        made: status.depositCount,
        accepted: view.accepted,
        executed: view.executed,
        settled: status.executed,
      },
      certified: newest ? { ...newest.output, signers: newest.signers.length } : null,
      settled: status.outputNumber === 0 ? null : { number: status.outputNumber, l2BlockNumber: status.l2BlockNumber },
      refundable: owed.reduce((sum, { mint }) => sum + mint, 0n),
      inbox: shown.map((row, offset) => ({ ...row, call: calls?.[offset] })).toReversed(),
      reporters: keysOf(({ reported }) => reported >= status.depositCount),
      signers: keysOf(({ address }) => address !== null && newest?.signers.includes(address) === true),
    };
  };
}

type Head = Readonly<Record<"number" | "hash" | "timestamp", Hex>>;

/** Reads everything at one block, so that the amounts fit each other. */
async function readL1(deps: ReaderDeps, chains: Chains, head: Head, sent: readonly Withdrawal[]) {
  const { l1, l2, portal } = chains;
  const { account, withdrawals } = deps;
  const status = await readStatus(l1, portal, head.number);
  if (status === null) return null;
  const wanted = status.frozen ? Math.min(status.depositCount - status.executed, INBOX_READ_MAX) : 0;
  const first = Math.max(0, status.depositCount - Math.max(INBOX_ROWS, wanted));
  const payable = sent.filter((it) => !withdrawals.isPaid(it) && it.l2BlockNumber <= status.l2BlockNumber);
  const [stored, l1Balance, locked, hasEscaped, recorded, paid] = await Promise.all([
    readInbox(l1, portal, first, INBOX_READ_MAX, head.number),
    quantity(l1, "eth_getBalance", account, head.number),
    quantity(l1, "eth_getBalance", portal, head.number),
    status.frozen && hasPaid(chains, "escaped", account, head.number),
    quantity(l2, "eth_getBalance", account, fromNumber(status.l2BlockNumber)).catch(() => null),
    Promise.all(payable.map((it) => hasPaid(chains, "finalizedWithdrawals", it.withdrawalHash, head.number))),
  ]);
  withdrawals.notePaid(payable.filter((_, at) => paid[at]));
  return { head, status, first, stored, amounts: { l1Balance, locked, escapable: hasEscaped ? 0n : recorded } };
}

function depositStage(index: number, view: BridgeView, status: PortalStatus): InboxRow["stage"] {
  if (index < status.executed) return "settled";
  if (status.frozen) return "refundable";
  if (index < view.executed) return "executed";
  return index < view.accepted ? "reported" : "waiting";
}

function withdrawalStage(
  { l2BlockNumber }: Withdrawal,
  view: BridgeView,
  status: PortalStatus,
): WithdrawalRow["stage"] {
  if (l2BlockNumber <= status.l2BlockNumber) return "settled";
  if (status.frozen) return "undone";
  return l2BlockNumber <= (view.certified.at(-1)?.output.l2BlockNumber ?? 0) ? "signed" : "final";
}

// What the newest deposits call on the L2, and with what result. The portal itself stores only their senders and their ether.

interface InboxCall extends Pick<Deposit, "to" | "value"> {
  /** Null if the tab's node has no receipt: it has not executed the deposit, or has pruned the block. */
  readonly hasFailed: boolean | null;
}

/**
 * The returned function resolves to the calls from the index `first` on, and to fewer if the L1 does not give their logs.
 * It reads the logs again only when `inboxHash` has changed.
 */
function createCallReader() {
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
