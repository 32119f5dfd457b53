/**
 * One event stream for all tabs of a browser. Over HTTP/1.1 browsers allow six connections per host for all tabs, and an event
 * stream occupies one, so the tabs share it. This code runs in a SharedWorker or, where there is none, in a worker of one tab
 * (streamWorkerEntry.ts). It keeps the sessions of its tabs alive, notices tabs that have died, and forwards presences and dial
 * messages between tabs, so that they find each other without the server. It verifies nothing; the receiving tab does.
 */
import { remember } from "@/lib/base/recent";
import { createEventStream, type EventStream, KEEP_ALIVE_MS, post, type StreamDeps } from "./eventStream";
import type { RoomCode, SessionId } from "./fields";
import type { FromStream, StreamSign, ToStream } from "./signalingPort";

export interface TabPort {
  postMessage(message: FromStream | StreamSign): void;
  onmessage: ((event: MessageEvent<ToStream>) => void) | null;
}

export interface WorkerDeps extends Required<StreamDeps> {
  /** Absent on plain http. */
  readonly locks: { request(name: string, granted: () => unknown): Promise<unknown> } | undefined;
}

interface Tab {
  readonly port: TabPort;
  readonly session: SessionId;
  readonly room: RoomCode;
  readonly lock: string | null;
  presence: unknown;
  heardMs: number;
}

interface State {
  readonly deps: WorkerDeps;
  readonly stream: EventStream;
  /** By session. */
  readonly tabs: Map<string, Tab>;
  /** Signed geneses by room, in hexadecimal. */
  readonly records: Map<string, string>;
  /** The first event of this connection, for tabs that are opened later. */
  hello: unknown;
  /** A Web Lock that this worker holds. Tabs request it too, and being granted it means that the worker is dead. */
  lock: string | null;
}

/** A tab without a Web Lock sends `alive` every minute; after three missing ones it counts as closed. */
const TAB_SILENT_MS = 180_000;
/** Rooms whose signed genesis is kept for tabs that are opened later. */
const RECORDS_MAX = 16;

/** Returns a function that takes the port of a session. */
export function serveTabs(deps: WorkerDeps): (port: TabPort) => void {
  const tabs = new Map<string, Tab>();
  const stream = createEventStream(deps, {
    sessions: () => [...tabs.values()],
    onEvent: (event) => route(state, event),
    onOffline() {
      state.hello = null;
      for (const { port } of tabs.values()) port.postMessage({ type: "offline" });
    },
    onUnknown: (session) => tabs.get(session)?.port.postMessage({ type: "unknown" }),
  });
  const state: State = { deps, stream, tabs, records: new Map(), hello: null, lock: null };
  const lock = `roundtable/stream/${stream.id}`;
  deps.locks
    ?.request(lock, () => {
      // Only now may the tabs request it. Before, they would be granted it while this worker lives.
      state.lock = lock;
      for (const { port } of tabs.values()) port.postMessage({ type: "lock", lock });
      return new Promise(() => undefined);
    })
    .catch(() => undefined);
  dropSilentTabs(state, deps.dateMs());
  return (port) => {
    let tab: Tab | null = null;
    port.onmessage = ({ data: message }) => {
      if (message.type === "enter") tab = enter(state, port, message);
      // Another port may have entered with the same session.
      else if (tab !== null && (tabs.get(tab.session) ?? tab) === tab) receive(state, tab, message);
      if (message.type === "leave") tab = null;
    };
  };
}

function dropSilentTabs(state: State, lastMs: number): void {
  const nowMs = state.deps.dateMs();
  // If the machine has slept, the tabs' messages may still be unread.
  const hasSlept = nowMs - lastMs > 2 * KEEP_ALIVE_MS;
  for (const tab of state.tabs.values()) {
    if (hasSlept) tab.heardMs = nowMs;
    if (tab.lock === null && nowMs - tab.heardMs > TAB_SILENT_MS) removeDead(state, tab);
  }
  state.deps.after(KEEP_ALIVE_MS, () => dropSilentTabs(state, nowMs));
}

