/**
 * One table of a gateway: its observer, and the archive that it fills. Reading final blocks works without the observer;
 * submitting, and what is not final yet, needs it.
 */

import { hash, randomUUID } from "node:crypto";
import { present } from "@/lib/base/assert";
import { createListeners, type Listeners } from "@/lib/base/listeners";
import { err, ok, type Result } from "@/lib/base/result";
import { ENVELOPE_TAG, hasTag } from "@/lib/protocol/chain/envelopeTags";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import type { Height, NetworkId, PublicKey, TxId } from "@/lib/protocol/chain/ids";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { trackAccepted } from "./accepted";
import type { ArchivableBlock, TableArchive } from "./archive/archive";
import {
  type ArchivingDeps,
  catchUp,
  createArchiving,
  halt,
  onFinal,
  onSession,
  startArchiving,
  untilArchived,
} from "./archiving";
import { BEHIND, createDuplicateCheck } from "./duplicates";
import { createEvmHost, type EvmHost, type EvmPlace } from "./evm/host";
import { type Newest, type NewestDeps, trackNewest } from "./newest";
import { NO_OBSERVER, OBSERVER_DOWN, type Observer } from "./observer";
import { createPace, type Pace } from "./pace";
import { type ApiRefusal, isApiCode, refuse } from "./problems";
import type { GivenTransaction } from "./submissions";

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
  /** Told the outcomes of each list of submitted transactions. */
  readonly submissions: Listeners<readonly Outcome[]>;
  /**
   * Submits in order, and resolves to one outcome for each transaction.
   * @param untilMs how long transactions may wait for room in the mempool, by `performance.now()`
   * @param client the sender. Clients take turns, and their pending envelopes are limited (P19, P38).
   */
  submit(txs: readonly GivenTransaction[], untilMs: number, client: string): Submission;
  /** Whether another gateway on the same database has accepted a transaction. */
  isPendingElsewhere(id: TxId): Promise<boolean>;
  /**
   * True if all peers have pruned the observer's next block. Validators then ignore the observer's transactions (P19), and
   * the observer cannot find out whether they are final.
   */
  isCutOff(): boolean;
  /** What is wrong with this table at present. */
  faults(): Readonly<Record<TableFault, boolean>>;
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
export type TableFault = "halted" | "observer" | "archive";

export interface Submitted {
  readonly id: TxId;
  readonly duplicate: boolean;
}

export type Outcome = Result<Submitted, ApiRefusal>;

export interface Submission {
  readonly outcomes: Promise<readonly Outcome[]>;
  /** Refuses with `pool-full` the transactions that wait for room in the mempool, now or when they would begin to wait. */
  withdraw(): void;
}

export interface TableDeps extends ArchivingDeps, NewestDeps {
  readonly submitter?: PublicKey | undefined;
  readonly room: string;
  readonly evm: EvmPlace;
}

