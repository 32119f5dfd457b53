/**
 * The transaction pool. It holds each accepted transaction, in memory and in storage, until the transaction is executed or
 * can never be. The work of one turn of the event loop becomes one write and then one submission per client.
 */
import type { Hex } from "ox/Hex";
import type { Derived, EvmChain, Storage } from "@/extras/ethereum/chain/types";
import type { SignedTransaction } from "@/extras/ethereum/engine/types";
import type { Bytes } from "@/lib/base/bytes";
import { messageOf } from "@/lib/base/messageOf";
import { admit, SKIP_TEXTS } from "./admission";
import { ended, hasEnded, refuseIfEnded } from "./bridgeEnded";
import { CODES, RpcError, refused } from "./errors";
import { checkEntry, createHeld, type Entry, entryOf, type Held } from "./held";
import { LARGE_SUBMISSION_MIN, POOL_LIFETIME_MS, RETRY_MS_MIN } from "./limits";
import { randomBytes } from "./params";
import { openPoolRows, type PoolRows } from "./poolRows";
import { dueEntries, noteLoss, noteRefusal, noteSkip } from "./schedule";

export interface PoolDeps {
  readonly chain: EvmChain;
  /** The storage table `pending` belongs to the pool. */
  readonly storage: Storage;
  /** The height of the table's newest block, which the chain may not have reached. */
  tableTip(): number;
  /** Submits to the EVM's namespace, in order. Resolves to null for each transaction that is durable, else to `<code>: <detail>`. */
  submit(txs: readonly { payload: Bytes; salt: Bytes }[], client: string): Promise<readonly (string | null)[]>;
  /** The host's name for the client whose request is being started. Clients take turns in the table's admission queue. */
  client?(): string;
  /** Why the table would refuse every submission. The sender must learn that instead of a hash, which it would wait for. */
  refusal?(): string | undefined;
}

interface PoolEvents {
  accepted(transaction: SignedTransaction): void;
  dropped(hash: Hex, reason: string): void;
}

export interface Pool {
  /** Resolves to the hash when the transaction is durable. @throws RpcError */
  add(raw: Bytes): Promise<Hex>;
  get(hash: Hex): SignedTransaction | undefined;
  nextNonce(address: Hex): number;
  /** False unless the pool has the transaction, and need not hold it for a missing nonce or a low fee cap. */
  isSubmittable(hash: Hex): boolean;
  /** The sender's transactions from the account's nonce on, up to a gap or to the nonce `until`. */
  pendingOf(address: Hex, until: number): readonly SignedTransaction[];
  /** `isPending` unless a lower nonce of the sender is missing. */
  content(): readonly {
    readonly transaction: SignedTransaction;
    readonly nonce: number;
    readonly isPending: boolean;
  }[];
  /** Submits no transaction while `isHeldBack` is true of it or of a predecessor. For a devnet's faults. */
  holdBack(isHeldBack: (transaction: SignedTransaction) => boolean): void;
  /** Does not recall a submission. */
  drop(hash: Hex, reason: string): void;
  onDerived(derived: Derived): void;
  close(): void;
}

/** A transaction that is not in storage yet. */
interface Arrival {
  readonly entry: Entry;
  readonly replaced: Entry | undefined;
  settle(error?: RpcError): void;
}

interface PoolState {
  readonly deps: PoolDeps;
  readonly events: PoolEvents;
  readonly held: Held;
  /** The senders that the next flush looks at. */
  readonly touched: Set<Hex>;
  arrivals: Arrival[];
  readonly rows: PoolRows;
  serial: number;
  /** The table's tip when the first blocks arrived. Blocks up to it can repeat skips that an earlier pool has counted. */
  firstTip: number | undefined;
  hasReachedFirstTip: boolean;
  isHeldBack: (transaction: SignedTransaction) => boolean;
  /** Set from a large submission until the next sweep. Under load, fewer and larger blocks take less CPU time. */
  isGathering: boolean;
  flushTimer: ReturnType<typeof setTimeout> | undefined;
  closed: boolean;
}

/** The table orders the same bytes only once, so each submission gets a new salt. */
export const newSalt = (): Bytes => randomBytes(12);

