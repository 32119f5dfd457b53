/** Reads transactions with their receipts, and finds out why a transaction has failed. */
import { keccak256 } from "ox/Hash";
import type { Hex } from "ox/Hex";
import { messageOf } from "@/lib/base/messageOf";
import { txPage } from "@/lib/page/state/chain/chainPage";
import type { Place } from "@/lib/page/state/chain/tableAddress";
import { decodeCall, safeLine } from "./decode";
import { ask, type Provider, quantity, type Receipt, requireResponse, type Transaction } from "./rpc";

export interface Outcome {
  readonly transaction: Transaction;
  /** Null while the transaction is pending. */
  readonly receipt: Receipt | null;
}

/** Null if this tab's node does not know the transaction. */
export async function readTransaction(provider: Provider, hash: Hex): Promise<Outcome | null> {
  const [transaction, receipt] = await Promise.all([
    ask(provider, "eth_getTransactionByHash", hash),
    ask(provider, "eth_getTransactionReceipt", hash),
  ]);
  return transaction && { transaction, receipt };
}

/** The table's transaction that carried it; null if this tab no longer has the table's block. */
export async function readCarrier(
  provider: Provider,
  hash: Hex,
): Promise<{ readonly place: Place | null; readonly isSealed: boolean } | null> {
  const receipt = await ask(provider, "roundtable_getReceipt", hash);
  // A carrier's payload is either the transaction itself or its envelope (E10).
  return receipt && { place: txPage(receipt.txId), isSealed: keccak256(`0x${receipt.tx.payload}`) !== hash };
}

export const hasFailed = ({ status }: Receipt): boolean => Number(status) === 0;

export const feeOf = ({ gasUsed, effectiveGasPrice }: Receipt): bigint => BigInt(gasUsed) * BigInt(effectiveGasPrice);

/** What the transaction does, in a word or two. */
export function describeAction({ to, input, authorizationList, mint }: Transaction): string {
  if (mint !== undefined) return BigInt(mint) > 0n ? "deposit" : "forced";
  if (to === null) return "deployment";
  if (input === "0x") return authorizationList === undefined ? "payment" : "delegation";
  return decodeCall(input)?.name ?? input.slice(0, 10);
}

const TYPE_NAMES = ["legacy", "EIP-2930", "EIP-1559", "EIP-4844", "EIP-7702"];

export const describeType = ({ type, mint }: Transaction): string =>
  `${Number(type)} (${mint === undefined ? TYPE_NAMES[Number(type)] : "deposit from the Layer 1"})`;

export type Failure =
  | {
      readonly type: "repeated";
      /** The node's error, such as `execution reverted: balance too low`. */
      readonly message: string;
      /** What the contract reverted with, if the message does not include it: a custom error, for example. */
      readonly data: string | null;
      /** The block after which the call failed. */
      readonly state: number;
    }
  | { readonly type: "pruned" | "unknown" };

const REASON_CHARS_MAX = 240;

/**
 * Receipts have no reason, so the call is repeated. The node has states only between blocks: it tries the state before
 * the transaction's block, and then, if earlier transactions of the block may have caused the failure, the state after it.
 */
export async function readFailure(provider: Provider, transaction: Transaction, receipt: Receipt): Promise<Failure> {
  const { from, to, value, input, gas, accessList } = transaction;
  const number = Number(receipt.blockNumber);
  const hasState = await ask(provider, "eth_getBalance", from, quantity(number - 1)).catch(requireResponse);
  if (hasState === undefined) return { type: "pruned" };
  // A call cannot include authorizations or a mint, so it would run differently than the transaction did.
  if (transaction.authorizationList !== undefined || transaction.mint !== undefined) return { type: "unknown" };
  for (const state of Number(receipt.transactionIndex) === 0 ? [number - 1] : [number - 1, number]) {
    try {
      await ask(provider, "eth_call", { from, to, value, input, gas, accessList }, quantity(state));
    } catch (error) {
      requireResponse(error);
      const message = messageOf(error);
      // An executed transaction had the funds, so this state is not the one in which it ran.
      if (message.startsWith("insufficient funds")) continue;
      const data = error instanceof Error && "data" in error && typeof error.data === "string" ? error.data : "0x";
      const isOpaque = message === "execution reverted" && data !== "0x";
      return { type: "repeated", message: safeLine(message, REASON_CHARS_MAX), data: isOpaque ? data : null, state };
    }
  }
  return { type: "unknown" };
}
