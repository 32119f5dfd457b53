/** What a transaction pays to whom, and what has become of one that the table has ordered. */
import { keccak256 } from "ox/Hash";
import { fromBytes, type Hex } from "ox/Hex";
import { toHex as decodeRlp } from "ox/Rlp";
import { formatEther, SHORT_DIGITS, shortHex } from "@/extras/ethereum/page/selectors/etherText";
import { formatAddress } from "./address";
import { readSummary } from "./blocks";
import { type Decoded, decodeAddress, decodeCall, decodeLog } from "./decode";
import { ask, firstOf, nullIfPruned, type Provider, type Receipt, type Transaction } from "./rpc";
import { formatAmount, readToken } from "./tokens";
import { hasFailed } from "./transactions";

type Call = Pick<Transaction, "to" | "value" | "input">;

export interface Payment {
  /** Null for a deployment. */
  readonly to: Hex | null;
  readonly amount: bigint;
  /** The contract of the amount's token; null for ether. */
  readonly token: Hex | null;
  /** The recipient is an account of the Layer 1. */
  readonly isWithdrawal: boolean;
}

/** B5: the message passer, and the selector of its `initiateWithdrawal`. */
const WITHDRAWAL = { to: "0x4200000000000000000000000000000000000016", selector: "0xc2b3e5ac" };

/**
 * A token transfer and a withdrawal name their recipient in the input. Such a call can succeed and pay nothing, for example at
 * an address without code, so after a success only the log of the called contract counts.
 */
export function paymentOf({ to, value, input }: Call, receipt: Receipt | null): Payment {
  const plain = { to, amount: BigInt(value), token: null, isWithdrawal: false };
  const logs = receipt === null || hasFailed(receipt) ? null : receipt.logs.filter(({ address }) => address === to);
  if (to === WITHDRAWAL.to) {
    const named = input.startsWith(WITHDRAWAL.selector) ? input.slice(10, 74) : "";
    const target = decodeAddress(logs === null ? `0x${named}` : (logs[0]?.topics[3] ?? "0x"));
    return target === null ? plain : { ...plain, to: target, isWithdrawal: true };
  }
  const [recipient, asked] = decodeCall(input)?.args ?? [];
  if (to === null || plain.amount > 0n || recipient?.name !== "to" || recipient.kind !== "address") return plain;
  const isPayment = (event: Decoded | null) => event?.name === "Transfer" && event.args[1]?.value === recipient.value;
  const amount = logs === null ? asked : logs.map(decodeLog).find(isPayment)?.args[2];
  return amount?.kind === "tokens" ? { ...plain, to: recipient.value, amount: amount.value, token: to } : plain;
}

export interface Ordered {
  /** Such as `1.5 ETH to 0x7099…79C8`. */
  readonly words: string;
  /** `repeated`: another transaction of the table had the same bytes, and the chain has executed that one. */
  readonly result: "waiting" | "executed" | "failed" | "skipped" | "repeated" | "unknown";
  readonly blockNumber?: number;
}

/** For the table's transaction `id` of the block at `height`. Null if the payload is no Ethereum transaction. */
export async function readOrdered(
  provider: Provider,
  { id, height, payload }: { readonly id: string; readonly height: number; readonly payload: Uint8Array },
): Promise<Ordered | null> {
  const call = callIn(payload);
  if (call === null) return null;
  const hash = keccak256(fromBytes(payload));
  // Before the receipt, so that a transaction which is executed between the two reads is not taken for a skipped one.
  const settled = Number(await provider.request({ method: "roundtable_settledHeight", params: [] }));
  const receipt = await ask(provider, "eth_getTransactionReceipt", hash).catch(nullIfPruned);
  const words = await describePayment(provider, paymentOf(call, receipt), call);
  if (receipt === null) {
    if (settled < height) return { words, result: "waiting" };
    const first = await firstOf(provider);
    const isPruned = first > 0 && (await readSummary(provider, first)).tableHeight >= height;
    return { words, result: isPruned ? "unknown" : "skipped" };
  }
  const blockNumber = Number(receipt.blockNumber);
  // The validator may have pruned the carrier. A block that is older than the row's still shows that there was one.
  const isOlder = (await readSummary(provider, blockNumber)).tableHeight < height;
  if (isOlder || ((await ask(provider, "roundtable_getReceipt", hash))?.txId ?? id) !== id)
    return { words, result: "repeated" };
  return { words, result: hasFailed(receipt) ? "failed" : "executed", blockNumber };
}

async function describePayment(provider: Provider, payment: Payment, { input }: Call): Promise<string> {
  const { to, amount, token, isWithdrawal } = payment;
  const known = token && (await readToken(provider, token));
  const paid =
    token === null
      ? formatEther(amount, SHORT_DIGITS)
      : `${formatAmount(amount, known, SHORT_DIGITS)} ${known?.symbol ?? "units"}`;
  if (to === null) return `deployment with ${paid}`;
  const recipient = shortHex(formatAddress(to));
  if (isWithdrawal) return `withdrawal of ${paid} to ${recipient}`;
  return token === null && input !== "0x" ? `call of ${recipient} with ${paid}` : `${paid} to ${recipient}`;
}

/** By the type's byte (EIP-2718): the number of fields, and the index of `to`, which `value` and the input follow. */
const LAYOUTS: Readonly<Record<number, readonly [number, number]>> = { 1: [11, 4], 2: [12, 5], 4: [13, 5] };
const LEGACY = [9, 3] as const;

function callIn(payload: Uint8Array): Call | null {
  const layout = LAYOUTS[payload[0] ?? 0];
  const [count, at] = layout ?? LEGACY;
  try {
    const fields: unknown = decodeRlp(fromBytes(payload.subarray(layout ? 1 : 0)));
    if (!Array.isArray(fields) || fields.length !== count) return null;
    const [to, value, input]: unknown[] = fields.slice(at);
    if (!isHex(to) || !isHex(value) || !isHex(input) || ![2, 42].includes(to.length) || value.length > 66) return null;
    return { to: to === "0x" ? null : to, value: value === "0x" ? "0x0" : value, input };
  } catch {
    // Any client can submit any bytes in the chain's namespace.
    return null;
  }
}

const isHex = (field: unknown): field is Hex => typeof field === "string";
