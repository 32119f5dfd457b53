/**
 * A validator without a browser: the same session as a tab's, on Node. It reports through events.ts; its command is
 * extras/headless/commands/validator.ts.
 */

import { randomBytes } from "node:crypto";
import { describeFileError } from "@/lib/base/fileError";
import { codeOf } from "@/lib/base/files/processes";
import { err, ok, type Result } from "@/lib/base/result";
import { sleep } from "@/lib/base/sleep";
import type { TabMemory } from "@/lib/client/seatMemory";
import type { Checkpoint } from "@/lib/protocol/chain/checkpoint";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import type { PinnedGenesis } from "@/lib/protocol/chain/pinned";
import type { ActiveFault, Delay } from "@/lib/trace/fault";
import type { Keep } from "@/lib/validator/port/port";
import { createApi, type SessionApi } from "@/lib/validator/session/api";
import { createSession, type Session } from "@/lib/validator/session/session";
import { StorageError, type Store } from "@/lib/validator/storage/store";
import { openFolder, type SeatFolder } from "./folder";
import { withKeyFile } from "./keys/binding";
import type { KeyPair } from "./keys/keyFile";
import { nodePlatform } from "./platform";
import type { ServerFetch } from "./serverFetch";
import { listenForTcp, type TcpOptions } from "./tcp";
import { spawnHere } from "./thread";
import { loadWebRtc, warningOfSockets } from "./webrtc";

export interface HeadlessOptions extends Pick<TcpOptions, "addresses" | "warn"> {
  readonly roomCode: string;
  /** The only network to join; null for whichever the server introduces. */
  readonly networkId: NetworkId | null;
  /** A block that its chain has, by the invitation (P34). */
  readonly checkpoint?: Checkpoint | null;
  /** The server's origin, without a slash at the end. */
  readonly origin: string;
  /** For requests to the server, where they need a password (serverFetch.ts). */
  readonly fetch?: ServerFetch | undefined;
  /** The data folder; made if it is missing. */
  readonly folder: string;
  /** Called if the disk is too full for the folder's lock. Resolves to whether to try again. */
  readonly awaitSpace?: (() => Promise<boolean>) | undefined;
  /** Lets another process copy the store of an observer that never takes a seat. */
  readonly allowsBackup?: boolean;
  /** Replaces each store of the folder when it is opened. */
  readonly wrapStore?: (store: Store) => Store;
  /** If empty, the folder gets a random name. */
  readonly name: string;
  /** Never take a seat. */
  readonly watch: boolean;
  /** Fetches every block in order, as an archive needs; else those of a long past come last (P22). */
  readonly inOrder?: boolean;
  /** For an observer: link with every validator, and not just with three peers. */
  readonly linksWithAll?: boolean;
  /** How many of the newest log entries to keep at least; by default all. Ignored with `inOrder` (P22). */
  readonly keep?: Extract<Keep, object> | undefined;
  /**
   * The keys of a key file (keys/keyFile.ts). They are used instead of new keys, and never written to the folder. With
   * `watch` they serve only as the submitter key (P19).
   */
  readonly identity?: KeyPair | undefined;
  /** P36: the only genesis to sign. `roomCode` and `networkId` must be those of this genesis. */
  readonly genesis?: PinnedGenesis | undefined;
  /** P36: `genesis` has been founded before, so the validator does not sign it, and waits for the signed genesis. */
  readonly isFounded?: boolean;
  /** Join as a newcomer (P31). A key that is not in `genesis` always does. */
  readonly standIn?: boolean;
  /** A devnet's validator accepts faults of the type `lie`, and skips silent leaders only where a tab would (P44). */
  readonly isDevnet?: boolean;
  readonly delay?: Delay | undefined;
  /** The faults that a devnet's validators had when their process crashed. */
  readonly earlierFaults?: readonly ActiveFault[];
}

export interface Headless {
  readonly session: Session;
  readonly api: SessionApi;
  /** The TCP address at which peers connect; null if the process does not listen. */
  readonly address: string | null;
  /** How many transactions were accepted here and are not final. */
  pending(): Promise<number>;
  /** Leaves the room; resolves when everything is written and the folder is unlocked. */
  close(): Promise<void>;
}

/** The request that leaves the room is given up after this long: the presence expires by itself. */
const LEAVE_MS = 2_000;
const WITHOUT_WEBRTC =
  "Links to browser tabs are relayed. To accept that without this warning, set ROUNDTABLE_WEBRTC=0";

/**
 * The session, not started yet, or the reason why there is none, as a sentence.
 * @param load and `listen` for a command that counts what is sent
 */
