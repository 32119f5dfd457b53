/** Reads an account. The node has no index by address, so an account's history is a bounded search through blocks. */
import { fromCreate } from "ox/ContractAddress";
import type { Hex } from "ox/Hex";
import { present } from "@/lib/base/assert";
import { cached } from "./cache";
import { decodeLog, delegateIn, TRANSFER_TOPIC } from "./decode";
import { ask, type Block, firstOf, fullBlock, headOf, type Log, type Provider, type Transaction } from "./rpc";
import { readSupply, readToken, type Token } from "./tokens";

export interface Account {
  readonly balance: bigint;
  readonly nonce: number;
  readonly code: Hex;
  readonly delegate: Hex | null;
  readonly token: Token | null;
  readonly supply: bigint | null;
}

export async function readAccount(provider: Provider, address: Hex): Promise<Account> {
  const [balance, nonce, code] = await Promise.all([
    ask(provider, "eth_getBalance", address, "latest"),
    ask(provider, "eth_getTransactionCount", address, "latest"),
    ask(provider, "eth_getCode", address, "latest"),
  ]);
  const token = code === "0x" ? null : await readToken(provider, address);
  const supply = token && (await readSupply(provider, address));
  return { balance: BigInt(balance), nonce: Number(nonce), code, delegate: delegateIn(code), token, supply };
}

export interface Transfer {
  readonly key: string;
  readonly transaction: Hex;
  readonly token: Hex;
  readonly from: Hex;
  readonly to: Hex;
  readonly amount: bigint;
}

export interface Grant {
  readonly key: Hex;
  readonly block: number;
  readonly address: Hex;
  readonly wei: bigint;
}

export const grantsIn = ({ number, withdrawals }: Block<unknown>): readonly Grant[] =>
  withdrawals.map(({ index, address, amount }) => ({
    key: index,
    block: Number(number),
    address,
    wei: BigInt(amount) * 10n ** 9n,
  }));

/** Each list is newest first. */
interface Activity {
  /** Those that the account has sent or received, and the one that has deployed it. */
  readonly transactions: readonly Hex[];
  /** Those from or to the account; for a token, all of its transfers. */
  readonly transfers: readonly Transfer[];
  readonly grants: readonly Grant[];
}

export interface History extends Activity {
  /** The searched blocks, both inclusive. */
  readonly oldest: number;
  readonly newest: number;
  /** True if the node has blocks before `oldest`. */
  readonly hasOlder: boolean;
}

export const SEARCHED_BLOCKS_MAX = 250;
/** A search ends with the block in which it has read this many transactions and logs. */
const SEARCHED_ITEMS_MAX = 5000;

/**
 * Returns a search that remembers the blocks of its last run, so that a new head costs only the new blocks.
 * @param from the newest block to search; null stands for the head
 */
export function createHistorySearch(address: Hex, from: number | null): (provider: Provider) => Promise<History> {
  const inBlock = cached(2 * SEARCHED_BLOCKS_MAX, (provider, number: number) =>
    readActivity(provider, address, number),
  );
  return async (provider) => {
    const first = await firstOf(provider);
    return searchBack(first, Math.max(first, from ?? (await headOf(provider))), (number) => inBlock(provider, number));
  };
}

async function searchBack(
  first: number,
  newest: number,
  search: (number: number) => Promise<BlockActivity>,
): Promise<History> {
  const found: Activity[] = [];
  for (
    let items = 0;
    found.length < Math.min(SEARCHED_BLOCKS_MAX, newest + 1 - first) && items < SEARCHED_ITEMS_MAX;
  ) {
    const activity = await search(newest - found.length);
    items += activity.items;
    found.push(activity);
  }
  return {
    oldest: newest + 1 - found.length,
    newest,
    hasOlder: newest - found.length >= first,
    transactions: found.flatMap((it) => it.transactions.toReversed()),
    transfers: found.flatMap((it) => it.transfers.toReversed()),
    grants: found.flatMap((it) => it.grants.toReversed()),
  };
}

interface BlockActivity extends Activity {
  /** How many transactions and logs were read. */
  readonly items: number;
}

async function readActivity(provider: Provider, address: Hex, number: number): Promise<BlockActivity> {
  const block = present(await fullBlock(provider, number), "a block at or below the head");
  const hasLogs = BigInt(block.logsBloom) !== 0n;
  const logs = hasLogs ? await ask(provider, "eth_getLogs", { blockHash: block.hash, topics: [TRANSFER_TOPIC] }) : [];
  const takesPart = ({ from, to, nonce }: Transaction) =>
    from === address || (to ?? fromCreate({ from, nonce: BigInt(nonce) }).toLowerCase()) === address;
  return {
    items: block.transactions.length + logs.length,
    transactions: block.transactions.filter(takesPart).map(({ hash }) => hash),
    transfers: logs.flatMap(transferIn).filter(({ from, to, token }) => [from, to, token].includes(address)),
    grants: grantsIn(block).filter((grant) => grant.address === address),
  };
}

function transferIn(log: Log): readonly Transfer[] {
  const [from, to, amount] = decodeLog(log)?.args ?? [];
  if (from?.kind !== "address" || to?.kind !== "address" || amount?.kind !== "tokens") return [];
  const { blockNumber, logIndex, transactionHash: transaction, address: token } = log;
  return [
    { key: `${blockNumber} ${logIndex}`, transaction, token, from: from.value, to: to.value, amount: amount.value },
  ];
}
