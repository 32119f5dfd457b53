/** B5: builds a user's transactions. `transact` sends them: `withdrawal` on the L2, and all others on the L1. */
import { decode as decodeEvent, fromAbi as eventOf, getSelector } from "ox/AbiEvent";
import { decodeResult, encodeData, fromAbi } from "ox/AbiFunction";
import { keccak256 } from "ox/Hash";
import { concat, fromNumber, type Hex } from "ox/Hex";
import type { Call } from "@/extras/bridge/l1/call";
import { type PortalStatus, readInbox, readStatus } from "@/extras/bridge/l1/read";
import { PASSER } from "@/extras/bridge/portal/passer";
import { PORTAL_ABI } from "@/extras/bridge/portal/portal";
import type { Receipt, Request } from "./sender";

export interface Chains {
  readonly l1: Call;
  readonly l2: Call;
  readonly portal: Hex;
}

/** A call on the other chain. */
export interface Crossing extends Request {
  /** Default: 100,000. */
  readonly gasLimit?: bigint;
}

export interface Withdrawal {
  readonly nonce: bigint;
  readonly sender: Hex;
  readonly target: Hex;
  readonly value: bigint;
  readonly gasLimit: bigint;
  readonly data: Hex;
  readonly withdrawalHash: Hex;
  readonly l2BlockNumber: number;
}

const GAS = 100_000n;
const ZERO = fromNumber(0, { size: 32 });
/** An `eth_call` for this many deposits needs less than two million gas. */
const PAGE_DEPOSITS = 200;

/** @param mint the wei to pay in. With 0, this is a forced transaction, which pays `value` from the L2's balance. */
export function deposit(portal: Hex, { to, value = 0n, gasLimit = GAS, data = "0x" }: Crossing, mint = value): Request {
  const call = encodeData(fromAbi(PORTAL_ABI, "depositTransaction"), [to, value, gasLimit, false, data]);
  return { to: portal, value: mint, data: call };
}

export function withdrawal({ to, value = 0n, gasLimit = GAS, data = "0x" }: Crossing): Request {
  return {
    to: PASSER.address,
    value,
    data: encodeData(fromAbi(PASSER.abi, "initiateWithdrawal"), [to, gasLimit, data]),
  };
}

/** The withdrawals that an L2 transaction has started. */
export function withdrawalsIn({ logs, blockNumber }: Pick<Receipt, "logs" | "blockNumber">): readonly Withdrawal[] {
  const event = eventOf(PASSER.abi, "MessagePassed");
  return logs
    .filter(({ address, topics }) => address === PASSER.address && topics[0] === getSelector(event))
    .map((log) => ({ ...decodeEvent(event, log), l2BlockNumber: Number(blockNumber) }));
}

/** Null until the portal has an output that contains the withdrawal. */
export async function proof(chains: Chains, sent: Withdrawal): Promise<Request | null> {
  const status = await statusOf(chains);
  if (status.l2BlockNumber < sent.l2BlockNumber) return null;
  const { roots, storageProof } = await rootsAt(chains, status, [keccak256(concat(sent.withdrawalHash, ZERO))]);
  const args = [sent, BigInt(status.outputNumber), roots, storageProof[0]?.proof ?? []] as const;
  return { to: chains.portal, data: encodeData(fromAbi(PORTAL_ABI, "proveWithdrawalTransaction"), args) };
}

export const finalization = (portal: Hex, sent: Withdrawal): Request => ({
  to: portal,
  data: encodeData(fromAbi(PORTAL_ABI, "finalizeWithdrawalTransaction"), [sent]),
});

export const freezing = (portal: Hex): Request => ({ to: portal, data: encodeData(fromAbi(PORTAL_ABI, "freeze")) });

