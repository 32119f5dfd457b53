/** A table with everything that the gateway keeps for it: its folder, its observer, and its turn for that observer. */

import type { HeadlessEvent } from "@/extras/headless/events";
import { describeFileError } from "@/lib/base/fileError";
import { ok, type Result } from "@/lib/base/result";
import type { LinkIdentity } from "@/lib/protocol/chain/checkpoint";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { LOST_BRANCH } from "@/lib/trace/selectors/lostBranch";
import type { Archive } from "./archive/archive";
import { createArchivedBodies } from "./archivedBodies";
import { ALONE_MAX_MS, type Attendance, type Attendee } from "./attendance";
import type { Capacity } from "./ethereum/capacity";
import { type KeptObserver, keepObserver } from "./observer";
import type { openObserverSession, SessionLink } from "./observerSession";
import { releaseReserve } from "./releaseReserve";
import { createTable, type GatewayTable } from "./table";
import { tableFolder } from "./tableFolder";

export interface ServedTable {
  readonly table: GatewayTable;
  readonly roomCode: string;
  /** What the operator's link says about the network. */
  readonly link: LinkIdentity | null;
  /** The server has listed it as a lobby. Until it starts, its folder holds no transaction. */
  wasLobby: boolean;
  /** Takes the server's word on whether a validator is present, and requests an observer if one is. */
  hear(hasSeat: boolean): void;
  /** Whether the server has said that no validator is present. */
  isDeserted(): boolean;
  /** Requests an observer. Resolves when its session is open or none is free, else to the reason why it failed. */
  observe(): Promise<Result<void, string>>;
  /** Resolves when an observer that has just entered a started table can be asked, or has failed. */
  started(): Promise<void>;
  /** @param signedGenesis a verified record */
  adopt(signedGenesis: SignedGenesis): Promise<void>;
  close(): Promise<void>;
  /** Closes it and deletes its folder. */
  remove(): Promise<void>;
}

export interface ServedTableDeps {
  /** The signaling server's origin, without a slash at the end. */
  readonly origin: string;
  /** The gateway's folder. */
  readonly folder: string;
  readonly archive: Archive;
  /** The SQLite archive of a gateway that has moved to Postgres. It has the bodies that the observers dropped until then. */
  readonly formerArchive?: Archive | undefined;
  /** Whether other gateways write into the same archive. */
  readonly isShared: boolean;
  readonly isStandalone: boolean;
  readonly evmCapacity: Capacity;
  /** By room code: the validators of a devnet, which share the executor of its table. */
  readonly validators?: ReadonlyMap<string, readonly SessionLink[]> | undefined;
  readonly submitter?: PublicKey | undefined;
  readonly attendance: Attendance;
  readonly openSession: typeof openObserverSession;
  readonly emit: (name: string, event: HeadlessEvent) => void;
}

export interface TableName {
  /** Names its folder, its lines in the log and its metrics: the room code, or the id of a further network there. */
  readonly name: string;
  readonly roomCode: string;
  readonly link: LinkIdentity | null;
}

/** Requests wait this long at most for an observer to start. */
const START_MS = 10_000;
/** Each pruning costs a checkpoint of the archive. */
const PRUNE_MS = 5_000;

