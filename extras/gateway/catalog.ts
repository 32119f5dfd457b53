/**
 * Which tables a gateway serves. A standalone gateway serves those that its operator has named. Behind a web server it
 * serves every table that is open to programs, from the first request or the first validator on: the server says
 * which tables those are (lib/server/rooms/listing.ts), and the archive knows the ones that the server has lost.
 */
import { setTimeout } from "node:timers/promises";
import type { HeadlessEvent } from "@/extras/headless/events";
import { err, type Result } from "@/lib/base/result";
import { createSignalChecks } from "@/lib/network/signaling/checks";
import type { ListedTable } from "@/lib/network/signaling/listedTable";
import type { LinkIdentity } from "@/lib/protocol/chain/checkpoint";
import { networkIdOf } from "@/lib/protocol/chain/genesis";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { ownsCode } from "@/lib/server/rooms/ownCode";
import { OBSERVERS_MAX } from "./attendance";
import type { Directory } from "./directory";
import { type ApiRefusal, refuse } from "./problems";
import { type ServedTable, type ServedTableDeps, serveTable, type TableName } from "./servedTable";
import type { GatewayTable } from "./table";
import { recordIn, tableFolder, tablesIn } from "./tableFolder";
import { wrongLinkRefusal } from "./tableRefusals";
import { isNamed, isNetworkId, type Need, type Tables } from "./tables";

export interface Catalog extends Tables {
  /**
   * Serves a table that the operator has named. Resolves to a sentence if its observer can't be opened.
   * @param link what its link says; null for the network that this gateway has followed before, or that it finds
   */
  add(room: string, link: LinkIdentity | null): Promise<Result<void, string>>;
  /** Serves every table that has a folder here. Resolves to their number. */
  resume(): Promise<number>;
  /** Asks the directory about a room, and serves and observes its tables accordingly. */
  update(room: string): Promise<void>;
  /** To be called regularly: updates some of the tables that have no observer, each in its turn. */
  look(): Promise<void>;
  /** Closes the tables that have been deleted. Resolves to their IDs. */
  dropDeleted(): Promise<readonly NetworkId[]>;
  close(): Promise<void>;
}

export interface CatalogDeps extends ServedTableDeps {
  /** These tables are never served (deletion.ts). */
  readonly deleted: ReadonlySet<NetworkId>;
  readonly directory: Directory;
  /** Called for each table that is served from now on. */
  readonly onTable: (table: GatewayTable) => void;
}

/** Lobbies kept in memory. A further one replaces the oldest, which is found again when it is needed. */
const LOBBIES_MAX = 256;
const LOOKED_AT_ONCE = 16;
/** A client may know the id of a network a moment before any gateway has archived its record. */
const FOUNDING_GRACE = { tries: 8, pauseMs: 250 };
/** Refusals of a lobby that the server no longer has. */
const GONE: readonly string[] = ["unknown-room", "room-closed", "code-lost"];
const UNLISTED = refuse(
  "not-ready",
  "the web server did not confirm that this table is open to programs; try again later",
  {
    retryAfterMs: 1_000,
  },
);
const JOINING = refuse("not-ready", "the gateway does not have its table's genesis yet; try again later", {
  retryAfterMs: 500,
});

interface State extends CatalogDeps {
  /** By {@link TableName.name}. */
  readonly served: Map<string, ServedTable>;
  /** Rooms that `look` has yet to update in this pass. */
  due: string[];
  isClosed: boolean;
}