export function openPool(deps: PoolDeps, events: PoolEvents): Pool {
  const held = createHeld(deps.chain);
  const work = { touched: new Set<Hex>(), arrivals: [], rows: openPoolRows(deps.storage), flushTimer: undefined };
  const pool: PoolState = {
    deps,
    events,
    held,
    ...work,
    serial: 0,
    firstTip: undefined,
    hasReachedFirstTip: false,
    isHeldBack: () => false,
    isGathering: false,
    closed: false,
  };
  for (const entry of pool.rows.found.splice(0)) insert(pool, entry);
  dropIfEnded(pool);
  const sweepTimer = setInterval(() => sweep(pool), RETRY_MS_MIN);
  return {
    add: (raw) => add(pool, raw),
    get: held.get,
    nextNonce: held.nextNonce,
    pendingOf: held.pendingOf,
    isSubmittable(hash) {
      const entry = held.get(hash);
      if (entry === undefined) return false;
      return (
        entry.flight !== null || (entry.feeCap >= deps.chain.nextBaseFee() && entry.nonce < held.nextNonce(entry.from))
      );
    },
    holdBack(isHeldBack) {
      pool.isHeldBack = isHeldBack;
    },
    drop(hash, reason) {
      const entry = held.get(hash);
      if (entry) drop(pool, entry, reason);
    },
    content: () => contentOf(held),
    onDerived: (derived) => onDerived(pool, derived),
    close() {
      pool.closed = true;
      clearInterval(sweepTimer);
      clearTimeout(pool.flushTimer);
      for (const { settle } of pool.arrivals.splice(0)) settle(refused("the server is closing"));
    },
  };
}

function contentOf(held: Held): ReturnType<Pool["content"]> {
  const entries = [...held.all()];
  const senders = new Set(entries.map(({ from }) => from));
  const gaps = new Map([...senders].map((from) => [from, held.nextNonce(from)]));
  return entries.map((entry) => ({
    transaction: entry,
    nonce: entry.nonce,
    isPending: entry.nonce < (gaps.get(entry.from) ?? 0),
  }));
}

function add(pool: PoolState, raw: Bytes): Promise<Hex> {
  const { chain } = pool.deps;
  refuseIfEnded(chain);
  const refusal = pool.deps.refusal?.();
  if (refusal !== undefined) throw refused(`the table refused the transaction: ${refusal}`);
  const { signed, fields } = admit(chain, raw);
  const entry = entryOf(signed, fields, Date.now());
  checkEntry(pool.held, entry, chain.nextBaseFee());
  const replaced = insert(pool, entry, pool.deps.client?.());
  pool.rows.add(entry);
  return new Promise((resolve, reject) => {
    pool.arrivals.push({ entry, replaced, settle: (error) => (error ? reject(error) : resolve(entry.hash)) });
  });
}

/** @returns the transaction that had the same sender and nonce */
function insert(pool: PoolState, entry: Entry, client?: string): Entry | undefined {
  const replaced = pool.held.at(entry.from, entry.nonce);
  if (replaced) remove(pool, replaced);
  pool.held.insert(entry, client);
  touch(pool, entry.from);
  return replaced;
}

function remove(pool: PoolState, entry: Entry): void {
  pool.held.remove(entry);
  pool.rows.remove(entry);
  touch(pool, entry.from);
}

/** The transaction's successors stay, behind a gap, until the sender fills the gap or they expire. */
function drop(pool: PoolState, entry: Entry, reason: string): void {
  remove(pool, entry);
  pool.events.dropped(entry.hash, reason);
}

function touch(pool: PoolState, sender: Hex): void {
  pool.touched.add(sender);
  if (!pool.closed) pool.flushTimer ??= setTimeout(() => flush(pool), 0);
}

function onDerived(pool: PoolState, { blocks, skipped }: Derived): void {
  const { held, deps } = pool;
  const maySkipsBeOld = !pool.hasReachedFirstTip;
  pool.firstTip ??= deps.tableTip();
  pool.hasReachedFirstTip = deps.chain.tableHeight() >= pool.firstTip;
  for (const { hash, from } of blocks.flatMap((block) => block.transactions)) {
    const entry = held.get(hash);
    if (entry) remove(pool, entry);
    else touch(pool, from);
  }
  dropIfEnded(pool);
  for (const { transaction, reason } of skipped) {
    const entry = held.get(transaction.hash);
    if (entry === undefined) continue;
    if (entry.flight !== null && !maySkipsBeOld) entry.openSubmissions--;
    const error = noteSkip(entry, reason, held.account(entry.from).nonce, Date.now());
    pool.rows.update(entry);
    if (error === null) touch(pool, entry.from);
    else drop(pool, entry, error);
  }
}