export async function openHeadless(
  options: HeadlessOptions,
  load = loadWebRtc,
  listen = listenForTcp,
): Promise<Result<Headless, string>> {
  const rtc = options.addresses?.isTcpOnly ? ok(null) : await load();
  if (!rtc.ok) options.warn?.("no-webrtc", `${rtc.error}. ${WITHOUT_WEBRTC}`);
  const folder = await enterAs(options);
  if (!folder.ok) return folder;
  const listening = await listen(options);
  if (!listening.ok) {
    await folder.value.release();
    return listening;
  }
  const tcp = listening.value;
  const platform = nodePlatform(
    options.origin,
    rtc.ok && rtc.value ? warningOfSockets(rtc.value, options) : null,
    folder.value,
    tcp?.open,
    options.fetch,
  );
  const { roomCode, networkId, checkpoint = null, name, watch, inOrder = false, isDevnet, delay } = options;
  const session = createSession({
    platform: isDevnet || delay ? { ...platform, spawn: () => spawnHere(folder.value.seats, options) } : platform,
    roomCode,
    networkId,
    checkpoint,
    name: name || defaultName(folder.value.memory),
    watch: watch && folder.value.memory.getItem(standInKey(roomCode)) === null,
    inOrder,
    linksWithAll: options.linksWithAll ?? false,
    keep: options.keep,
    // B2: after a restart, only the key file shows that a former validator is listed, and may vote for the handover.
    submitterKey: watch || options.genesis?.genesis.params.evm?.l1 ? options.identity?.secretKey : undefined,
    pinned: options.genesis,
    isFounded: options.isFounded ?? false,
    standIn: isNewcomer(options),
    another: false,
    practice: false,
  });
  // An observer that its operator has made a newcomer must keep its seat when it restarts with the same options.
  if (watch)
    session.store.subscribe(({ self }) => {
      if (self?.purpose === "seat") folder.value.memory.setItem(standInKey(roomCode), "true");
    });
  return ok({
    session,
    api: createApi(session),
    address: tcp?.address ?? null,
    async pending() {
      // The view lags behind the validator, and is all that is left of one that has failed.
      const late = new Promise<null>((giveUp) => platform.after(LEAVE_MS, () => giveUp(null)));
      const ask = async () => session.node().ask({ type: "pool" });
      const pool = await Promise.race([ask().catch(() => null), late]);
      return (pool ?? session.store.getState().view.pool).own;
    },
    async close() {
      session.leave();
      tcp?.close();
      await Promise.race([platform.settled(), new Promise<void>((late) => platform.after(LEAVE_MS, late))]);
      await folder.value.release(LEAVE_MS);
    },
  });
}

const standInKey = (roomCode: string): string => `roundtable/stand-in/${roomCode}`;

function isNewcomer({ identity, genesis, standIn = false }: HeadlessOptions): boolean {
  if (identity === undefined) return standIn;
  return genesis?.genesis.validators.some(({ signingKey }) => signingKey === identity.signingKey) !== true;
}

async function enterAs(options: HeadlessOptions): Promise<Result<SeatFolder, string>> {
  const opened = await enter(options);
  if (!opened.ok) return opened;
  const bound = withKeyFile(opened.value, options);
  if (!bound.ok) await opened.value.release();
  return bound;
}

/** Whoever restarts a process may do so while the one before is still ending. */
const ENDING_MS = 3_000;
const POLL_MS = 200;

async function enter(options: HeadlessOptions, untilMs = Date.now() + ENDING_MS): Promise<Result<SeatFolder, string>> {
  const { folder: path, allowsBackup, wrapStore } = options;
  try {
    const folder = await openFolder(path, { allowsBackup });
    if (wrapStore === undefined) return ok(folder);
    const { open, create } = folder.seats;
    const seats: SeatFolder["seats"] = {
      ...folder.seats,
      open: (name) => open(name).then(wrapStore),
      create: (identity, publicKey) => create(identity, publicKey).then(wrapStore),
    };
    return ok({ ...folder, seats });
  } catch (error) {
    if (error instanceof StorageError && error.code === "blocked" && Date.now() < untilMs) {
      await sleep(POLL_MS);
      return enter(options, untilMs);
    }
    if (error instanceof StorageError && error.code === "blocked") {
      const why = error.message.replace(/^blocked: /, "");
      return err(
        `${path} is in use by another validator or gateway: ${why}. Stop that process first. A different validator needs its own --data.`,
      );
    }
    const isFull = codeOf(error) === "ENOSPC" || codeOf(error) === "EDQUOT";
    if (isFull && (await options.awaitSpace?.())) return enter(options);
    const way = isFull
      ? "Free some space"
      : "Fix that, or correct --data. If the validator has run before, only its own folder has its votes";
    return err(`The folder ${path} cannot be used: ${describeFileError(error)}. ${way}.`);
  }
}

// The name of a validator whose operator gave none. Every receipt has it for ever, so it says nothing about the machine.

const KEY = "default-name";

/** Random, and the same at every start with this memory. */
export function defaultName(memory: TabMemory): string {
  const name = memory.getItem(KEY) ?? `validator-${randomBytes(3).toString("hex")}`;
  try {
    memory.setItem(KEY, name);
  } catch {
    // A validator must start on a full disk. A seat has its name in the genesis or in its amendment.
  }
  return name;
}