export function serveTable(deps: ServedTableDeps, about: TableName): ServedTable {
  const { archive, isShared, attendance } = deps;
  const warn = (code: string, detail: string) => deps.emit(about.name, { event: "warning", code, detail });
  const folder = tableFolder(deps.folder, about.name, (detail) => warn("folder", detail));
  const bodies = createArchivedBodies(() => table.archive, deps.formerArchive);
  const observer = keepObserver({
    open(handlers) {
      const { roomCode, link } = about;
      // With its network id a table is found again after the server has forgotten it (P25).
      const identity = link ?? { networkId: table.networkId, checkpoint: null };
      return deps.openSession(
        { ...identity, roomCode, origin: deps.origin, folder: folder.path, wrapStore: bodies.wrap },
        handlers,
      );
    },
    emit(event) {
      if (event.event === "failed") turn.endStart();
      deps.emit(about.name, event);
    },
  });
  const halted = folder.halted();
  if (halted !== null) warn("halted", halted);
  const table: GatewayTable = createTable({
    room: about.name,
    evm: {
      folder: folder.path,
      capacity: deps.evmCapacity,
      validators: deps.validators?.get(about.name),
      emit: (event) => deps.emit(about.name, event),
    },
    observer,
    archive,
    isShared,
    wasHalted: halted !== null,
    wasLost: halted?.startsWith(LOST_BRANCH) === true,
    warn,
    hasSeat: () => observer.hasSeat() ?? turn.isSeatKnown,
    submitter: deps.submitter,
  });
  table.halts.add(folder.keepHalted);
  const turn: Turn = createTurn(table, observer, deps.isStandalone);
  const shrink = createShrink(observer, folder.path, (detail) => warn("folder", detail));
  observer.on("final", () => attendance.progressed(turn));
  observer.onGenesis((signedGenesis) => {
    attendance.progressed(turn);
    folder.keepGenesis(signedGenesis);
    turn.endStart();
  });

  // The observer of a halted table keeps its blocks, which may be the other branch of a fork.
  const pruning = setInterval(() => void (table.failures().halted || bodies.prune()), PRUNE_MS).unref();

  async function close(): Promise<void> {
    clearInterval(pruning);
    turn.isClosed = true;
    const isLeft = !deps.isStandalone && !turn.hasSeat();
    attendance.release(turn);
    await table.close();
    if (isLeft) await shrink();
  }

  return {
    table,
    roomCode: about.roomCode,
    link: about.link,
    wasLobby: false,
    hear(hasSeat) {
      turn.isSeatKnown = hasSeat;
      const wasRefused = turn.isRefused;
      turn.isRefused = turn.hasSeat() && !attendance.request(turn);
      if (turn.isRefused && !wasRefused)
        warn("no-observer", "the table has validators online, but all of the gateway's observers are in use");
      if (!hasSeat) void shrink();
    },
    isDeserted: () => (observer.hasSeat() ?? turn.isSeatKnown) === false,
    observe: async () => (!turn.isClosed && attendance.request(turn) ? turn.entered : ok(undefined)),
    started: async () => (table.networkId === null || observer.error() !== null ? undefined : turn.started),
    adopt(signedGenesis) {
      // The observer of a lobby learns of the founding a moment later.
      if (observer.isInRoom() && !observer.isRunning()) turn.expectStart();
      folder.keepGenesis(signedGenesis);
      return table.follow(signedGenesis);
    },
    close,
    remove: () => close().then(folder.remove),
  };
}

/** Returns a function that frees the disk reserve, at most once after each of the observer's stays in the room. */
function createShrink(observer: KeptObserver, folder: string, complain: (detail: string) => void): () => Promise<void> {
  let isShrunk = false;
  observer.onGenesis(() => {
    isShrunk = false;
  });
  return async () => {
    // The last session may still be closing.
    if (!observer.isInRoom()) await observer.leave();
    if (isShrunk || observer.isInRoom()) return;
    isShrunk = true;
    try {
      releaseReserve(folder);
    } catch (error) {
      complain(`the disk reserve in ${folder} cannot be freed: ${describeFileError(error)}`);
    }
  };
}

/** The table as attendance.ts sees it, and what requests wait for after its observer was told to enter. */
interface Turn extends Attendee {
  /** Whether a validator is present, by the last word of the server or the observer; null before the first. */
  isSeatKnown: boolean | null;
  /** Whether it has validators and got no observer when it last asked. */
  isRefused: boolean;
  /** A request that is under way must not reopen the folder of a closed table. */
  isClosed: boolean;
  entered: Promise<Result<void, string>>;
  started: Promise<void>;
  expectStart(): void;
  endStart(): void;
}

function createTurn(table: GatewayTable, observer: KeptObserver, isStandalone: boolean): Turn {
  const turn: Turn = {
    isSeatKnown: null,
    isRefused: false,
    isClosed: false,
    entered: Promise.resolve(ok(undefined)),
    started: Promise.resolve(),
    endStart: () => undefined,
    expectStart() {
      turn.endStart();
      turn.started = new Promise((resolve) => {
        turn.endStart = resolve;
        setTimeout(resolve, START_MS).unref();
      });
    },
    hasSeat() {
      turn.isSeatKnown = observer.hasSeat() ?? turn.isSeatKnown;
      return turn.isSeatKnown === true && !table.failures().halted;
    },
    hasStarted: () => table.networkId !== null,
    isAbandoned: () => !isStandalone && table.archive !== null && Date.now() - table.archive.tipTimeMs >= ALONE_MAX_MS,
    enter() {
      turn.expectStart();
      turn.entered = observer.enter();
    },
    leave() {
      turn.endStart();
      void observer.leave();
    },
  };
  return turn;
}
