/**
 * One table in the archive. Its tip, log and validator sets are kept in memory. If a read, a write or a check finds that
 * the database lacks a block up to the tip, they are read again, and the follower appends from the first missing block.
 *
 * The tip may be ahead of a SQLite file by a backlog (backlog.ts). Reads see the backlog, because they write it first or
 * search it. If that write fails, the tip moves back, and the follower appends the blocks again and meets the fault itself.
 */

import { DatabaseFailure } from "@/extras/postgres/client/health";
import { fromHex } from "@/lib/base/bytes";
import { createSerialQueue, type SerialQueue } from "@/lib/base/serialQueue";
import { isPrunable } from "@/lib/protocol/chain/features";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import { genesisBlockId, type Height, type TxId } from "@/lib/protocol/chain/ids";
import type { KeptStart } from "@/lib/protocol/chain/proof";
import { openSignedGenesis, type SignedGenesis, signedGenesisCodec } from "@/lib/protocol/chain/signedGenesis";
import { tileKey } from "@/lib/protocol/merkle/tiles";
import { growLog, openLog } from "@/lib/validator/machine/state/log";
import { addTo, BACKLOG_MS, type Backlog, createBacklog, isFull } from "./backlog";
import { type Certificates, createCertificates } from "./certificates";
import type { Database, Storage } from "./database";
import { type Chain, type Found, readChain } from "./extent";
import { createReads, type Reads } from "./reads";
import { type Sets, setsAfter, setsFrom } from "./sets";
import { type ArchivableBlock, Contradiction, hasBlock, writeBlocks } from "./writes";

export interface TableArchive extends Reads, Certificates {
  readonly signedGenesis: SignedGenesis;
  /** With the validators and parameters of the block after the tip. For another height, see `configAt` in sets.ts. */
  readonly config: ChainConfig;
  /** The first height that the archive has: 1, unless it started at an anchor. */
  readonly first: Height;
  /**
   * The last block up to which none is missing, and the transactions up to that block; 0 before the first. The tip moves
   * back if the database loses blocks, and jumps ahead when a hole has been filled.
   */
  readonly tip: { readonly height: Height; readonly logSize: number };
  /** The time of the block at the tip; the table's beginning before the first block. */
  readonly tipTimeMs: number;
  /** True while blocks above the tip have been in the archive before and are not readable again yet. */
  readonly isRefilling: boolean;
  /** The validators that decide the next block, and the changes that led to them. */
  readonly sets: Sets;
  /**
   * Adds the block after the tip, whose certificate was checked or is null.
   * @throws Contradiction if the archive has another block of this height or the one before, or the log is not the header's
   * @throws DatabaseFailure if the database fails, or lacks the block before; the tip may then have moved back
   */
  append(block: ArchivableBlock): Promise<void>;
  /** As {@link append}, but the block may stay in the backlog. Waits for the database if the backlog is full. */
  stage(block: ArchivableBlock): Promise<void>;
  /** Writes the backlog. Never rejects: if the write fails, the tip moves back. */
  flush(): Promise<void>;
  /**
   * Resolves to a height up to which the blocks survive a power cut; 0 if that is unknown. It is always unknown in Postgres,
   * where a failover can lose committed blocks.
   */
  persist(): Promise<Height>;
  /**
   * Starts an empty archive at a later block than the table's first. Does nothing if the archive has started meanwhile.
   * @throws Gap if the archive has older blocks
   * @throws Contradiction if the log is not the header's
   */
  startAt(anchor: Anchor): Promise<void>;
  /** Moves the tip back if the database has lost the block at the tip. Finds an anchor that another gateway has written. */
  check(): Promise<void>;
}

/** The block's certificate was checked or is null. */
type Anchor = Omit<KeptStart, "block"> & { readonly block: ArchivableBlock };

