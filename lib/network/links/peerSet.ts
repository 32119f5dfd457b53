/**
 * The state of the peer set and queries on it. connections.ts makes and ends connections, calls.ts handles dial messages,
 * peers.ts decides whom to dial.
 */
import type { Bytes } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import { fullBucket, type TokenBucket } from "@/lib/base/tokenBucket";
import type { Readers } from "@/lib/network/meshPort";
import type { SessionId } from "@/lib/network/signaling/fields";
import type { Presence } from "@/lib/network/signaling/presence";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { SubmitterProof } from "@/lib/protocol/chain/submitter";
import type { ChannelHalf } from "@/lib/protocol/crypto/encryptedChannel";
import type { OpenData } from "./dataPath";
import { createDials, type Dials } from "./dials";
import type { EncryptedLink } from "./encryptedLink";
import type { Handshake } from "./handshake";
import type { PeerLink } from "./peerLink";
import type {
  ConnectionId,
  Greeter,
  LinkFactory,
  MeshDialMessage,
  MeshEvent,
  OpenRelay,
  OpenTcp,
  SessionKeys,
  SignalPath,
  TcpTransport,
  World,
} from "./ports";
import { createRelayClient, type RelayClient } from "./relayClient";
import { createRoster, type Member, type Roster } from "./roster";
import type { PeerClass, Self } from "./topology";

export interface PeersDeps {
  /** Its `seatKey` is null while the session has released its seat. */
  readonly self: Self;
  /** Of an observer with a key file. */
  readonly proof?: SubmitterProof | undefined;
  /** Makes WebRTC links; null if the operator has turned WebRTC off. */
  readonly links: LinkFactory | null;
  readonly openData: OpenData;
  readonly path: SignalPath;
  readonly keys: SessionKeys;
  readonly world: World;
  readonly emit: (event: MeshEvent) => void;
  readonly openRelay: OpenRelay;
  /** Absent in a browser. */
  readonly openTcp?: OpenTcp;
  /** Needed for introductions, which use wires. */
  readonly greeter?: Greeter;
  /** A new key for one encrypted link. */
  readonly channelHalf: () => Promise<ChannelHalf>;
  /** A message of the `mesh` lane. */
  readonly onMeshMessage: (from: SessionId, bytes: Bytes) => void;
}

export interface PeerSet {
  readonly deps: PeersDeps;
  readonly roster: Roster;
  readonly dials: Dials;
  readonly connections: Map<ConnectionId, Connection>;
  /** The links of those connections that do without WebRTC. */
  readonly encrypted: Map<ConnectionId, EncryptedLink>;
  /** The newest live connection with each session that goes through neither a neighbour nor the server. */
  readonly direct: Map<SessionId, Connection>;
  /** The sessions that understand encrypted links, with their addresses for {@link Wires.dial}; empty if they have none. */
  readonly addresses: Map<SessionId, string>;
  /** Null in a browser. */
  readonly tcp: TcpTransport | null;
  readonly server: RelayClient;
  /** The last `relayUse` event, as text. */
  reportedRelayUse: string;
  /** The kind of the last attempt that found no path to a peer, until there is a direct link with that peer. */
  readonly pathless: WeakMap<Member, "webrtc" | "encrypted">;
  /** The peers to which this process has sent its own addresses, and the links on which it has done so. */
  readonly told: WeakSet<Member | Connection>;
  /** By way, oldest first. */
  readonly introductions: Map<string, Introduction>;
  /** Limits the rate of incoming introductions. */
  readonly greetings: TokenBucket;
  /** By address. */
  readonly contacts: Map<string, Contact>;
  /** The links whose peer's addresses are in the address book. */
  readonly remembered: WeakSet<Connection>;
  /** Number of own dials; the generation of the next one. */
  dialled: number;
  /** Sessions to which a dial request was sent, and when: their offer is then a wanted connection. */
  readonly asked: Map<SessionId, number>;
  /** Sessions to which a connection is wanted and lacking, and since when. */
  readonly missing: Map<SessionId, number>;
  /** Candidates that arrived before their offer. */
  readonly early: Map<ConnectionId, EarlyCandidates>;
  /** Dial messages that arrived before the presence of their sender. */
  readonly unknownPeers: Map<SessionId, UnknownPeer>;
  /** The keys that count as seats, once the table has started; null before. */
  seats: ReadonlySet<PublicKey> | null;
  /** The keys of newcomers that a validator has vouched for (P31). */
  vouched: ReadonlySet<PublicKey>;
  /** Null on a table without a list of readers. */
  readers: Readers | null;
  /** The dials of strangers that have not been refused yet, oldest first. */
  readonly pendingDials: Map<Member, { readonly sinceMs: number; readonly retry: () => void }>;
  /** The last pulse that the ways of encrypted links have counted. */
  countedAtMs: number;
  /** What the worker was last told (idle.ts). */
  isIdle: boolean;
  /** When a direct link was last tried in place of a relayed one. */
  retriedAtMs: number;
  /** When this machine last seemed to have changed its network. */
  movedAtMs: number;
  /** When the platform last reported such a change. */
  changeReportedAtMs: number;
  /** The live links that were not healthy at the last pulse. */
  suspects: readonly Connection[];
  reportedAtMs: number;
  isClosed: boolean;
}