export function createTable(deps: TableDeps): GatewayTable {
  const { room, observer, warn } = deps;
  const archiving = createArchiving(deps);
  const submissions = createListeners<readonly Outcome[]>((fault) => warn("listener", String(fault)));
  const { pending } = deps.archive;
  const accepted = pending && trackAccepted(pending);
  let networkId: NetworkId | null = null;
  let isUnbounded = false;
  // Only events set this flag, because the observer's view lags behind its events.
  let isCutOff = false;
  let opening: Promise<void> | undefined;
  const newestHeight = () => heightToReach(table);

  const table: GatewayTable = {
    room,
    observer,
    submissions,
    submitter: deps.submitter,
    newest: trackNewest(deps),
    newestHeight,
    pace: createPace(newestHeight, () => archiving.archive?.tip.height ?? null),
    get evm() {
      return evm;
    },
    grown: archiving.grown,
    halts: archiving.halts,
    get networkId() {
      return networkId;
    },
    get archive() {
      return archiving.archive;
    },
    follow(signedGenesis) {
      networkId ??= networkIdOf(signedGenesis.genesis);
      isUnbounded = signedGenesis.genesis.params.dedupWindow !== undefined;
      opening ??= startArchiving(archiving, signedGenesis);
      return opening;
    },
    opened: async () => opening,
    archived: (height) => untilArchived(archiving, height),
    catchUp: () => catchUp(archiving),
    isCutOff: () => isCutOff,
    faults: () => ({
      halted: archiving.isHalted,
      observer: observer.fault() !== null,
      archive: archiving.fault !== null,
    }),
    submit(txs, untilMs, client) {
      const terms = termsOf(untilMs, client);
      const submitAll = isUnbounded && observerRefusal(table) === undefined ? submitNew : submitTo;
      const outcomes = submitAll(table, txs, terms).then(async (all) => {
        submissions.tell(all);
        if (accepted && networkId !== null) await accepted.add(networkId, idsIn(all));
        return all;
      });
      return { outcomes, withdraw: () => withdraw(observer, terms) };
    },
    isPendingElsewhere: async (id) => (networkId === null ? false : (pending?.has({ networkId, id }) ?? false)),
    async close() {
      accepted?.close();
      archiving.isClosed = true;
      archiving.follower?.close();
      archiving.certifier?.close();
      await Promise.all([evm.close(), archiving.archive?.flush()]);
      await observer.close();
    },
  };
  const evm = createEvmHost(table, deps.evm, (detail) => warn("evm", detail));
  const submitNew = withoutDuplicates(createDuplicateCheck(table));
  table.grown.add(({ txIds }) => accepted?.forget(txIds));
  observer.on("expired", ({ ids }) => accepted?.forget(ids));
  observer.on("final", ({ block }) => {
    isCutOff = false;
    onFinal(archiving, block);
  });
  observer.on("pruned", ({ firstKept }) => {
    isCutOff = true;
    accepted?.close();
    warn("pruned", `the archive cannot grow, because all peers have pruned the blocks before height ${firstKept}`);
  });
  observer.on("halted", ({ height }) => halt(archiving, `two final blocks at height ${height}`));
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

function heightToReach({ archive, newest, faults, isCutOff }: GatewayTable): Height | null {
  const archived = archive?.tip.height ?? 0;
  // Nothing is added to the archive of a halted table.
  if (faults().halted) return archived;
  // A new session does not know how far the previous session was behind.
  const known = isCutOff() ? null : newest.height();
  return known === null ? null : Math.max(known, archived);
}

/** Why the table takes no transactions and can't tell of pending ones; undefined if it may be asked. */
export const observerRefusal = (table: GatewayTable): ApiRefusal | undefined =>
  haltedRefusal(table) ?? unobservedRefusal(table);

export function unobservedRefusal({ observer }: GatewayTable): ApiRefusal | undefined {
  const later = { retryAfterMs: RETRY_AFTER_MS };
  if (observer.fault() !== null) return refuse("table-down", OBSERVER_DOWN, later);
  return observer.isInRoom() ? undefined : refuse("server-full", NO_OBSERVER, later);
}

export const haltedRefusal = ({ room, faults }: GatewayTable): ApiRefusal | undefined =>
  faults().halted ? refuse("halted", `table ${room} has two final blocks at the same height`) : undefined;

/** One request in the observer's admission queue. */
interface Terms {
  readonly request: string;
  readonly client: number;
  readonly untilMs: number;
  isAsked: boolean;
  isWithdrawn: boolean;
}

/** The observer gets a client's name only as a salted hash, so the name cannot end up in a trace. */
const SALT = randomUUID();
let requests = 0;

function termsOf(untilMs: number, name: string): Terms {
  const client = Number.parseInt(hash("sha256", SALT + name).slice(0, 12), 16);
  return { request: `${requests++}`, client, untilMs, isAsked: false, isWithdrawn: false };
}

function withdraw(observer: Observer, terms: Terms): void {
  terms.isWithdrawn = true;
  // An observer that cannot be asked has refused the request already.
  if (terms.isAsked) observer.ask({ type: "withdraw", request: terms.request }).catch(() => undefined);
}

/** For genesis version 3: submits only the transactions that the archive lacks. */
const withoutDuplicates =
  (findDuplicates: ReturnType<typeof createDuplicateCheck>) =>
  async (table: GatewayTable, txs: readonly GivenTransaction[], terms: Terms): Promise<readonly Outcome[]> => {
    const found = await findDuplicates(txs);
    if (!found.ok) return refuseAll(txs, found.error);
    const { archived, searched } = found.value;
    const fresh = archived.length === 0 ? txs : txs.filter((_, at) => archived[at] === undefined);
    const outcomes =
      searched === null || table.isCutOff()
        ? refuseAll(fresh, searched === null ? BEHIND : CUT_OFF)
        : await submitTo(table, fresh, terms, searched);
    if (archived.length === 0) return outcomes;
    let next = 0;
    return archived.map((id) =>
      id === undefined ? present(outcomes[next++], "an outcome of each transaction") : ok({ id, duplicate: true }),
    );
  };

/**
 * A transaction is accepted once the observer has stored it durably. The observer forwards it, also after a crash.
 * @param retryFrom the log size up to which the archive lacks the transactions. The observer refuses them if its window
 * has moved past that size since the lookup.
 */
async function submitTo(
  table: GatewayTable,
  given: readonly GivenTransaction[],
  terms: Terms,
  retryFrom?: number,
): Promise<readonly Outcome[]> {
  const { observer } = table;
  const refusal = observerRefusal(table) ?? (observer.isDurable() ? undefined : NOT_KEPT);
  if (refusal !== undefined) return refuseAll(given, refusal);
  const { request, client, untilMs } = terms;
  const withinMs = Math.max(0, Math.floor(untilMs - performance.now()));
  try {
    const asked = observer.ask({ type: "submitAll", txs: given, request, client, withinMs, retryFrom });
    terms.isAsked = true;
    if (terms.isWithdrawn) withdraw(observer, terms);
    const { results } = await asked;
    return results.map((result, at) => {
      if (result.ok) return ok({ id: result.id, duplicate: result.duplicate });
      const { code, detail } = result.rejection;
      if (code === "pool-full" && hasTag(present(given[at], "a transaction").payload, ENVELOPE_TAG))
        return err(refuse(code, detail, { retryAfterMs: ENVELOPE_RETRY_AFTER_MS }));
      return err(code === "expired" ? BEHIND : refusalWith(code, detail));
    });
  } catch (fault) {
    return refuseAll(given, refusalOf(fault));
  }
}

const refuseAll = (txs: readonly GivenTransaction[], refusal: ApiRefusal): readonly Outcome[] =>
  txs.map(() => err(refusal));

const idsIn = (outcomes: readonly Outcome[]): readonly TxId[] =>
  outcomes.filter((outcome) => outcome.ok).map(({ value }) => value.id);

const NOT_KEPT = refuse("storage-full", "the gateway could not store the transaction on its disk");

const CUT_OFF = refuse("not-ready", "all peers have pruned blocks that this gateway lacks; use another gateway", {
  retryAfterMs: 5_000,
});

/** After about a block's time there may be room again. */
const RETRY_AFTER_MS = 1_000;
/** A namespace may have only one block of envelopes pending, so a longer pause would leave blocks empty. */
const ENVELOPE_RETRY_AFTER_MS = 100;

/** Why the validator did not answer, in the codes of this interface. @throws what is no refusal of a validator */
export function refusalOf(fault: unknown): ApiRefusal {
  if (!(fault instanceof Error && "code" in fault)) throw fault;
  return refusalWith(String(fault.code), fault.message);
}

function refusalWith(code: string, detail: string): ApiRefusal {
  if (isApiCode(code)) return refuse(code, detail, code === "pool-full" ? { retryAfterMs: RETRY_AFTER_MS } : {});
  return refuse("not-ready", `${code}: ${detail}`, { retryAfterMs: RETRY_AFTER_MS });
}