/** The observer cannot supply the blocks that the archive needs next. */
export class Gap extends Error {
  override readonly name = "Gap";
  constructor(from: Height, kept: Height) {
    super(
      `the archive lacks blocks ${from} to ${kept - 1}, which the observer has skipped because no peer had them; restore a newer backup, or start with an empty archive`,
    );
  }
}

interface State {
  readonly storage: Storage;
  readonly signedGenesis: SignedGenesis;
  /** That of the genesis. */
  readonly config: ChainConfig;
  readonly inTurn: SerialQueue;
  /** Includes the backlog. */
  chain: Chain;
  /** The part of the chain that is in the database. */
  written: Chain;
  backlog: Backlog;
  /** A backlog that could not be written, until the tip has reached its last block again. Streams may have sent it. */
  dropped: Backlog | null;
  flushTimer: NodeJS.Timeout | undefined;
  /** The last stored block when the chain was read. It is above the tip if there is a hole. */
  stored: Height;
  /** The greatest height that the database is known to have had. */
  highest: Height;
  /** Many reads may find the same loss; they share one reload. */
  reloading: Promise<Found> | undefined;
}

export async function openTable(storage: Storage, signedGenesis: SignedGenesis): Promise<TableArchive> {
  const opened = openSignedGenesis(signedGenesis);
  if (!opened.ok) throw new Error(opened.error.detail);
  const config = opened.value.table;
  const { chain, last } = await load(storage, signedGenesis, config);
  const inTurn = createSerialQueue();
  const state: State = {
    storage,
    signedGenesis,
    config,
    inTurn,
    chain,
    written: chain,
    backlog: createBacklog(),
    dropped: null,
    flushTimer: undefined,
    stored: last,
    highest: last,
    reloading: undefined,
  };
  moveTo(state, chain);
  return {
    ...readsOf(state),
    signedGenesis,
    get config() {
      return state.chain.sets.config;
    },
    get first() {
      return state.chain.first;
    },
    get tip() {
      return { height: heightOf(state), logSize: state.chain.log.range.size };
    },
    get tipTimeMs() {
      return state.chain.head?.header.timestampMs ?? signedGenesis.genesis.genesisTimeMs;
    },
    get isRefilling() {
      return isRefilling(state) || state.dropped !== null;
    },
    get sets() {
      return state.chain.sets;
    },
    append: (block) => inTurn(() => append(state, block, false)),
    stage: (block) => inTurn(() => append(state, block, storage.isPrivate)),
    flush: () => inTurn(() => flush(state)),
    persist: () => inTurn(async () => ((await storage.persist()) ? writtenHeight(state) : 0)),
    startAt: (anchor) => inTurn(() => startAt(state, anchor)),
    async check() {
      const mayHaveAnchor = state.chain.head === null && isPrunable(config.params);
      await (mayHaveAnchor ? inTurn(() => reload(state)) : check(state, state.written.head));
    },
  };
}

