/** Creates, joins and forgets an app's tables. index.ts loads this code on demand. */

import { isUrl } from "@/lib/base/address";
import { addressIn, serverIn, tableLinkIn } from "@/lib/base/pasted";
import { untilAborted } from "@/lib/client/abort";
import { shown, signalOf, wholeNumber } from "@/lib/client/arguments";
import { malformed } from "@/lib/client/refusals";
import { rememberSeat, type TabMemory } from "@/lib/client/seatMemory";
import { ROOM_SEATS_MAX } from "@/lib/network/signaling/fields";
import { tidyName, validateName } from "@/lib/protocol/chain/names";
import { PRESETS, withSealing } from "@/lib/protocol/chain/params";
import { keptOut } from "@/lib/trace/texts/userError";
import { inspect } from "@/lib/validator/session/inspection";
import type { Session } from "@/lib/validator/session/session";
import type { TabState } from "@/lib/validator/session/state";
import { isJoining } from "@/lib/validator/session/status";
import { storedSeats } from "@/lib/validator/session/storedSeats";
import type { JoinedTable, JoinOptions, TableOptions } from "./api";
import { createRoom } from "./createRoom";
import { errorOf, errorWith } from "./errors";
import { identityAfterHash, openValidator, rejoinAfterBack } from "./open";
import { createJoinedTable, FINAL_FAILURES } from "./table";

/** Where the app's bundler has put the library's files. */
export interface Files {
  readonly validator: string;
  readonly stream: string;
  readonly curve: string;
}

/** A move is proposed at once. Without moves, blocks are rare, and after a minute the table enters idle mode (P14). */
const PACE = { roundMs: 2_000, idleMs: 1_250 };