export interface Connection {
  readonly id: ConnectionId;
  readonly member: Member;
  /** `wanted` by this side, or `served`: the other side asked for it. */
  readonly purpose: Purpose;
  /** Grows with each connection to the same neighbour; both sides order the connections alike. */
  readonly generation: number;
  readonly peerLink: PeerLink;
  readonly madeAtMs: number;
  liveSinceMs: number | null;
  /** The last pulse at which the table's readers allowed the connection. */
  neededAtMs: number;
  /** Of a relayed link: its age at which a direct link is tried again. */
  retryMs: number;
  /** Of a link through a neighbour: the last retry asked the server. */
  hasRetriedServer: boolean;
  /** Of a WebRTC attempt: an encrypted link has been offered beside it. */
  hasFallback: boolean;
  /** Of such a fallback: that WebRTC attempt. */
  readonly beside: Connection | undefined;
  /** The worker knows that it is near. */
  isToldNear: boolean;
}

export type Purpose = "wanted" | "served";

/** One TCP connection of introductions.ts. */
export interface Introduction {
  readonly transport: string;
  readonly isCaller: boolean;
  readonly sinceMs: number;
  /** Null until the peer has greeted. */
  handshake: Handshake | null;
  /** Null until the peer has proved its session key. */
  peer: Presence | null;
  /** The address leads to this process itself. */
  isSelf: boolean;
  /** Messages received after the handshake. */
  signals: number;
}

/** The calls to one address (contacts.ts). */
interface Contact {
  last: Introduction;
  /** Calls since the last link with the peer at this address. */
  calls: number;
  /** Calls since a peer at this address last proved its key. */
  failures: number;
}

interface UnknownPeer {
  readonly atMs: number;
  readonly dialMessages: MeshDialMessage[];
}

interface EarlyCandidates {
  readonly from: SessionId;
  readonly atMs: number;
  readonly bodies: string[];
}

export const createPeerSet = (deps: PeersDeps, tcp: TcpTransport | null): PeerSet => ({
  deps,
  tcp,
  server: createRelayClient(deps.self.session, deps.openRelay, () =>
    deps.emit({ type: "streamSuspect", isCertain: false }),
  ),
  reportedRelayUse: "",
  pathless: new WeakMap(),
  roster: createRoster(),
  dials: createDials(),
  connections: new Map(),
  encrypted: new Map(),
  direct: new Map(),
  addresses: new Map(),
  told: new WeakSet(),
  introductions: new Map(),
  greetings: fullBucket(),
  contacts: new Map(),
  remembered: new WeakSet(),
  dialled: 0,
  asked: new Map(),
  missing: new Map(),
  early: new Map(),
  unknownPeers: new Map(),
  seats: null,
  vouched: new Set(),
  readers: null,
  pendingDials: new Map(),
  isIdle: false,
  countedAtMs: Number.NEGATIVE_INFINITY,
  retriedAtMs: Number.NEGATIVE_INFINITY,
  movedAtMs: Number.NEGATIVE_INFINITY,
  changeReportedAtMs: Number.NEGATIVE_INFINITY,
  suspects: [],
  reportedAtMs: deps.world.nowMs(),
  isClosed: false,
});