export function createCatalog(deps: CatalogDeps): Catalog {
  const state: State = { ...deps, served: new Map(), due: [], isClosed: false };
  /** Requests wait until `add` and `resume` have listed their tables, because the gateway listens before that. */
  let starting: Promise<unknown> = Promise.resolve();
  function start<T>(work: Promise<T>): Promise<T> {
    starting = Promise.allSettled([starting, work]);
    return work;
  }
  return {
    isStandalone: deps.isStandalone,
    database: deps.archive.status,
    all: () => allOf(state).map(({ table }) => table),
    isDeserted: ({ room }) => state.served.get(room)?.isDeserted() ?? false,
    reach: (name, need) => starting.then(() => reach(state, name, need)),
    async add(room, link) {
      const added = await start(reopen(state, room, link));
      if (added === undefined)
        return err(`${room} has been deleted. To serve it again, run: roundtable tables allow ${room}`);
      await added.table.opened();
      return added.observe();
    },
    async resume() {
      const tables = await start(Promise.all(tablesIn(deps.folder).map((name) => reopen(state, name, null))));
      // The latest ones at once: their observers may have to bring the room back. The others wait for a validator.
      for (const table of tables.slice(0, OBSERVERS_MAX)) void table?.observe();
      await Promise.all(allOf(state).map(({ table }) => table.opened()));
      return state.served.size;
    },
    update: async (room) => void (await update(state, room)),
    look: () => look(state),
    dropDeleted: () => dropDeleted(state),
    async close() {
      state.isClosed = true;
      await Promise.all(allOf(state).map((table) => table.close()));
    },
  };
}

const allOf = ({ served }: State): ServedTable[] => [...served.values()];

const named = (state: State, name: string): ServedTable | undefined =>
  state.served.get(name) ?? allOf(state).find(({ table }) => isNamed(table, name));

async function reach(state: State, name: string, need: Need): Promise<ApiRefusal | undefined> {
  if (named(state, name) === undefined && !state.isStandalone) {
    const isAnswered = isNetworkId(name)
      ? await findNetwork(state, name).catch(() => false)
      : (await update(state, name)) !== null;
    if (!isAnswered) return UNLISTED;
  }
  const found = named(state, name);
  if (found === undefined) {
    const joining = joiningAs(state, name);
    return joining && (wrongLinkRefusal(joining.table) ?? JOINING);
  }
  const { table, roomCode } = found;
  // If the directory gives no response, the table answers from what it has.
  if (needsDirectory(table)) {
    const updated = update(state, roomCode);
    if (table.networkId === null || need.observer) await updated;
  }
  if (need.observer && state.served.has(table.room)) await found.observe().then(found.started);
  await table.opened();
  // If the archive fails, so does the request itself.
  if (need.archive) await catchUp(found);
  return undefined;
}

/** The table that may get this network ID. A table that the operator has named has none until its observer has the genesis. */
const joiningAs = (state: State, name: string): ServedTable | undefined =>
  state.isStandalone && isNetworkId(name) && !state.deleted.has(name)
    ? allOf(state).find(({ table, link }) => table.networkId === null && (link?.networkId ?? name) === name)
    : undefined;

/** Without a working observer, only the directory can tell whether the table has started and has validators. */
const needsDirectory = ({ networkId, observer }: GatewayTable): boolean =>
  networkId === null || !observer.isInRoom() || observer.error() !== null;

/** If the archive has lost blocks of a table without validators, the table's observer may still have them. */
async function catchUp({ table, observe }: ServedTable): Promise<void> {
  await table.catchUp().catch(() => undefined);
  if (table.archive?.isRefilling) void observe();
}

/** Resolves to false if the directory gave no response. @throws where the archive can't be read */
async function findNetwork(state: State, networkId: NetworkId): Promise<boolean> {
  const mayBeFounding = state.isShared || allOf(state).some(({ table }) => table.networkId === null);
  for (let tries = mayBeFounding ? FOUNDING_GRACE.tries : 0; named(state, networkId) === undefined; tries--) {
    const [signedGenesis] = await state.archive.records({ networkId });
    if (signedGenesis !== undefined) {
      const listed = await update(state, signedGenesis.genesis.roomCode);
      // A standalone gateway on the same database may have archived a table that is closed here.
      const isClosed = listed?.some((table) => table.networkId === networkId && table.access === "closed");
      if (isClosed === false) await admit(state, signedGenesis, false);
      return listed !== null;
    }
    if (tries === 0) break;
    await setTimeout(FOUNDING_GRACE.pauseMs);
  }
  return true;
}