export async function createTable(server: string, options: TableOptions = {}): Promise<string> {
  const address = typeof server === "string" ? addressIn(server) : "";
  if (!isUrl(address) || !/^https?:\/\//i.test(address))
    throw malformed(`got server ${shown(server)}, want an address such as https://table.example.org`);
  const { origin } = new URL(address);
  const seats = wholeNumber("seats", options.seats ?? 4, 1, ROOM_SEATS_MAX);
  const { sealedMax } = withSealing(PRESETS.fast, seats);
  const request = {
    preset: "fast",
    params: { ...PACE, sealedMax },
    seats,
    ...(options.name !== undefined && { name: nameOf(options.name) }),
  };
  const created = await createRoom(fetch.bind(globalThis), origin, request);
  if (!created.ok) throw errorWith(created.error.code, `${origin}: ${created.error.detail}`);
  return `${origin}/r/${created.value.code}`;
}

interface Shared {
  readonly session: Session;
  /** Resolves when the session has joined. */
  readonly ready: Promise<void>;
  readonly stopRejoining: () => void;
  users: number;
}

/** React's StrictMode and hot reloading join a table twice, and must get one seat. */
const sessions = new Map<string, Shared>();

export async function joinTable(files: Files, given: string, options: JoinOptions = {}): Promise<JoinedTable> {
  const link = linkOf(given);
  const [name, signal] = [nameOf(options.name ?? "Player"), signalOf(options)];
  const key = `${link.server} ${link.roomCode} ${options.watch === true}`;
  const shared = sessions.get(key) ?? open(files, link, { ...options, name });
  sessions.set(key, shared);
  shared.users++;
  function leave(): void {
    if (--shared.users > 0) return;
    sessions.delete(key);
    shared.stopRejoining();
    shared.session.leave();
  }
  try {
    await untilAborted(signal, () => shared.ready);
    const { networkId } = shared.session.store.getState();
    if (link.networkId !== null && networkId !== null && networkId !== link.networkId)
      throw errorWith("wrong-network", `this page is at network ${networkId}, but the link names ${link.networkId}`);
    return createJoinedTable(shared.session, link.server, leave);
  } catch (error) {
    leave();
    throw errorOf(error);
  }
}

function open(
  files: Files,
  { server, ...link }: ReturnType<typeof linkOf>,
  options: JoinOptions & { name: string },
): Shared {
  const watch = options.watch === true;
  const memory = watch ? null : tabMemory();
  const spawn = () => new Worker(files.validator, { type: "module", name: `roundtable ${files.curve}` });
  const session = openValidator(window, {
    ...link,
    setup: { origin: server, spawn, memory, streamUrl: files.stream },
    isShown: false,
    name: options.name,
    watch,
    another: false,
    practice: false,
    isOnePerBrowser: options.seatPerTab !== true,
    // A replica needs every block.
    inOrder: true,
  });
  reportChangesAtOnce(session);
  const ready = new Promise<void>((resolve, reject) => {
    const stop = session.store.subscribe((state) => {
      const refusal = keptOut(state);
      const isRefused = refusal !== null && !GOES_ON.includes(refusal.code) && !state.self?.hasStoredTable;
      if (!isRefused && !hasJoined(state) && !isFatal(state)) return;
      stop();
      if (!isRefused && hasJoined(state)) return resolve();
      const { code = "failed", detail = "" } = state.trouble ?? {};
      // The next attempt must not ask for the lost seat again.
      if (code === "seat-lost") rememberSeat(memory, link.roomCode, null);
      reject(errorWith(code, code === "unreachable" ? `${server}: ${detail}` : detail));
    });
  });
  // The caller's signal may have ended its wait.
  ready.catch(() => undefined);
  void session.start();
  return { session, ready, stopRejoining: rejoinAfterBack(window, session), users: 0 };
}

/** The view comes only once a second, because more would delay the moves. What changes the table's status does not wait. */
function reportChangesAtOnce(session: Session): void {
  const { reportOnce } = inspect(session);
  for (const type of ["mode", "peerUp", "peerDown", "seated", "halted"] as const) session.onEvent(type, reportOnce);
  session.store.subscribe(({ record }, before) => record !== null && record !== before.record && reportOnce());
}

/** The worker waits for a locked store, and goes on without an unreadable one. */
const GOES_ON = ["store-busy", "store-unreadable"];

/** A tab with a stored table starts without the server, unless its own validator fails. */
const isFatal = ({ trouble }: TabState): boolean =>
  [...FINAL_FAILURES, "wrong-network", "disk-full"].includes(trouble?.code ?? "");

/** In a lobby, the tab is listed. At a table that has started, its validator has the genesis. */
function hasJoined(state: TabState): boolean {
  const { room, record, view } = state;
  if (record !== null) return view.table !== null;
  return room !== null && room.networks.length === 0 && !state.self?.hasStoredTable && !isJoining(state);
}

export async function forgetTable(given: string): Promise<void> {
  const { roomCode, networkId } = linkOf(given);
  const releases: ((() => void) | null)[] = [];
  try {
    const journals = await storedSeats.journals();
    const stored = await storedSeats.list(roomCode);
    releases.push(...(await Promise.all(stored.map(({ name }) => storedSeats.hold(name)))));
    if (releases.includes(null))
      throw errorWith("in-use", "nothing was deleted, because a tab has this table open; leave it first");
    // Two tables can have had the same code.
    const networks = await Promise.all(
      stored.map(async (seat) => (await storedSeats.survey(seat, journals).catch(() => null))?.table?.networkId),
    );
    const seats = stored.filter((_, at) => networkId === null || (networks[at] ?? networkId) === networkId);
    await storedSeats.erase(
      seats,
      journals.filter(({ seat }) => seats.some(({ name }) => name === seat.name)),
    );
    rememberSeat(tabMemory(), roomCode, null);
  } catch (error) {
    throw errorOf(error);
  } finally {
    for (const release of releases) release?.();
  }
}

function linkOf(given: string) {
  const [server, link] = typeof given === "string" ? [serverIn(given), tableLinkIn(given)] : [];
  if (server === undefined || link == null || !isUrl(server))
    throw malformed(`got link ${shown(given)}, want a table's link, such as https://<server>/r/<code>`);
  const identity = identityAfterHash(link.identity);
  if (identity === null && link.identity !== "")
    throw malformed(`got a link with network ID ${shown(link.identity)}, want 64 hexadecimal digits`);
  return { server: new URL(server).origin, roomCode: link.code, networkId: null, ...identity };
}

function nameOf(given: string): string {
  const name = typeof given === "string" ? tidyName(given) : null;
  const fault = name === null ? `got a name of type ${typeof given}, want a string` : validateName(name);
  if (name === null || fault !== undefined) throw malformed(String(fault));
  return name;
}

/** Null where the browser forbids storage. */
function tabMemory(): TabMemory | null {
  try {
    return sessionStorage;
  } catch {
    return null;
  }
}
