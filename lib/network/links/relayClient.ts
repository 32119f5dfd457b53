/**
 * A way of encrypted links: a WebSocket to the web server, which forwards packets within the room. The socket is open
 * only while a link uses it or looks for a way. There are no timers: timeouts are counted in `tick`.
 */
import { type Bytes, concatBytes, fromHex, toHex } from "@/lib/base/bytes";
import { doubled } from "@/lib/base/doubled";
import type { SessionId } from "@/lib/network/signaling/fields";
import { LINK_BYTES, PACKET_HEADER_BYTES, PEER_BYTES, ROUTE } from "@/lib/network/signaling/relayPacket";
import type { EncryptedLink } from "./encryptedLink";
import { type ConnectionId, NO_CONNECTION, type OpenRelay, type RelaySocket } from "./ports";

/** The name of this way. */
export const SERVER = "server";

export interface RelayClient {
  /** Hands the packets of one link to `link`, until the returned route is closed. */
  route(to: SessionId, id: ConnectionId, link: () => EncryptedLink): Route;
  /** Opens the socket, unless it is open or has just failed. */
  prepare(): void;
  /** Replaces the socket without a pause, because it may belong to a network that this machine has left. */
  renew(): void;
  /** Called every TICK_MS. */
  tick(): void;
  close(): void;
  /** Whether the socket is open, or is about to open and has not failed before. */
  readonly isUsable: boolean;
  /** Whether the socket is open without a link that needs it. Nothing checks that such a socket still works. */
  readonly isIdle: boolean;
  /** Why the last socket failed, in whole sentences; null if it has not, or if a later socket has carried a packet. */
  readonly error: string | null;
}

interface Route {
  /** Copies the message. Returns false if the socket is not open. */
  send(message: Bytes): boolean;
  close(): void;
}

/** Unless it was prepared, the socket is opened when a link has looked for a way for about a second. */
const NEEDED_TICKS = 3;
/** The next socket is opened after one second, and after up to eight if sockets keep failing. */
const RETRY_TICKS = 2;
const RETRY_TICKS_MAX = 16;
/** If nothing arrives for three seconds, the peers may just be busy. The session then sends itself a packet. */
const PROBE_TICKS = 6;
/** After ten seconds, the socket counts as dead. */
const SILENT_TICKS = 20;
/** A socket may take half a minute to open, because a busy server would be just as slow with the next one. */
const OPENING_TICKS = 60;
/** Responses in one tick to packets of unknown links: two for each seat. A stranger's flood must not fill this session's socket. */
const RESPONSES_MAX = 128;
/** A socket that no link needs is closed after half a minute. */
const IDLE_TICKS = 60;
/** The close codes of lasting refusals: the relay is off, the address has used its budget, the server is full. */
const REFUSALS: readonly number[] = [4_000, 4_001, 4_002];
const NO_SOCKET = "No WebSocket reaches the server's relay. A proxy on the way may block WebSockets.";
const NO_RELAY = 'This server has no relay, because Next.js runs alone. Start it with "npm start".';

interface State {
  readonly open: OpenRelay;
  readonly onSilent: () => void;
  readonly self: SessionId;
  /** By the peer and the link of the packet's header. */
  readonly links: Map<string, () => EncryptedLink>;
  socket: RelaySocket | null;
  isOpen: boolean;
  error: string | null;
  /** The links that ended with an earlier socket. Their peers may not know that, so the next socket tells them. */
  readonly lostLinks: string[];
  /** Ticks until the next socket may be opened. */
  retryTicks: number;
  /** Sockets that have failed since the last packet arrived. */
  failures: number;
  /** Ticks for which the socket has been opening, or has been needed or probed and has received nothing. */
  silentTicks: number;
  neededTicks: number;
  idleTicks: number;
  /** Packets of unknown links since the last tick. */
  responses: number;
}

/** @param onSilent called when an open socket is given up because nothing arrives */
export function createRelayClient(self: SessionId, open: OpenRelay, onSilent: () => void): RelayClient {
  const state: State = {
    open,
    onSilent,
    self,
    links: new Map(),
    socket: null,
    isOpen: false,
    error: null,
    lostLinks: [],
    retryTicks: 0,
    failures: 0,
    silentTicks: 0,
    neededTicks: 0,
    idleTicks: 0,
    responses: 0,
  };
  return {
    route(to, id, link) {
      const name = nameOf(to, id);
      const header = headerOf(name);
      state.links.set(name, link);
      return {
        send: (message) => send(state, header, message),
        close: () => void (state.links.get(name) === link && state.links.delete(name)),
      };
    },
    prepare: () => prepare(state),
    renew() {
      hangUp(state);
      Object.assign(state, { retryTicks: 0, failures: 0, error: null });
      if (state.lostLinks.length > 0) prepare(state);
    },
    tick: () => tick(state),
    close: () => hangUp(state),
    get isUsable() {
      return state.isOpen || (state.error === null && (state.socket !== null || state.retryTicks > 0));
    },
    get isIdle() {
      return state.isOpen && state.idleTicks > 0;
    },
    get error() {
      return state.error;
    },
  };
}

