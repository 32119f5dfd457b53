/** The transactions that the pool holds, by hash and by sender. */
import type { Hex } from "ox/Hex";
import type { EvmChain } from "@/extras/ethereum/chain/types";
import type { Account, SignedTransaction } from "@/extras/ethereum/engine/types";
import { assert } from "@/lib/base/assert";
import { refused } from "./errors";
import { POOL_BYTES_MAX, POOL_TRANSACTIONS_MAX, SENDER_TRANSACTIONS_MAX } from "./limits";
import type { Fields } from "./transaction";

export interface Entry extends SignedTransaction {
  readonly nonce: number;
  readonly feeCap: bigint;
  readonly tipCap: bigint;
  /** The most that the transaction can cost its sender. */
  readonly cost: bigint;
  readonly addedAtMs: number;
  /** The submission whose outcome the pool waits for. */
  flight: { readonly serial: number; readonly atMs: number; readonly tableHeight: number } | null;
  /**
   * The submissions that the table may still order: all that were neither skipped nor certainly refused. One that the pool
   * has stopped waiting for, after a timeout or a restart, counts for good.
   */
  openSubmissions: number;
  /** The serial number of the submission that the derivation skipped last; 0 if there is none. */
  skippedSerial: number;
  /** The skips since the sender's nonce last changed, and that nonce. */
  skips: { readonly count: number; readonly accountNonce: number };
  refusals: number;
  losses: number;
  retryAtMs: number;
}

interface Sender {
  /** The client that sent the oldest of these transactions. All of them wait in its turn, so they keep their order. */
  readonly client: string;
  readonly byNonce: Map<number, Entry>;
  cost: bigint;
  /** The account after the block with this number. */
  read?: { readonly number: number; readonly account: Account };
  /** Every nonce below this one is executed or held. It saves a batch from counting its predecessors again and again. */
  gaplessUntil: number;
}

export type Held = ReturnType<typeof createHeld>;

export function createHeld(chain: EvmChain) {
  const byHash = new Map<Hex, Entry>();
  const senders = new Map<Hex, Sender>();
  let bytes = 0;

  function account(address: Hex): Account {
    const { number } = chain.head();
    const sender = senders.get(address);
    if (sender?.read?.number === number) return sender.read.account;
    const state = chain.stateAt(number);
    assert(state !== null, "the newest state is never pruned");
    const found = chain.engine.account(state, address);
    if (sender) sender.read = { number, account: found };
    return found;
  }

  const at = (address: Hex, nonce: number) => senders.get(address)?.byNonce.get(nonce);

  return {
    account,
    at,
    get: (hash: Hex) => byHash.get(hash),
    all: () => byHash.values(),
    of: (address: Hex): Iterable<Entry> => senders.get(address)?.byNonce.values() ?? [],
    clientOf: (address: Hex) => senders.get(address)?.client ?? "",
    costOf: (address: Hex) => senders.get(address)?.cost ?? 0n,
    /** 0 when the pool is empty, 1 when it is at one of its limits. */
    fullness: () => Math.max(byHash.size / POOL_TRANSACTIONS_MAX, bytes / POOL_BYTES_MAX),
    /** The first nonce that is neither executed nor held. */
    nextNonce(address: Hex): number {
      const sender = senders.get(address);
      let nonce = Math.max(account(address).nonce, sender?.gaplessUntil ?? 0);
      while (sender?.byNonce.has(nonce)) nonce++;
      if (sender) sender.gaplessUntil = nonce;
      return nonce;
    },
    pendingOf(address: Hex, until: number): Entry[] {
      const pending: Entry[] = [];
      for (let entry = at(address, account(address).nonce); entry && entry.nonce < until; ) {
        pending.push(entry);
        entry = at(address, entry.nonce + 1);
      }
      return pending;
    },
    insert(entry: Entry, client = ""): void {
      const sender: Sender = senders.get(entry.from) ?? { client, byNonce: new Map(), cost: 0n, gaplessUntil: 0 };
      assert(!sender.byNonce.has(entry.nonce), "a sender has one transaction for each nonce");
      senders.set(entry.from, sender);
      sender.byNonce.set(entry.nonce, entry);
      sender.cost += entry.cost;
      byHash.set(entry.hash, entry);
      bytes += entry.raw.length;
    },
    remove(entry: Entry): void {
      const sender = senders.get(entry.from);
      if (sender?.byNonce.get(entry.nonce) !== entry) return;
      sender.byNonce.delete(entry.nonce);
      sender.gaplessUntil = Math.min(sender.gaplessUntil, entry.nonce);
      sender.cost -= entry.cost;
      if (sender.byNonce.size === 0) senders.delete(entry.from);
      byHash.delete(entry.hash);
      bytes -= entry.raw.length;
    },
  };
}

