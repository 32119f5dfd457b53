/** What a transaction pays to whom, and what has become of one that the table has ordered. */
import { keccak256 } from "ox/Hash";
import { fromBytes, type Hex } from "ox/Hex";
import { toHex as decodeRlp } from "ox/Rlp";
import { etherWords, SHORT_DIGITS, shortHex } from "@/lib/page/selectors/etherWords";
import { addressWords } from "./address";
import { readSummary } from "./blocks";
import { decodeAddress, decodeCall, TRANSFER_TOPIC } from "./decode";
import { ask, firstOf, nullIfPruned, type Provider, type Receipt, type Transaction } from "./rpc";
import { amountWords, readToken } from "./tokens";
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

/** A token transfer and a withdrawal name their recipient in the input. */
export function paymentOf({ to, value, input }: Call, receipt: Receipt | null): Payment {
  const plain = { to, amount: BigInt(value), token: null, isWithdrawal: false };
  const isToPasser = to === WITHDRAWAL.to && input.startsWith(WITHDRAWAL.selector);
  const target = isToPasser ? decodeAddress(`0x${input.slice(10, 74)}`) : null;
  if (target !== null) return { ...plain, to: target, isWithdrawal: true };
  const [recipient, amount] = decodeCall(input)?.args ?? [];
  if (to === null || plain.amount > 0n || recipient?.name !== "to" || recipient.kind !== "address") return plain;
  // A call of `transfer` can succeed and transfer nothing, for example at an address without code.
  const isIdle = receipt !== null && !hasFailed(receipt) && !receipt.logs.some((it) => it.topics[0] === TRANSFER_TOPIC);
  return isIdle || amount?.kind !== "tokens"
    ? plain
    : { ...plain, to: recipient.value, amount: amount.value, token: to };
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
  const words = await paymentWords(provider, paymentOf(call, receipt), call);
  if (receipt === null) {
    if (settled < height) return { words, result: "waiting" };
    const first = await firstOf(provider);
    const isPruned = first > 0 && (await readSummary(provider, first)).tableHeight >= height;
    return { words, result: isPruned ? "unknown" : "skipped" };
  }
  const carrier = await ask(provider, "roundtable_getReceipt", hash);
  if (carrier?.txId !== undefined && carrier.txId !== id) return { words, result: "repeated" };
  return { words, result: hasFailed(receipt) ? "failed" : "executed", blockNumber: Number(receipt.blockNumber) };
}

async function paymentWords(provider: Provider, payment: Payment, { input }: Call): Promise<string> {
  const { to, amount, token, isWithdrawal } = payment;
  const known = token && (await readToken(provider, token));
  const paid =
    token === null
      ? etherWords(amount, SHORT_DIGITS)
      : `${amountWords(amount, known, SHORT_DIGITS)} ${known?.symbol ?? "units"}`;
  if (to === null) return `deployment with ${paid}`;
  const recipient = shortHex(addressWords(to));
  if (isWithdrawal) return `${paid} to ${recipient} on the L1`;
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