function dropIfEnded(pool: PoolState): void {
  if (hasEnded(pool.deps.chain)) for (const entry of [...pool.held.all()]) drop(pool, entry, ended().message);
}

/** Notices what no event reports: the end of a pause, a lower base fee, a nonce that EIP-7702 has used, a loss, old age. */
function sweep(pool: PoolState): void {
  const nowMs = Date.now();
  const tableHeight = pool.deps.chain.tableHeight();
  pool.isGathering = false;
  for (const entry of pool.held.all()) {
    noteLoss(entry, tableHeight, nowMs);
    // A submission outlasts any stall. Without its entry, the pool would accept a cancellation that cannot win.
    if (entry.flight !== null) continue;
    if (nowMs - entry.addedAtMs >= POOL_LIFETIME_MS) drop(pool, entry, "the transaction expired in the pool");
    else touch(pool, entry.from);
  }
}

function flush(pool: PoolState): void {
  const { held, deps } = pool;
  let due: Entry[] = [];
  try {
    const senders = [...pool.touched];
    for (const sender of senders) {
      const { nonce } = held.account(sender);
      for (const entry of held.of(sender)) if (entry.nonce < nonce) drop(pool, entry, SKIP_TEXTS["nonce-too-low"]);
    }
    const [baseFee, nowMs] = [deps.chain.nextBaseFee(), Date.now()];
    const candidates = pool.isGathering
      ? []
      : senders.flatMap((sender) => dueEntries(held, sender, baseFee, nowMs, pool.isHeldBack));
    writeBeforeSubmitting(pool, candidates);
    due = candidates;
  } catch (error) {
    // The storage has failed. The sweep touches the senders of the older transactions again.
    undoArrivals(pool, new RpcError(CODES.internal, `the transaction could not be stored: ${messageOf(error)}`));
  }
  pool.touched.clear();
  pool.flushTimer = undefined;
  if (due.length >= LARGE_SUBMISSION_MIN) pool.isGathering = true;
  const byClient = new Map<string, Entry[]>();
  for (const entry of due) {
    const client = held.clientOf(entry.from);
    const entries = byClient.get(client) ?? [];
    if (entries.push(entry) === 1) byClient.set(client, entries);
  }
  for (const [client, entries] of byClient) void submit(pool, entries, client);
  for (const { entry, settle } of pool.arrivals.splice(0)) {
    settle();
    pool.events.accepted(entry);
  }
}

/** Stores the submissions as open first, so that a restarted pool too refuses to replace their transactions. */
function writeBeforeSubmitting({ rows, arrivals }: PoolState, entries: readonly Entry[]): void {
  const count = (change: number): void => {
    for (const entry of entries) {
      entry.openSubmissions += change;
      rows.update(entry);
    }
  };
  count(1);
  try {
    rows.write(arrivals.length > 0 || entries.length > 0);
  } catch (error) {
    count(-1);
    throw error;
  }
}

function undoArrivals(pool: PoolState, error: RpcError): void {
  for (const { entry, replaced, settle } of pool.arrivals.splice(0).reverse()) {
    pool.held.remove(entry);
    pool.rows.remove(entry);
    if (replaced) {
      insert(pool, replaced);
      pool.rows.add(replaced);
    }
    settle(error);
  }
}

async function submit(pool: PoolState, entries: readonly Entry[], client: string): Promise<void> {
  const [atMs, tableHeight] = [Date.now(), pool.deps.chain.tableHeight()];
  const firstSerial = pool.serial + 1;
  for (const entry of entries) entry.flight = { atMs, tableHeight, serial: ++pool.serial };
  const salt = newSalt();
  let reasons: readonly (string | null)[];
  try {
    reasons = await pool.deps.submit(
      entries.map(({ raw }) => ({ payload: raw, salt })),
      client,
    );
  } catch (error) {
    reasons = entries.map(() => messageOf(error));
  }
  const nowMs = Date.now();
  for (const [i, entry] of entries.entries()) {
    const reason = reasons[i] ?? null;
    if (reason === null || pool.held.get(entry.hash) !== entry || entry.flight?.serial !== firstSerial + i) continue;
    const error = noteRefusal(entry, reason, nowMs);
    pool.rows.update(entry);
    if (error !== null) drop(pool, entry, error);
  }
}