function readsOf(state: State): Reads & Certificates {
  const { storage, config, inTurn } = state;
  const certificates = createCertificates(storage.database, config.networkId);
  const reads = createReads(storage.database, config, {
    first: () => state.chain.first,
    height: () => writtenHeight(state),
    lost: (height) => lost(state, height),
  });

  /** Runs a read of heights below `until` when the database has them. */
  async function after<T>(until: Height, read: () => Promise<T>): Promise<T> {
    const needed = Math.min(until - 1, heightOf(state));
    if (needed > writtenHeight(state)) await inTurn(() => flush(state));
    if (needed > heightOf(state)) throw lacks(state, needed);
    return read();
  }

  /** "Not final" is true only if the database still has all blocks. */
  async function assertWhole(head: Chain["head"]): Promise<void> {
    if (!(await check(state, head)) || isRefilling(state)) throw lacks(state, heightOf(state) + 1);
  }

  const unwritten = (id: TxId) => (state.dropped ?? state.backlog).places.get(id);

  return {
    heads: (from, count) => after(from + count, () => reads.heads(from, count)),
    blocks: (from, count, withBodies) => after(from + count, () => reads.blocks(from, count, withBodies)),
    namespaceBlocks: (namespace, from, count) =>
      after(from + count, () => reads.namespaceBlocks(namespace, from, count)),
    transactionAt: (place) => after(place.height + 1, () => reads.transactionAt(place)),
    tile: (tier, column) => after(Number.POSITIVE_INFINITY, () => reads.tile(tier, column)),
    firstUnproven: (span) => after(Number.POSITIVE_INFINITY, () => certificates.firstUnproven(span)),
    certify: (certificate) => after(certificate.height + 1, () => certificates.certify(certificate)),
    // Submissions cause these two reads, so they search the backlog instead of writing it.
    async find(id) {
      const [{ head }, waiting] = [state.written, unwritten(id)];
      const place = await reads.find(id);
      if (place !== null) return place;
      if (waiting === undefined) await assertWhole(head);
      else if (waiting.height > heightOf(state)) throw lacks(state, waiting.height);
      return waiting ?? null;
    },
    async among(ids) {
      const [{ head }, waiting] = [state.written, ids.filter(unwritten)];
      const found = await reads.among(ids);
      await assertWhole(head);
      return new Set([...found, ...waiting]);
    },
  };
}

const heightOf = ({ chain }: State): Height => chain.head?.header.height ?? 0;
const writtenHeight = ({ written }: State): Height => written.head?.header.height ?? 0;
const isRefilling = (state: State): boolean => heightOf(state) < state.highest;

const lacks = ({ signedGenesis }: State, height: Height): DatabaseFailure =>
  new DatabaseFailure(
    "behind",
    `the archive of ${signedGenesis.genesis.roomCode} lacks block ${height}; copying it again`,
  );

/** @param chain as the database has it */
function moveTo(state: State, chain: Chain): void {
  clearTimeout(state.flushTimer);
  const unwritten = state.dropped ?? state.backlog;
  state.chain = chain;
  state.written = chain;
  state.backlog = createBacklog();
  state.dropped = (unwritten.blocks.at(-1)?.header.height ?? 0) > heightOf(state) ? unwritten : null;
  state.highest = Math.max(state.highest, state.stored, heightOf(state));
  const error = isRefilling(state) ? lacks(state, heightOf(state) + 1) : null;
  state.storage.health.report(`archive ${state.config.networkId}`, error);
}

async function append(state: State, block: ArchivableBlock, mayWait: boolean): Promise<void> {
  const { header, blockId } = block;
  const isStaged = mayWait && header.height > Math.max(1, state.highest, heightOf(state)) && state.dropped === null;
  if (!isStaged || isFull(state.backlog)) await flush(state);
  const { storage, signedGenesis, config, chain } = state;
  // In these two cases a reload or a failed write has moved the tip since the caller read it.
  if (header.height > heightOf(state) + 1) throw lacks(state, heightOf(state) + 1);
  if (header.height <= heightOf(state))
    return void (await hasBlock(storage.database, fromHex(config.networkId), header.height, blockId));
  const parentId = chain.head?.blockId ?? genesisBlockId(config.networkId);
  if (header.parentId !== parentId)
    throw new Contradiction(`got parent ${header.parentId} at height ${header.height}, the archive has ${parentId}`);
  const { log, root, tiles } = growLog(chain.log, block.txIds);
  if (root !== header.logRoot)
    throw new Contradiction(`got log root ${header.logRoot} at height ${header.height}, want ${root}`);
  const next = { first: chain.first, head: { header, blockId }, log, sets: setsAfter(chain.sets, block) };
  if (isStaged) {
    if (state.backlog.blocks.length === 0)
      state.flushTimer = setTimeout(() => void state.inTurn(() => flush(state)), BACKLOG_MS);
    addTo(state.backlog, block, tiles);
    state.chain = next;
    return;
  }
  // No other check shows whether the database has lost a table that had no block.
  if (header.height === 1) await register(storage.database, signedGenesis, config);
  const outcome = await writeBlocks(storage.database, fromHex(config.networkId), [block], tiles);
  if (outcome === "no-parent") {
    await reload(state);
    throw lacks(state, header.height - 1);
  }
  moveTo(state, next);
  // The hole ends here. The blocks after it need not be copied again.
  if (outcome === "present" && header.height < state.stored) await reload(state);
}