const nameOf = (to: SessionId, id: ConnectionId): string => to.slice(0, 2 * PEER_BYTES) + id.slice(0, 2 * LINK_BYTES);

const headerOf = (name: string): Bytes => concatBytes(Uint8Array.of(ROUTE.onward), fromHex(name));

function prepare(state: State): void {
  if (state.socket !== null || state.retryTicks > 0) return;
  const socket = state.open();
  if (socket === "none") state.error = NO_RELAY;
  if (socket === null || socket === "none") return;
  Object.assign(state, { socket, silentTicks: 0, idleTicks: 0 });
  let error: string | undefined;
  socket.binaryType = "arraybuffer";
  socket.addEventListener("open", () => {
    if (state.socket !== socket) return;
    Object.assign(state, { isOpen: true, silentTicks: 0 });
    for (const name of state.lostLinks.splice(0)) socket.send(headerOf(name));
  });
  socket.addEventListener("message", ({ data }) => {
    if (state.socket === socket && data instanceof ArrayBuffer) receive(state, new Uint8Array(data));
  });
  // Only Node says why a handshake has failed.
  socket.addEventListener("error", (event) => {
    if ("message" in event && event.message) error = `${NO_SOCKET} (${event.message})`;
  });
  socket.addEventListener("close", ({ code, reason }) => {
    if (state.socket !== socket) return;
    // A relay that cannot be reached is not retried for these alone.
    state.lostLinks.length = 0;
    if (!state.isOpen) state.error = error ?? NO_SOCKET;
    else state.error = REFUSALS.includes(code) ? reason : null;
    hangUp(state);
  });
}

function send(state: State, header: Bytes, message: Bytes): boolean {
  if (!state.isOpen) return false;
  state.socket?.send(concatBytes(header, message));
  return true;
}

function receive(state: State, packet: Bytes): void {
  state.silentTicks = 0;
  state.error = null;
  state.failures = 0;
  const name = toHex(packet.subarray(1, PACKET_HEADER_BYTES));
  const link = state.links.get(name)?.();
  // A packet without a message says that the server has no route, or that the peer does not have this link.
  if (packet.length === PACKET_HEADER_BYTES) link?.lost(SERVER);
  else if (link !== undefined) link.receive(SERVER, packet.subarray(PACKET_HEADER_BYTES));
  else if (state.responses++ < RESPONSES_MAX) state.socket?.send(headerOf(name));
}

function tick(state: State): void {
  state.responses = 0;
  state.retryTicks = Math.max(0, state.retryTicks - 1);
  const isNeeded =
    state.lostLinks.length > 0 || [...state.links.values()].some((link) => (link().transport ?? SERVER) === SERVER);
  state.neededTicks = isNeeded ? state.neededTicks + 1 : 0;
  if (state.socket === null) return state.neededTicks >= NEEDED_TICKS ? prepare(state) : undefined;
  state.idleTicks = isNeeded ? 0 : state.idleTicks + 1;
  // The silence counts even if this session has sent nothing, because an answerer only waits until the offerer finds it.
  if (isNeeded || !state.isOpen || state.silentTicks >= PROBE_TICKS) state.silentTicks++;
  const { silentTicks } = state;
  const isDead = silentTicks >= (state.isOpen ? SILENT_TICKS : OPENING_TICKS);
  if (state.isOpen && silentTicks === PROBE_TICKS) state.socket.send(headerOf(nameOf(state.self, NO_CONNECTION)));
  if (!state.isOpen && silentTicks >= SILENT_TICKS) state.error = NO_SOCKET;
  if (isDead && state.isOpen) state.onSilent();
  if (isDead && !state.isOpen) state.lostLinks.length = 0;
  if (isDead || state.idleTicks >= IDLE_TICKS) hangUp(state);
}

/** Closes the socket, and ends the links that use it. */
function hangUp(state: State): void {
  state.socket?.close();
  const retryTicks = doubled(RETRY_TICKS, RETRY_TICKS_MAX, state.error === null ? 0 : state.failures++);
  Object.assign(state, { socket: null, isOpen: false, retryTicks });
  const lost = [...state.links].filter(([, link]) => link().transport === SERVER);
  state.lostLinks.push(...lost.map(([name]) => name));
  for (const [, link] of lost) link().lost(SERVER);
}
