/**
 * The interfaces through which the mesh reaches its platform (a browser, Node or a simulated network): links,
 * signaling, keys, clock, entropy; and the events it emits. The protocol between mesh and worker is lib/network/meshPort.ts.
 */
import type { Bytes } from "@/lib/base/bytes";
import type { DataChannel, LinkDownReason, MeshToNode } from "@/lib/network/meshPort";
import type { DialMessage, DialMessageKind } from "@/lib/network/signaling/dialMessage";
import type { SessionId } from "@/lib/network/signaling/fields";
import type { Presence } from "@/lib/network/signaling/presence";
import type { NetworkId, PublicKey } from "@/lib/protocol/chain/ids";
import type { CheckedSignal, LinkSignalKind } from "./sdp";

/** 128 random bits in hexadecimal, fresh for every dial. */
export type ConnectionId = string;

/** The connection id of what belongs to no link: a dial request, or a message of an introduction. */
export const NO_CONNECTION: ConnectionId = "0".repeat(32);

/** The fields of a verified presence that the mesh needs. */
export type MeshPresence = Pick<Presence, "session" | "seatKey" | "issuedAtMs">;

/** The fields that the mesh needs of a verified dial message addressed to this session. */
export type MeshDialMessage = Pick<DialMessage, "from" | "kind" | "connectionId" | "seq" | "body">;

/** Signs and sends one signaling message. It may be lost: dials time out and are repeated. */
export interface SignalPath {
  send(to: SessionId, kind: DialMessageKind, connectionId: ConnectionId, body: string): void;
}

/** Events of the mesh, for the worker and for the page. */
export type MeshEvent =
  | Exclude<MeshToNode, { type: "sendCredit" | "channel" }>
  /** A dial found no way, and will be repeated. */
  | {
      readonly type: "unreached";
      readonly session: SessionId;
      readonly seatKey: PublicKey | null;
      readonly reason: LinkDownReason;
    }
  /** The links through the server have changed, or the reason why its relay cannot be used. */
  | ({ readonly type: "serverWay" } & RelayUse)
  /** The event stream may be dead: another connection has fallen silent, or (`isCertain`) the network has changed. */
  | { readonly type: "streamSuspect"; readonly isCertain: boolean }
  /** P42: the holder of `key` has refused a dial because this node is no reader, and no validator has a link with it. */
  | { readonly type: "turnedAway"; readonly key: PublicKey }
  /** A peer has sent this verified presence over TCP, and has proved its session key (introductions.ts). */
  | { readonly type: "introduced"; readonly presence: Presence }
  /** A signal relayed by a neighbour: unparsed and unverified. */
  | { readonly type: "forwardedSignal"; readonly bytes: Bytes };

export interface RelayUse {
  /** The peers whose links go through the server. */
  readonly sessions: readonly SessionId[];
  /** Why the relay cannot be used, in whole sentences; null if it works or has not been needed. */
  readonly error: string | null;
}

/** Makes one end of a link. No event is emitted before the call returns. */
export type LinkFactory = (initiator: boolean, events: LinkEvents) => Link;

/** An ordered, reliable channel of frames to one other tab. */
export interface Link {
  /** Takes a signal that the other end emitted as {@link LinkEvents.signal}. */
  signal(signal: CheckedSignal): void;
  /** At most FRAME_BYTES_MAX bytes, only after `open`. The caller may reuse the frame's buffer afterwards. */
  send(frame: Bytes): void;
  /** Bytes passed to `send` and not yet handed to the network. */
  readonly bufferedBytes: number;
  /** Whether the other machine answers at present, below the level of messages: its tab may be busy, or its worker dead. */
  readonly isReached: boolean;
  /** The shortest way there and back that was measured below the level of messages; null if none was. */
  readonly roundTripMs: number | null;
  /** A second channel, for the validator's messages alone (dataPath.ts); null if the platform has only one. */
  readonly data: DataChannel | null;
  /** Closes both channels before it returns. No event is emitted afterwards. */
  close(): void;
}

export interface LinkEvents {
  /** To be delivered to the other end's {@link Link.signal}. */
  signal(kind: LinkSignalKind, body: string): void;
  open(): void;
  /** Can precede `open`, because the other end may open first. */
  data(frame: Bytes): void;
  /** `bufferedBytes` fell to BUFFER_LOW_BYTES. */
  drained(): void;
  /** {@link Link.isReached} may have changed. */
  reachChanged?(): void;
  /** At most once, and the last event. */
  closed(detail: string): void;
}

/**
 * Connections besides WebRTC, where the platform has them: each carries the messages of one encrypted link, in order. A way is
 * named by this side.
 */
export interface TcpTransport {
  /** Where others reach this process, as `dial` of theirs reads it. */
  readonly addresses: string;
  readonly book: AddressBook;
  /** The addresses in a peer's announcement that this process would dial, each as `HOST:PORT`. */
  dialable(addresses: string): readonly string[];
  /** Begins to connect to an address of the book, and returns the way. The connection may carry messages of any link. */
  call(address: string): string;
  /** Closes one connection, and reports it as lost. */
  hangUp(transport: string): void;
  /** Begins to connect to each of the addresses. What is sent meanwhile waits. */
  dial(addresses: string, id: ConnectionId): readonly string[];
  /** Copies the message. */
  send(transport: string, id: ConnectionId, message: Bytes): boolean;
  /** Ends all connections of the link. */
  close(id: ConnectionId): void;
  /** Ends everything. */
  end(): void;
}

/** The addresses at which a process looks for its peers, each as `HOST:PORT`. */
export interface AddressBook {
  /** Given by the operator. */
  readonly given: readonly string[];
  /** Announced by validators, in this run or an earlier one. */
  remembered(): ReadonlyMap<PublicKey, readonly string[]>;
  remember(announced: ReadonlyMap<PublicKey, readonly string[]>): void;
  /** Tells the operator that calls to a given address keep failing. */
  unreached(address: string): void;
}

/** The first message of each side of an introduction. */
export interface Greeting {
  readonly networkId: NetworkId;
  readonly presence: Presence;
}

export interface Greeter {
  /** Null until this session has a presence and knows its network. */
  greeting(): Greeting | null;
  isSigned(presence: Presence): Promise<boolean>;
}

export interface TcpEvents {
  message(id: ConnectionId, transport: string, message: Bytes): void;
  lost(transport: string): void;
}

export type OpenTcp = (events: TcpEvents) => TcpTransport;

/** Opens a WebSocket to the server's relay; null while the session is not in the room, "none" if the server has no relay. */
export type OpenRelay = () => RelaySocket | "none" | null;

/** What a browser's WebSocket and that of the `ws` package have in common. */
export interface RelaySocket {
  binaryType: string;
  send(packet: Bytes): void;
  close(): void;
  addEventListener(type: "open" | "error", listener: (event: object) => void): void;
  addEventListener(type: "message", listener: (event: { readonly data: unknown }) => void): void;
  addEventListener(type: "close", listener: (event: { readonly code: number; readonly reason: string }) => void): void;
}

/** Signs with this tab's session key, and verifies signatures of others. */
export interface SessionKeys {
  sign(message: Bytes): Promise<Bytes>;
  verify(signature: Bytes, message: Bytes, publicKey: Bytes): Promise<boolean>;
}

export interface World {
  /** Monotonic milliseconds. */
  nowMs(): number;
  randomBytes(length: number): Bytes;
}
