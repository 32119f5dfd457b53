/**
 * One table of a gateway: its observer, and the archive that it fills. Reading final blocks works without the observer;
 * submitting (tableSubmit.ts), and what is not final yet, needs it.
 */

import { setMaxListeners } from "node:events";
import { createListeners, type Listeners } from "@/lib/base/listeners";
import { hasUnboundedLog } from "@/lib/protocol/chain/features";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import type { Height, NetworkId, PublicKey, TxId } from "@/lib/protocol/chain/ids";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { isOnLostBranch, lostBranchText } from "@/lib/trace/selectors/lostBranch";
import type { ArchivableBlock, TableArchive } from "./archive/archive";
import { LISTED_MS, type PendingEntry, type PendingList } from "./archive/pending";
import {
  type Archiving,
  type ArchivingDeps,
  catchUp,
  createArchiving,
  halt,
  onFinal,
  onSession,
  startArchiving,
  untilArchived,
} from "./archiving";
import { unlessEnded } from "./ethereum/bridgeEnded";
import { createEvmHost, type EvmHost, type EvmPlace } from "./ethereum/host";
import { type Newest, type NewestDeps, trackNewest } from "./newest";
import type { Observer } from "./observer";
import { createPace, type Pace } from "./pace";
import type { GivenTransaction } from "./submissions";
import { createKeyWarnings } from "./submitterKey";
import { createSubmit, type Outcome, type Submission } from "./tableSubmit";
import { createWaiters, type Waiters } from "./waiters";

export interface GatewayTable {
  /** Its room code; its network id if another network is served under that code. */
  readonly room: string;
  /** Null until the table has started. */
  readonly networkId: NetworkId | null;
  /** Null until the table has started and its part of the archive is open. */
  readonly archive: TableArchive | null;
  readonly observer: Observer;
  /** Does nothing unless the genesis has the parameter `evm`. */
  readonly evm: EvmHost;
  /** The public key with which the gateway submits to a table that has `submitters`. */
  readonly submitter: PublicKey | undefined;
  readonly newest: Newest;
  /** Of the archive. */
  readonly pace: Pace;
  /** The height that the archive and the Ethereum chain must reach to be current; null while it is unknown. */
  newestHeight(): Height | null;
  /** Told of each block once reads of the archive see it. */
  readonly grown: Listeners<ArchivableBlock>;
  /** Told the reason when the table is found halted. */
  readonly halts: Listeners<string>;
  /** Aborts when the table is closed, which ends its streams. */
  readonly closed: AbortSignal;
  /** Told the outcomes of each list of submitted transactions. */
  readonly submissions: Listeners<readonly Outcome[]>;
  /**
   * Submits in order, and resolves to one outcome for each transaction.
   * @param untilMs how long transactions may wait for room in the mempool, by `performance.now()`
   * @param client the sender. Clients take turns, and their pending envelopes are limited (P19, P38).
   */
  submit(txs: readonly GivenTransaction[], untilMs: number, client: string): Submission;
  /** The transactions that `submit` has accepted since this process started, and that are still pending, oldest first. */
  readonly pendingIds: ReadonlySet<TxId>;
  /** The requests that wait for news of a transaction. */
  readonly waiters: Waiters;
  /** Whether another gateway on the same database has accepted a transaction. */
  isPendingElsewhere(id: TxId): Promise<boolean>;
  /**
   * True if all peers have pruned the observer's next block. Validators then ignore the observer's transactions (P19), and
   * the observer cannot find out whether they are final.
   */
  isCutOff(): boolean;
  /** P43: true if a revival has given up blocks of the archive. The gateway cannot tell which, so it serves none. */
  isLost(): boolean;
  /** P42: whether a validator has turned a gateway away since the archive's last block, so that the archive may lack the list of readers. */
  isRefused(): boolean;
  /** What is wrong with this table at present. */
  failures(): Readonly<Record<TableFailure, boolean>>;
  /** Opens the archive of a verified record, if none is open. Resolves after the first try; later ones follow. */
  follow(signedGenesis: SignedGenesis): Promise<void>;
  /** Resolves when that first try, if one is under way, has ended. */
  opened(): Promise<void>;
  /** Resolves when `archive.tip` has reached a height, or after a few seconds. */
  archived(height: Height): Promise<void>;
  /** Takes over the blocks that other gateways have written into a shared archive, as {@link archived} does. */
  catchUp(): Promise<void>;
  close(): Promise<void>;
}