async function flush(state: State): Promise<void> {
  const { storage, config, backlog } = state;
  if (backlog.blocks.length === 0) return;
  const isWritten = await writeBlocks(
    storage.database,
    fromHex(config.networkId),
    backlog.blocks,
    backlog.tiles.values(),
  ).then(
    (outcome) => outcome !== "no-parent",
    () => false,
  );
  moveTo(state, isWritten ? state.chain : state.written);
}

async function startAt(state: State, { block, tiles, steps }: Anchor): Promise<void> {
  const { height, logSize, txCount, logRoot } = block.header;
  const { lowest } = await reload(state);
  if (heightOf(state) > 0) return;
  if (lowest > 0 && lowest < height) throw new Gap(1, lowest);
  const given = new Map(tiles.map((tile) => [tileKey(tile), tile.bytes]));
  const before = openLog(logSize - txCount, given);
  const grown = before && growLog(before, block.txIds);
  if (before === undefined || grown?.root !== logRoot)
    throw new Contradiction(`got log root ${logRoot} at height ${height}, want ${grown?.root ?? "the log before it"}`);
  // This asserts that no change is missing, before anything is written.
  setsAfter(setsFrom(state.config, steps), block);
  const edge = tiles.flatMap((tile) => {
    const bytes = before.edge.get(tileKey(tile));
    return bytes === undefined ? [] : [{ ...tile, bytes }];
  });
  await writeBlocks(state.storage.database, fromHex(state.config.networkId), [block], [...edge, ...grown.tiles], steps);
  await reload(state);
}

/** False if the database has lost this block; the chain has then been read again. */
async function check(state: State, head: Chain["head"]): Promise<boolean> {
  const network_id = fromHex(state.config.networkId);
  if (head === null || (await hasBlock(state.storage.database, network_id, head.header.height, head.blockId)))
    return true;
  await lost(state, head.header.height);
  return false;
}

async function lost(state: State, height: Height): Promise<DatabaseFailure> {
  state.storage.health.note(lacks(state, height));
  state.reloading ??= state
    .inTurn(() => reload(state))
    .finally(() => {
      state.reloading = undefined;
    });
  await state.reloading;
  return lacks(state, height);
}

async function reload(state: State): Promise<Found> {
  const found = await load(state.storage, state.signedGenesis, state.config);
  state.stored = found.last;
  moveTo(state, found.chain);
  return found;
}

async function load(storage: Storage, signedGenesis: SignedGenesis, config: ChainConfig): Promise<Found> {
  await register(storage.database, signedGenesis, config);
  return readChain(storage, config).catch((error) => {
    if (error instanceof DatabaseFailure && error.kind === "behind") storage.health.note(error);
    throw error;
  });
}

/** Stores the signed genesis if it is missing. It reads first, so that a known table opens in a read-only database too. */
async function register(database: Database, signedGenesis: SignedGenesis, { networkId }: ChainConfig): Promise<void> {
  const network_id = fromHex(networkId);
  const known = database.selectFrom("tables").select("room").where("network_id", "=", network_id);
  if ((await known.executeTakeFirst()) !== undefined) return;
  await database
    .insertInto("tables")
    .values({ network_id, room: signedGenesis.genesis.roomCode, sealed: signedGenesisCodec.encode(signedGenesis) })
    .onConflict((conflict) => conflict.column("network_id").doNothing())
    .execute();
}