function enter(state: State, port: TabPort, { session, room, lock }: ToStream & { type: "enter" }): Tab {
  const tab = { port, session, room, lock, presence: null, heardMs: state.deps.dateMs() };
  state.tabs.set(session, tab);
  port.postMessage({ type: "stream", stream: state.stream.id });
  if (state.lock !== null) port.postMessage({ type: "lock", lock: state.lock });
  if (state.hello !== null) port.postMessage({ type: "event", path: "server", event: state.hello });
  const record = state.records.get(room);
  if (record !== undefined) tell(tab, { type: "sealed", room, record });
  for (const neighbour of neighbours(state, tab)) introduce(neighbour, tab);
  if (lock !== null) void state.deps.locks?.request(lock, () => removeDead(state, tab));
  state.stream.connect();
  return tab;
}

function receive(state: State, tab: Tab, message: Exclude<ToStream, { type: "enter" }>): void {
  const { tabs, records } = state;
  tab.heardMs = state.deps.dateMs();
  if (message.type === "leave") return remove(state, tab);
  if (message.type === "alive") tab.port.postMessage({ type: "alive" });
  if (!tabs.has(tab.session)) restore(state, tab);
  if (message.type === "renew") state.stream.renew(message.isCertain);
  else if (message.type === "presence") {
    tab.presence = message.presence;
    for (const neighbour of neighbours(state, tab)) introduce(tab, neighbour);
  } else if (message.type === "envelope") {
    const to = tabs.get(message.envelope.to);
    if (to !== undefined) tell(to, { type: "envelope", envelope: message.envelope });
  } else if (message.type === "sealed" && records.get(tab.room) !== message.record) {
    remember(records, tab.room, message.record, RECORDS_MAX);
    const event = { type: "sealed", room: tab.room, record: message.record };
    for (const neighbour of neighbours(state, tab)) tell(neighbour, event);
  }
}

/** Restores a tab that was taken for dead because its timers were suspended longer than ours. */
function restore(state: State, tab: Tab): void {
  state.tabs.set(tab.session, tab);
  for (const neighbour of neighbours(state, tab)) {
    introduce(tab, neighbour);
    introduce(neighbour, tab);
  }
  // The server has been told that it left, so it has to join again.
  tab.port.postMessage({ type: "unknown" });
  state.stream.connect();
}

/** Removes a tab that died without `leave`: its lock was granted to us, or its `alive` is missing. */
function removeDead(state: State, tab: Tab): void {
  if (state.tabs.get(tab.session) !== tab) return;
  remove(state, tab);
  const messages = [{ type: "leave", session: tab.session }];
  void post(state.deps, `/api/rooms/${tab.room}/signal`, { stream: state.stream.id, messages });
}

function remove(state: State, tab: Tab): void {
  state.tabs.delete(tab.session);
  for (const neighbour of neighbours(state, tab))
    tell(neighbour, { type: "left", room: tab.room, session: tab.session });
  if (state.tabs.size > 0) return;
  state.stream.disconnect();
  state.hello = null;
}

function route(state: State, event: unknown): void {
  const { type, room, snapshot, envelope } = Object(event);
  if (type === "hello") state.hello = event;
  for (const tab of state.tabs.values()) {
    const isConcerned = envelope === undefined ? (snapshot?.code ?? room) === tab.room : envelope.to === tab.session;
    if (type === "hello" || isConcerned) tab.port.postMessage({ type: "event", path: "server", event });
  }
}

/** The other tabs of this browser in the same room. */
const neighbours = ({ tabs }: State, tab: Tab): readonly Tab[] =>
  [...tabs.values()].filter(({ session, room }) => room === tab.room && session !== tab.session);

const tell = ({ port }: Tab, event: object): void => port.postMessage({ type: "event", path: "local", event });

function introduce({ presence, room }: Tab, to: Tab): void {
  if (presence !== null) tell(to, { type: "presence", room, presence });
}