/** `halted`: two final blocks of one height are known (P24). The other two pass when their cause does. */
export type TableFailure = "halted" | "observer" | "archive";

export interface TableDeps extends ArchivingDeps, NewestDeps {
  readonly submitter?: PublicKey | undefined;
  readonly room: string;
  readonly evm: EvmPlace;
}

export function createTable(deps: TableDeps): GatewayTable {
  const { room, observer, warn } = deps;
  const archiving = createArchiving(deps);
  const submissions = createListeners<readonly Outcome[]>((error) => warn("listener", String(error)));
  const accepted = deps.archive.pending && trackAccepted(deps.archive.pending);
  let networkId: NetworkId | null = null;
  let isUnbounded = false;
  // Only events set this flag, because the observer's view lags behind its events.
  let isCutOff = false;
  let opening: Promise<void> | undefined;
  const closing = createClosing();
  const newestHeight = () => heightToReach(table);

  const table: GatewayTable = {
    room,
    observer,
    submissions,
    pendingIds: trackPending({ observer, submissions, grown: archiving.grown }, accepted?.forget),
    waiters: createWaiters(observer, archiving, closing.signal),
    submitter: deps.submitter,
    newest: trackNewest(deps),
    newestHeight,
    pace: createPace(newestHeight, () => archiving.archive?.tip.height ?? null),
    get evm() {
      return evm;
    },
    grown: archiving.grown,
    halts: archiving.halts,
    closed: closing.signal,
    get networkId() {
      return networkId;
    },
    get archive() {
      return archiving.archive;
    },
    follow(signedGenesis) {
      networkId ??= networkIdOf(signedGenesis.genesis);
      isUnbounded = hasUnboundedLog(signedGenesis.genesis.params);
      opening ??= startArchiving(archiving, signedGenesis);
      return opening;
    },
    opened: async () => opening,
    archived: (height) => untilArchived(archiving, height),
    catchUp: () => catchUp(archiving),
    isCutOff: () => isCutOff,
    isLost: () => archiving.isLost,
    isRefused: trackRefusals(() => table, deps),
    failures: () => failuresOf(archiving),
    submit(txs, untilMs, client) {
      const { outcomes, withdraw } = unlessEnded(table, txs, (rest) => submitRequest(rest, untilMs, client));
      const reported = outcomes.then(async (all) => {
        submissions.emit(all);
        if (accepted && networkId !== null) await accepted.add(networkId, idsIn(all));
        return all;
      });
      return { outcomes: reported, withdraw };
    },
    isPendingElsewhere: async (id) => networkId !== null && (deps.archive.pending?.has({ networkId, id }) ?? false),
    async close() {
      closing.abort();
      accepted?.close();
      archiving.isClosed = true;
      archiving.follower?.close();
      archiving.certifier?.close();
      await Promise.all([evm.close(), archiving.archive?.flush()]);
      await observer.close();
    },
  };
  const evm = createEvmHost(table, deps.evm, (detail) => warn("evm", detail));
  const submitRequest = createSubmit(table, () => isUnbounded, closing.signal);
  table.grown.add(createKeyWarnings(table, table.pace.isCurrent, warn));
  observer.on("final", ({ block }) => {
    isCutOff = false;
    onFinal(archiving, block);
  });
  observer.on("pruned", ({ firstKept }) => {
    isCutOff = true;
    accepted?.close();
    warn("pruned", `the archive cannot grow, because all peers have pruned the blocks before height ${firstKept}`);
  });
  watchHalts(table, archiving, closing);
  archiving.halts.add(() => accepted?.close());
  observer.onGenesis(
    (signedGenesis) =>
      void table
        .follow(signedGenesis)
        .then(() => onSession(archiving))
        .then(evm.start),
  );
  return table;
}

const failuresOf = ({ isHalted, error, deps }: Archiving): Record<TableFailure, boolean> => ({
  halted: isHalted,
  observer: deps.observer.error() !== null,
  archive: error !== null,
});

/** Notes the refusals that the observer gets, and returns {@link GatewayTable.isRefused}. */
function trackRefusals(tableOf: () => GatewayTable, { observer, archive: { refusals } }: TableDeps): () => boolean {
  observer.onRefusal(() => {
    const { networkId, archive } = tableOf();
    // The archive logs its own faults.
    if (networkId !== null) refusals.note(networkId, archive?.tipTimeMs ?? 0).catch(() => undefined);
  });
  return () => {
    const { networkId, archive } = tableOf();
    return networkId !== null && refusals.isAfter(networkId, archive?.tipTimeMs ?? 0);
  };
}

