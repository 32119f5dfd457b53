/**
 * TCP connections between headless peers. They cost a fraction of what WebRTC costs in Node; a peer that they do not reach
 * is dialled by WebRTC. A connection serves one encrypted link (lib/network/links/encryptedLink.ts) or an introduction
 * (lib/network/links/introductions.ts). Both authenticate the other end, so this file only bounds what strangers can use.
 */
import { type AddressInfo, connect, type Socket } from "node:net";
import { present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { codeOf } from "@/lib/base/files/processes";
import { ok, type Result } from "@/lib/base/result";
import { readU32, writeU32 } from "@/lib/network/links/frames";
import {
  type AddressBook,
  type ConnectionId,
  NO_CONNECTION,
  type OpenTcp,
  type TcpEvents,
  type TcpTransport,
} from "@/lib/network/links/ports";
import {
  type Address,
  announcementOf,
  dialableIn,
  formatAddress,
  isDialable,
  type PeerAddresses,
  parseAddress,
} from "./addresses";
import { type Listener, openListener } from "./listener";
import { openPeersFile, type PeersFile, type Warn } from "./peersFile";

export interface TcpOptions {
  /** The server's origin. */
  readonly origin: string;
  /** The data folder, which this process has locked. */
  readonly folder: string;
  readonly addresses?: PeerAddresses | undefined;
  readonly warn?: Warn | undefined;
}

export interface TcpPort {
  readonly open: OpenTcp;
  /** The bound address, as HOST:PORT. */
  readonly address: string;
  close(): void;
}

/** Of a message: its length, then the id of its link. */
const HEADER_BYTES = 20;
/** A frame of a link with its authentication tag, and room to spare. */
const MESSAGE_BYTES_MAX = 17 * 1024;
const WAITING_BYTES_MAX = 8 * 1024 * 1024;
/** Incoming connections that this process has not answered. One more closes the oldest, so they cannot lock peers out. */
export const UNUSED_MAX = 128;
/** Such a connection is closed after this time. */
const UNUSED_MS = 10_000;
/** The unused connections, 96 links, 64 introductions, and some that are closing. */
const CONNECTIONS_MAX = 320;

/** Listens for peers. The result is null if the operator named no address and the system allows no listening. */
export async function listenForTcp(options: TcpOptions): Promise<Result<TcpPort | null, string>> {
  const { origin, folder, addresses = {}, warn = () => undefined } = options;
  const file = openPeersFile(folder, warn);
  const opened = await openListener(origin, addresses, file.port());
  if (!opened.ok) return opened;
  const listener = opened.value;
  if (listener === null) return ok(null);
  const { server, port, isLocal } = listener;
  server.maxConnections = CONNECTIONS_MAX;
  file.rememberPort(port);
  const book = createBook(addresses.peers ?? [], file, isLocal, warn);
  // Until a session is open, nothing would read or close a connection.
  let accept = (socket: Socket): void => void socket.destroy();
  server.on("connection", (socket) => accept(socket));
  return ok({
    address: formatAddress({ host: (server.address() as AddressInfo).address, port }),
    open(events) {
      const tcp = createTcpTransport(listener, book, events);
      accept = tcp.accept;
      return tcp;
    },
    close: () => void server.close(),
  });
}

interface Book extends AddressBook {
  /** Why the last call to each given address failed, if the system reported an error. */
  readonly errors: Map<string, string>;
}

const CALL_ERRORS: Readonly<Record<string, string>> = {
  ECONNREFUSED: "nothing listens there",
  ENOTFOUND: "the host name does not resolve",
  EAI_AGAIN: "the host name does not resolve",
  EHOSTUNREACH: "there is no route to the host",
  ENETUNREACH: "there is no route to the host",
};
const NO_RESPONSE = "no peer of this table responds there (check the firewall, the link and the peer's release)";

function createBook(peers: readonly Address[], file: PeersFile, isLocal: boolean, warn: Warn): Book {
  const errors = new Map<string, string>();
  // The file may be from a run with other options.
  const dialable = (addresses: readonly string[]) =>
    addresses.filter((each) => isDialable(parseAddress(each), isLocal));
  const read = () => new Map(Array.from(file.validators(), ([key, addresses]) => [key, dialable(addresses)]));
  let remembered = read();
  return {
    errors,
    given: peers.map(formatAddress),
    remembered: () => remembered,
    remember(announced) {
      file.rememberValidators(announced);
      remembered = read();
    },
    unreached: (address) =>
      warn("peer-unreached", `--peer ${address}: ${errors.get(address) ?? NO_RESPONSE}; this process keeps trying`),
  };
}

interface TcpSocket {
  readonly socket: Socket;
  /** Null until the first message of an incoming connection. NO_CONNECTION for an introduction, which may carry any link. */
  id: ConnectionId | null;
}

interface State {
  readonly events: TcpEvents;
  readonly sockets: Map<string, TcpSocket>;
  /** The ways of incoming connections on which nothing was sent, oldest first. */
  readonly unused: Set<string>;
}

function createTcpTransport(
  listener: Listener,
  book: Book,
  events: TcpEvents,
): TcpTransport & { accept(socket: Socket): void } {
  const state: State = { events, sockets: new Map(), unused: new Set() };
  const { sockets, unused } = state;
  let count = 0;
  let hasEnded = false;
  return {
    addresses: announcementOf(listener.announced),
    book,
    dialable: (theirs) => dialableIn(theirs, listener.isLocal).map(formatAddress),
    dial: (theirs, id) =>
      dialableIn(theirs, listener.isLocal).map((address) => {
        const transport = `${id} ${formatAddress(address)}`;
        if (!sockets.has(transport)) add(state, transport, { socket: connect({ ...address, noDelay: true }), id });
        return transport;
      }),
    call(address) {
      const transport = `call ${count++}`;
      const socket = connect({ ...present(parseAddress(address), "an address of the book"), noDelay: true });
      book.errors.delete(address);
      socket.on("error", (error) => {
        const cause = CALL_ERRORS[codeOf(error) ?? ""];
        if (cause !== undefined && book.given.includes(address)) book.errors.set(address, cause);
      });
      add(state, transport, { socket, id: NO_CONNECTION });
      return transport;
    },
    accept(socket) {
      if (hasEnded) return void socket.destroy();
      const transport = `incoming ${count++}`;
      add(state, transport, { socket, id: null });
      unused.add(transport);
      for (const oldest of [...unused].slice(0, -UNUSED_MAX)) hangUp(state, oldest);
      const timer = setTimeout(() => unused.has(transport) && hangUp(state, transport), UNUSED_MS).unref();
      socket.once("close", () => clearTimeout(timer));
    },
    send: (transport, id, message) => send(state, transport, id, message),
    hangUp: (transport) => hangUp(state, transport),
    close(id) {
      for (const [transport, connection] of sockets) if (connection.id === id) release(state, transport);
    },
    end() {
      hasEnded = true;
      for (const transport of sockets.keys()) release(state, transport);
    },
  };
}

function add(state: State, transport: string, connection: TcpSocket): void {
  const { sockets, events } = state;
  sockets.set(transport, connection);
  const gone = (): void => (sockets.get(transport) === connection ? hangUp(state, transport) : undefined);
  connection.socket.on("error", gone).on("close", gone);
  readMessages(connection.socket, (id, message) => {
    connection.id ??= id;
    if (sockets.get(transport) === connection && (id === connection.id || connection.id === NO_CONNECTION))
      events.message(id, transport, message);
  });
}

function send({ sockets, unused }: State, transport: string, id: ConnectionId, message: Bytes): boolean {
  const socket = sockets.get(transport)?.socket;
  if (socket === undefined || socket.writableLength > WAITING_BYTES_MAX || message.length > MESSAGE_BYTES_MAX)
    return false;
  unused.delete(transport);
  const bytes = Buffer.allocUnsafe(HEADER_BYTES + message.length);
  writeU32(bytes, 0, message.length);
  bytes.write(id, 4, "hex");
  bytes.set(message, HEADER_BYTES);
  // The messages of one batch share a system call, and wake the peer once.
  if (socket.writableCorked === 0) {
    socket.cork();
    void Promise.resolve().then(() => socket.uncork());
  }
  socket.write(bytes);
  return true;
}

/** Closes a connection at once, and reports it as lost. */
function hangUp({ sockets, unused, events }: State, transport: string): void {
  const socket = sockets.get(transport)?.socket;
  // Destroying a corked socket would discard the messages of this task.
  socket?.uncork();
  socket?.destroy();
  unused.delete(transport);
  if (sockets.delete(transport)) events.lost(transport);
}

/** Closes a connection after its last bytes are sent. A peer that keeps its side open cannot hold the connection. */
function release({ sockets, unused }: State, transport: string): void {
  const socket = sockets.get(transport)?.socket;
  sockets.delete(transport);
  unused.delete(transport);
  socket?.end();
  setTimeout(() => socket?.destroy(), UNUSED_MS).unref();
}

function readMessages(socket: Socket, hear: (id: ConnectionId, message: Bytes) => void): void {
  let rest: Buffer<ArrayBuffer> | null = null;
  function read(bytes: Buffer<ArrayBuffer>, from: number): void {
    let at = from;
    while (at + HEADER_BYTES <= bytes.length) {
      const start = at + HEADER_BYTES;
      const length = readU32(bytes, at);
      if (length > MESSAGE_BYTES_MAX) return void socket.destroy();
      if (start + length > bytes.length) break;
      hear(bytes.toString("hex", at + 4, start), new Uint8Array(bytes.buffer, bytes.byteOffset + start, length));
      at = start + length;
    }
    rest = at < bytes.length ? bytes.subarray(at) : null;
  }
  socket.on("data", (bytes: Buffer<ArrayBuffer>) => {
    if (rest === null) return read(bytes, 0);
    // Copies only the message that spans two reads, if its length is known.
    const missing = rest.length < HEADER_BYTES ? bytes.length : HEADER_BYTES + readU32(rest, 0) - rest.length;
    read(Buffer.concat([rest, bytes.subarray(0, missing)]), 0);
    if (missing < bytes.length) read(bytes, missing);
  });
}