/** Resolves to null if the directory or the archive gave no response. */
async function update(state: State, room: string): Promise<readonly ListedTable[] | null> {
  const listed = await state.directory(room);
  if (listed === null) return null;
  const isAdmitted =
    state.isStandalone ||
    (await admitListed(state, room, listed).then(
      () => true,
      () => false,
    ));
  if (state.isClosed) return null;
  for (const each of allOf(state).filter(({ roomCode }) => roomCode === room)) {
    const { networkId } = each.table;
    const own = networkId === null ? listed[0] : listed.find((table) => table.networkId === networkId);
    each.hear(own?.hasSeat ?? false);
    if (networkId !== null || own !== undefined) continue;
    if (each.wasLobby) forgetLobby(state, each);
    // Only the observer can tell whether its store has a started table, which it then brings back to the server.
    else void each.observe();
  }
  return isAdmitted ? listed : null;
}

/** @throws where the archive is needed and can't be read */
async function admitListed(state: State, room: string, listed: readonly ListedTable[]): Promise<void> {
  const isInDoubt = listed.length === 0 ? !state.served.has(room) : listed.some(({ access }) => access === "unknown");
  const archived = isInDoubt ? await state.archive.records({ room }) : [];
  if (listed.length === 0) {
    const owner = await ownerAmong(archived);
    return owner && admit(state, owner, true);
  }
  const isOpen = ({ access, networkId }: ListedTable): boolean =>
    access === "open" || (access === "unknown" && archived.some(({ genesis }) => networkIdOf(genesis) === networkId));
  for (const [at, { record, hasSeat, hasCode }] of listed.filter(isOpen).entries()) {
    const signedGenesis = recordIn(record);
    if (signedGenesis === null && hasCode) admitLobby(state, room);
    if (signedGenesis !== null && (at === 0 || hasSeat)) await admit(state, signedGenesis, hasCode);
  }
}

/** The genesis that owns its room code (P36). Any other genesis in the archive may be that of a stranger who took the code. */
async function ownerAmong(records: readonly SignedGenesis[]): Promise<SignedGenesis | undefined> {
  for (const record of records) if (await ownsCode(record.genesis)) return record;
  return undefined;
}

function admitLobby(state: State, room: string): void {
  if (state.served.has(room)) return;
  const idle = allOf(state).filter(({ table, wasLobby }) => wasLobby && !table.networkId && !table.observer.isInRoom());
  if (idle.length >= LOBBIES_MAX) forgetLobby(state, idle[0]);
  create(state, { name: room, roomCode: room, link: null }).wasLobby = true;
}

/**
 * Serves a network, by its room code too if that is proven to be its own (P25). A network that is served already keeps the code.
 * @param hasCode whether the caller knows that the code is this network's
 */
async function admit(state: State, signedGenesis: SignedGenesis, hasCode: boolean): Promise<void> {
  const [roomCode, networkId] = [signedGenesis.genesis.roomCode, networkIdOf(signedGenesis.genesis)];
  const getsCode = hasCode || (named(state, networkId) === undefined && (await ownsCode(signedGenesis.genesis)));
  if (state.deleted.has(networkId)) return;
  const known = named(state, networkId);
  if (known !== undefined) return known.table.opened();
  const holder = state.served.get(roomCode);
  if (!getsCode || holder?.table.networkId)
    return create(state, { name: networkId, roomCode, link: null }).adopt(signedGenesis);
  // An observer with a store from an earlier run tells its network itself.
  if (holder === undefined || holder.wasLobby || !holder.table.observer.isInRoom())
    return (holder ?? create(state, { name: roomCode, roomCode, link: null })).adopt(signedGenesis);
}