/** Halts the archive together with the observer. On a lost branch, open streams and sockets end too. */
function watchHalts({ observer, evm }: GatewayTable, archiving: Archiving, closing: AbortController): void {
  observer.on("halted", ({ height, ...pair }) =>
    halt(archiving, isOnLostBranch(pair) ? lostBranchText(height) : `two final blocks at height ${height}`),
  );
  archiving.halts.add(() => {
    if (!archiving.isLost) return;
    closing.abort();
    void evm.close();
  });
}

/** @param onGone gets the transactions that are final, have expired or can no longer be sent */
function trackPending(
  { observer, submissions, grown }: Pick<GatewayTable, "observer" | "submissions" | "grown">,
  onGone: ((ids: readonly TxId[]) => void) | undefined,
): ReadonlySet<TxId> {
  const pending = new Set<TxId>();
  submissions.add((outcomes) => {
    for (const outcome of outcomes) if (outcome.ok && !outcome.value.duplicate) pending.add(outcome.value.id);
  });
  function forget(ids: readonly TxId[]): void {
    for (const id of pending.size === 0 ? [] : ids) pending.delete(id);
    onGone?.(ids);
  }
  grown.add(({ txIds }) => forget(txIds));
  for (const type of ["expired", "unsendable"] as const) observer.on(type, ({ ids }) => forget(ids));
  return pending;
}

/** Every stream of the table listens to the signal. */
function createClosing(): AbortController {
  const closing = new AbortController();
  setMaxListeners(0, closing.signal);
  return closing;
}

function heightToReach({ archive, newest, failures, isCutOff }: GatewayTable): Height | null {
  const archived = archive?.tip.height ?? 0;
  // Nothing is added to the archive of a halted table.
  if (failures().halted) return archived;
  // A new session does not know how far the previous session was behind.
  const known = isCutOff() ? null : newest.height();
  return known === null ? null : Math.max(known, archived);
}

const idsIn = (outcomes: readonly Outcome[]): readonly TxId[] =>
  outcomes.filter((outcome) => outcome.ok).map(({ value }) => value.id);

// Keeps the transactions that this gateway has accepted for a table in the shared list (archive/pending.ts).

interface Accepted {
  /** Resolves when other gateways can see the transactions, or after {@link LIST_MS} if the database is slow or fails. */
  add(networkId: NetworkId, ids: readonly TxId[]): Promise<void>;
  /** Call when transactions are final, have expired or can no longer be sent. */
  forget(ids: readonly TxId[]): void;
  /** Forgets all transactions, and stops renewing the list until the next {@link add}. */
  close(): void;
}

/** The transactions are durable in the observer's store, so the response does not depend on the database. */
const LIST_MS = 1_000;
const RENEW_MS = LISTED_MS / 3;

/** Its size is bounded by the observer's mempool. */
export function trackAccepted(list: PendingList): Accepted {
  const waiting = new Map<TxId, NetworkId>();
  let timer: ReturnType<typeof setTimeout> | undefined;

  async function keep(entries: readonly PendingEntry[]): Promise<void> {
    // After a failure the next renewal tries again.
    for (const id of await list.keep(entries).catch(() => [])) waiting.delete(id);
  }

  async function renew(): Promise<void> {
    await keep(Array.from(waiting, ([id, networkId]) => ({ networkId, id })));
    await list.sweep().catch(() => undefined);
    timer = waiting.size === 0 ? undefined : setTimeout(renew, RENEW_MS).unref();
  }

  return {
    async add(networkId, ids) {
      if (ids.length === 0) return;
      for (const id of ids) waiting.set(id, networkId);
      timer ??= setTimeout(renew, RENEW_MS).unref();
      await new Promise((resolve) => {
        const slow = setTimeout(resolve, LIST_MS).unref();
        void keep(ids.map((id) => ({ networkId, id }))).then(() => resolve(clearTimeout(slow)));
      });
    },
    forget(ids) {
      for (const id of waiting.size === 0 ? [] : ids) waiting.delete(id);
    },
    close() {
      waiting.clear();
      clearTimeout(timer);
      timer = undefined;
    },
  };
}