export function entryOf({ raw, hash, from }: SignedTransaction, fields: Fields, addedAtMs: number): Entry {
  const { feeCap, tipCap } = fields;
  return {
    raw,
    hash,
    from,
    nonce: Number(fields.nonce),
    feeCap,
    tipCap,
    cost: fields.gas * feeCap + fields.value,
    addedAtMs,
    flight: null,
    openSubmissions: 0,
    skippedSerial: 0,
    skips: { count: 0, accountNonce: 0 },
    refusals: 0,
    losses: 0,
    retryAtMs: 0,
  };
}

/** The checks of a new transaction against the state and the pool. @throws RpcError */
export function checkEntry(held: Held, entry: Entry, baseFee: bigint): void {
  const { from, cost } = entry;
  if (held.get(entry.hash)) throw refused("already known");
  const { nonce, balance } = held.account(from);
  if (entry.nonce < nonce) throw refused(`nonce too low: next nonce ${nonce}, tx nonce ${entry.nonce}`);
  if (entry.nonce >= nonce + SENDER_TRANSACTIONS_MAX)
    throw refused(
      `nonce too high: next nonce ${nonce}, tx nonce ${entry.nonce}, limit ${SENDER_TRANSACTIONS_MAX} ahead`,
    );
  const rival = held.at(from, entry.nonce);
  // As in geth, the message leaves out the other transactions if this one alone costs too much.
  const queued = cost > balance ? 0n : held.costOf(from) - (rival?.cost ?? 0n);
  if (queued + cost > balance) {
    const costs = `${queued > 0n ? `queued cost ${queued}, ` : ""}tx cost ${cost}, overshot ${queued + cost - balance}`;
    throw refused(`insufficient funds for gas * price + value: balance ${balance}, ${costs}`);
  }
  if (rival && !(outbids(entry.feeCap, rival.feeCap) && outbids(entry.tipCap, rival.tipCap)))
    throw refused("replacement transaction underpriced");
  // The text avoids the word "underpriced", because a client would raise its fees again, in vain.
  if (rival && rival.openSubmissions > 0)
    throw refused(
      `replacement too late: transaction ${rival.hash} with this nonce has been submitted to the table, and cannot be recalled; wait for its receipt`,
    );
  if (rival && entry.raw.length <= rival.raw.length + REPLACEMENT_SLACK_BYTES) return;
  const fullness = held.fullness();
  if (fullness >= 1 || (fullness >= 0.5 && (entry.feeCap < baseFee || entry.nonce > held.nextNonce(from))))
    throw refused("txpool is full");
}

/** A full pool still accepts a replacement that is only longer by its higher fees. */
const REPLACEMENT_SLACK_BYTES = 8;

/**
 * As in geth: 10 % more, rounded down, and at least 1 wei more. Unlike in geth, a tip of 0 may stay 0, because tips buy
 * nothing. A fee cap is never 0.
 */
const outbids = (offer: bigint, old: bigint): boolean => old === 0n || (offer > old && offer >= (old * 11n) / 10n);