/** The key under which dials.ts counts: a seat keeps its key when it reloads, an observer does not. */
export const keyOf = ({ seatKey, session }: Member): string => seatKey ?? session;

/** The link's id for the worker: a neighbour that reconnects is a new peer. */
export const peerOf = ({ id }: Connection): PeerId => id as PeerId;

export const connectionsTo = ({ connections }: PeerSet, session: SessionId): Connection[] =>
  [...connections.values()].filter(({ member }) => member.session === session);

/** Whether there is a healthy connection, or an attempt under way. */
export const isConnected = (set: PeerSet, session: SessionId): boolean =>
  connectionsTo(set, session).some((connection) => connection.peerLink.health === "well");

/** Whether there is a healthy live link. */
export const isLinked = (set: PeerSet, session: SessionId): boolean => connectionsTo(set, session).some(isSound);

export const isSound = ({ peerLink }: Connection): boolean => peerLink.isLive && peerLink.health === "well";

export const liveConnections = ({ connections }: PeerSet): Connection[] =>
  [...connections.values()].filter(({ peerLink }) => peerLink.isLive);

/** Whether this tab has a seat; in the lobby everybody with a key has. */
export const isSeat = ({ deps, seats }: PeerSet): boolean =>
  deps.self.seatKey !== null && (seats === null || seats.has(deps.self.seatKey));

/** How many seats the table has; in the lobby as many as are taken. */
export function seatCount({ seats, roster }: PeerSet): number {
  if (seats !== null) return seats.size;
  const present = [...roster.members.values()].filter(({ isPresent }) => isPresent);
  return new Set(present.map(({ seatKey }) => seatKey).filter((key) => key !== null)).size;
}

/** Whether this tab is a seat or has a live link to one. */
export const reachesSeat = (set: PeerSet): boolean =>
  isSeat(set) || liveConnections(set).some(({ member }) => member.seatKey !== null);

export function peerClassOf({ vouched, readers }: PeerSet, { seatKey, claimedKey, provenKey }: Member): PeerClass {
  if (seatKey !== null) return "seat";
  if (readers !== null) {
    // P42: only listed keys have the observers' places and dials.
    if (claimedKey !== null && readers.vouched.includes(claimedKey)) return "vouched";
    return readers.listed.some((key) => key === claimedKey || key === provenKey) ? "observer" : "newcomer";
  }
  if (claimedKey === null) return "observer";
  return vouched.has(claimedKey) ? "vouched" : "newcomer";
}

export const mayRead = (set: PeerSet, member: Member | undefined): boolean =>
  set.readers === null || (member !== undefined && peerClassOf(set, member) !== "newcomer");

/** True for a peer that may not read, unless it is a former validator that has yet to learn of its removal. */
export const isStranger = (set: PeerSet, member: Member): boolean =>
  !mayRead(set, member) && !set.readers?.former.some((key) => key === member.claimedKey);

/** The peers of this standing that are served. A newcomer that gets a seat frees its place. */
export function servedCount(set: PeerSet, peerClass: PeerClass): number {
  const served = [...set.connections.values()].filter(
    ({ purpose, member }) => purpose === "served" && peerClassOf(set, member) === peerClass,
  );
  return new Set(served.map(({ member }) => member.session)).size;
}

/** 0 ≤ x < 1. */
export const chance = (world: World): number => new DataView(world.randomBytes(4).buffer).getUint32(0) / 2 ** 32;