/** The escape, which `sender` must send, and the wei that it pays. Null if there is nothing to pay, or nothing more. */
export async function escaping(chains: Chains, sender: Hex): Promise<(Request & { amount: bigint }) | null> {
  const { l1, l2, portal: to } = chains;
  const [status, account] = await Promise.all([frozenStatusOf(chains), accountOnL2(l1, sender)]);
  if (status.outputNumber === 0 || (await hasPaid(chains, "escaped", account))) return null;
  const [{ roots }, { balance, accountProof }] = await Promise.all([
    rootsAt(chains, status, []),
    proofAt(l2, status, account, []),
  ]);
  const data = encodeData(fromAbi(PORTAL_ABI, "escape"), [roots, accountProof]);
  return BigInt(balance) === 0n ? null : { to, data, amount: BigInt(balance) };
}

/** The refunds of the account's deposits that have not been paid. Any account can send them. They need no L2. */
export async function refunds(
  chains: Omit<Chains, "l2">,
  account: Hex,
): Promise<readonly (Request & { index: number; amount: bigint })[]> {
  const { l1, portal: to } = chains;
  const { executed, depositCount } = await frozenStatusOf(chains);
  const found = [];
  for (let first = executed; first < depositCount; first += PAGE_DEPOSITS)
    for (const [offset, { sender, mint, refunded }] of (await readInbox(l1, to, first, PAGE_DEPOSITS)).entries()) {
      if (refunded || mint === 0n || sender.toLowerCase() !== account.toLowerCase()) continue;
      const index = first + offset;
      found.push({ to, data: encodeData(fromAbi(PORTAL_ABI, "refund"), [BigInt(index)]), index, amount: mint });
    }
  return found;
}

/** Whether the portal has paid this account's escape, or the withdrawal with this hash. */
export async function hasPaid(
  { l1, portal }: Chains,
  list: "escaped" | "finalizedWithdrawals",
  key: Hex,
  block = "latest",
): Promise<boolean> {
  const getter = fromAbi(PORTAL_ABI, list);
  return decodeResult(getter, (await l1("eth_call", [{ to: portal, data: encodeData(getter, [key]) }, block])) as Hex);
}

const ALIAS_OFFSET = 0x1111000000000000000000000000000000001111n;

/** A contract, such as a Safe, acts on the L2 as its alias. An account with a delegation (EIP-7702) acts as itself. */
async function accountOnL2(l1: Call, sender: Hex): Promise<Hex> {
  const code = String(await l1("eth_getCode", [sender, "latest"]));
  if (code === "0x" || code.startsWith("0xef0100")) return sender;
  return fromNumber(BigInt.asUintN(160, BigInt(sender) + ALIAS_OFFSET), { size: 20 });
}

async function statusOf({ l1, portal }: Omit<Chains, "l2">): Promise<PortalStatus> {
  const status = await readStatus(l1, portal);
  if (status === null) throw new Error(`The L1 has no portal at ${portal}.`);
  return status;
}

async function frozenStatusOf(chains: Omit<Chains, "l2">): Promise<PortalStatus> {
  const status = await statusOf(chains);
  if (!status.frozen) throw new Error("The portal is not frozen.");
  return status;
}

interface AccountProof {
  readonly balance: Hex;
  readonly storageHash: Hex;
  readonly accountProof: readonly Hex[];
  readonly storageProof: readonly { readonly proof: readonly Hex[] }[];
}

const proofAt = async (l2: Call, { l2BlockNumber }: PortalStatus, account: Hex, slots: readonly Hex[]) =>
  (await l2("eth_getProof", [account, slots, fromNumber(l2BlockNumber)])) as AccountProof;

/** What the newest output's root is the hash of, and proofs of these slots of the passer. */
async function rootsAt({ l2 }: Chains, status: PortalStatus, slots: readonly Hex[]) {
  // The proof comes first, because a node that lacks this state says in its error how to get it.
  const { storageHash, storageProof } = await proofAt(l2, status, PASSER.address, slots);
  const block = await l2("eth_getBlockByNumber", [fromNumber(status.l2BlockNumber), false]);
  const { stateRoot, hash } = block as { stateRoot: Hex; hash: Hex };
  const roots = { version: ZERO, stateRoot, messagePasserStorageRoot: storageHash, latestBlockhash: hash };
  return { roots, storageProof };
}