function create(state: State, about: TableName): ServedTable {
  if (state.isClosed) throw new Error("the gateway is closing");
  const emit = (name: string, event: HeadlessEvent): void => {
    state.emit(name, event);
    if (event.event === "failed" && GONE.includes(event.code)) forgetLobby(state, created);
  };
  const created = serveTable({ ...state, emit }, about);
  state.served.set(about.name, created);
  state.onTable(created.table);
  return created;
}

async function dropDeleted(state: State): Promise<readonly NetworkId[]> {
  const dropped = allOf(state).filter(({ table }) => table.networkId !== null && state.deleted.has(table.networkId));
  for (const { table } of dropped) {
    state.served.delete(table.room);
    state.emit(table.room, {
      event: "warning",
      code: "deleted",
      detail: "the table is deleted, and is no longer served",
    });
  }
  await Promise.allSettled(dropped.map(({ table, close }) => table.opened().then(close)));
  return dropped.flatMap(({ table }) => table.networkId ?? []);
}

/** A started table is never forgotten: its folder may hold accepted transactions. */
function forgetLobby({ served }: State, lobby: ServedTable | undefined): void {
  if (lobby?.table.networkId === null && served.delete(lobby.table.room)) void lobby.remove();
}

/** Serves a table from an earlier run, or one that the operator has named. Undefined for a deleted or unknown network. */
async function reopen(state: State, name: string, link: LinkIdentity | null): Promise<ServedTable | undefined> {
  const signedGenesis = await recall(state, name, link?.networkId ?? null);
  if (signedGenesis === undefined && isNetworkId(name)) return undefined;
  const networkId = signedGenesis === undefined ? link?.networkId : networkIdOf(signedGenesis.genesis);
  if (networkId && state.deleted.has(networkId)) return undefined;
  if (!networkId && state.isStandalone && (await isDeletedCode(state, name))) return undefined;
  const table =
    state.served.get(name) ?? create(state, { name, roomCode: signedGenesis?.genesis.roomCode ?? name, link });
  // Opening a long archive takes time, and only the requests for that table should wait for it.
  if (signedGenesis !== undefined) void table.adopt(signedGenesis);
  return table;
}

/** Once a table is erased, only its mark has the room code. A link can still name another network with that code. */
const isDeletedCode = async ({ archive, deleted }: State, code: string): Promise<boolean> =>
  deleted.size > 0 && (await archive.inventory.deleted().catch(() => [])).some(({ room }) => room === code);

/** The record in the table's folder; otherwise the one in the archive that the name or the link identifies. */
async function recall(state: State, name: string, networkId: NetworkId | null): Promise<SignedGenesis | undefined> {
  const isWanted = ({ genesis }: SignedGenesis) => networkId === null || networkIdOf(genesis) === networkId;
  const noted = tableFolder(state.folder, name, () => undefined).signedGenesis();
  if (noted !== null && isWanted(noted) && (await createSignalChecks(crypto.subtle).record(noted)).ok) return noted;
  // Without the archive, the table's observer finds the record in its store.
  const archived = await state.archive
    .records(isNetworkId(name) ? { networkId: name } : { room: name })
    .catch(() => []);
  return networkId === null && !isNetworkId(name) ? ownerAmong(archived) : archived.find(isWanted);
}

async function look(state: State): Promise<void> {
  state.attendance.look();
  const idle = allOf(state).filter(({ table }) => needsDirectory(table));
  if (state.due.length === 0) state.due = [...new Set(idle.map(({ roomCode }) => roomCode))];
  const rooms = state.due.splice(0, LOOKED_AT_ONCE);
  await Promise.all(rooms.map((room) => update(state, room)));
  // Streams of a table without an observer go on with the blocks of other gateways.
  await Promise.allSettled(idle.filter(({ roomCode }) => rooms.includes(roomCode)).map(catchUp));
}
