/**
 * A table of tabs on virtual time: their meshes, simulated links, and a signaling server that delays, loses, repeats
 * and reorders messages, and can go down. Signatures are hashes of signer and message.
 */
import { assert } from "@/lib/base/assert";
import { type Bytes, concatBytes, fromHex, toHex } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import { createMesh, type Mesh } from "@/lib/network/links/mesh";
import type {
  MeshDialMessage,
  MeshEvent,
  MeshPresence,
  SessionKeys,
  TcpEvents,
  TcpTransport,
} from "@/lib/network/links/ports";
import { TICK_MS, type Traffic } from "@/lib/network/meshPort";
import type { SessionId } from "@/lib/network/signaling/fields";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { type SubmitterProof, submitterBytes } from "@/lib/protocol/chain/submitter";
import { createChannelHalf } from "@/lib/protocol/crypto/encryptedChannel";
import { taggedHash } from "@/lib/protocol/crypto/hash";
import { createMemoryNetwork, FAST, type MemoryNetwork, type NetworkShape } from "./memoryLinks";
import { createMemoryRelay, type MemoryRelay } from "./memoryRelay";
import { createVirtualTime, type VirtualTime } from "./virtualTime";

export interface Tab {
  readonly name: string;
  readonly session: SessionId;
  readonly seatKey: PublicKey | null;
  readonly mesh: Mesh;
  readonly events: MeshEvent[];
  /** Links that are up. */
  readonly links: Map<PeerId, SessionId>;
  /** The dial messages that it has sent. */
  readonly sent: MeshDialMessage[];
  /** The addresses in its address book. */
  readonly book: string[];
  /** What the page does when it goes away: the others notice at once. */
  hide(): void;
  /** The renderer is killed: links are not closed, they just go silent. */
  crash(): void;
  /** Its worker is too busy to say anything for so long; the browser answers as before. */
  toil(ms: number): void;
  /** What its worker says of every link's data channel from now on. */
  report(traffic: Traffic | null): void;
}

export interface MemoryTable {
  readonly time: VirtualTime;
  readonly network: MemoryNetwork;
  readonly relay: MemoryRelay;
  /** Behaviour of the signaling server; tests change it while it runs. */
  readonly server: Server;
  /** A tab with a fresh session; the same seat name is the same seat key. @param proves names an observer's key */
  open(name: string, seat: string | null, hasWebRtc?: boolean, hasWires?: boolean, proves?: string): Tab;
  /** Whether it came true in time. */
  whenReady(isDone: () => boolean, withinMs: number): Promise<boolean>;
}

export interface Server {
  isUp: boolean;
  readonly delayMs: readonly [low: number, high: number];
  /** From 0 to 1, of dial messages. */
  readonly loss: number;
  readonly repeats: number;
  /** Replaces the random delay of a dial message; Infinity loses the message. */
  readonly delayOf?: (dialMessage: MeshDialMessage) => number | undefined;
}

type ForwardedSignal =
  | { readonly presence: MeshPresence }
  | { readonly to: SessionId; readonly envelope: MeshDialMessage };

export function createMemoryTable(seed: number, server: Partial<Server> = {}, shape: NetworkShape = FAST): MemoryTable {
  const time = createVirtualTime(seed);
  const table: Table = {
    time,
    network: createMemoryNetwork(time, shape),
    relay: createMemoryRelay(time, () => table.server.isUp),
    server: { isUp: true, delayMs: [1, 60], loss: 0, repeats: 0, ...server },
    tabs: new Map(),
    presences: new Map(),
    tcp: new Map(),
  };
  return {
    time,
    network: table.network,
    relay: table.relay,
    server: table.server,
    open: (name, seat, hasWebRtc = true, hasWires = false, proves) =>
      open(table, name, seat, { hasWebRtc, hasWires, proves }),
    whenReady: (isDone, withinMs) => time.runUntilDone(isDone, time.nowMs() + withinMs),
  };
}

/** Each has exactly one link with each other one. */
export const isFullMesh = (tabs: readonly Tab[]): boolean =>
  tabs.every((tab) => {
    const others = tabs.filter((other) => other !== tab).map(({ session }) => session);
    return JSON.stringify([...tab.links.values()].sort()) === JSON.stringify(others.sort());
  });

export const SEAT_NAMES = ["ada", "ben", "cai", "dee", "eve", "fay", "gus"] as const;
/** The connection id of a dial request. */
export const NO_CONNECTION = "0".repeat(32);

export const openSeats = (table: MemoryTable, count: number): Tab[] =>
  SEAT_NAMES.slice(0, count).map((name) => table.open(name, name));

/** A table of so many seats, all linked. */
export async function seated(seed: number, count: number): Promise<{ table: MemoryTable; tabs: Tab[] }> {
  const table = createMemoryTable(seed);
  const tabs = openSeats(table, count);
  assert(await table.whenReady(() => isFullMesh(tabs), 5_000), "seats link within 5 s");
  return { table, tabs };
}

export const elapse = ({ time }: MemoryTable, ms: number): Promise<void> => time.runUntil(time.nowMs() + ms);

/** "up" for each link that came up, the reason's code for each that ended, in order. */
export const story = (tab: Tab): string[] =>
  tab.events.flatMap((event) => {
    if (event.type === "linkUp") return ["up"];
    return event.type === "linkDown" ? [event.reason.code] : [];
  });

/** The same name gives the same key. */
export const seatKeyOf = (seat: string): PublicKey =>
  toHex(taggedHash("test/seat", new TextEncoder().encode(seat))) as PublicKey;

interface Table {
  readonly time: VirtualTime;
  readonly network: MemoryNetwork;
  readonly relay: MemoryRelay;
  readonly server: Server;
  readonly tabs: Map<SessionId, Tab>;
  readonly presences: Map<SessionId, MeshPresence>;
  /** By name, which is also the address. */
  readonly tcp: Map<string, TcpEvents>;
}

interface Kind {
  readonly hasWebRtc: boolean;
  readonly hasWires: boolean;
  readonly proves: string | undefined;
}

function open(table: Table, name: string, seat: string | null, { hasWebRtc, hasWires, proves }: Kind): Tab {
  const { time, network } = table;
  const session = toHex(time.randomBytes(32)) as SessionId;
  const seatKey = seat === null ? null : seatKeyOf(seat);
  let isAlive = true;
  let busyUntilMs = 0;
  let reported: Traffic | null = null;
  const [sent, book]: [MeshDialMessage[], string[]] = [[], []];
  let onPageHide = (): void => undefined;
  const mesh: Mesh = createMesh({
    self: { session, seatKey },
    proof: proves === undefined ? undefined : proofOf(seatKeyOf(proves), session as string as PublicKey),
    links: hasWebRtc ? network.host(name) : null,
    openData: () => null,
    openRelay: () => table.relay.open(session),
    ...(hasWires && { openTcp: (events: TcpEvents) => openTcp(table, name, events, book) }),
    path: {
      send(to, kind, connectionId, body) {
        const dialMessage = { from: session, kind, connectionId, seq: sent.length, body };
        sent.push(dialMessage);
        if (table.server.isUp) carry(table, to, dialMessage);
        else mesh.post(to, encode({ to, envelope: dialMessage }));
      },
    },
    keys: symbolicKeys(session),
    channelHalf: async () => createChannelHalf(time.randomBytes(32)),
    world: time,
    onPageHide(run) {
      onPageHide = run;
      return () => undefined;
    },
  });
  const tab: Tab = {
    name,
    session,
    seatKey,
    mesh,
    events: [],
    links: new Map(),
    sent,
    book,
    hide() {
      onPageHide();
      leave();
    },
    crash() {
      network.crash(name);
      leave();
    },
    toil(ms) {
      busyUntilMs = time.nowMs() + ms;
    },
    report(traffic) {
      reported = traffic;
    },
  };
  function leave(): void {
    isAlive = false;
    table.tabs.delete(session);
  }
  mesh.on((event) => observe(tab, event));
  time.every(TICK_MS, () => {
    if (isAlive && time.nowMs() >= busyUntilMs) mesh.obey({ type: "pulse", traffic: onAllLinks(tab, reported) });
  });
  table.tabs.set(session, tab);
  join(table, tab, { session, seatKey, issuedAtMs: time.nowMs() });
  return tab;
}

/** The TCP connections of a process whose address book is only written. */
function openTcp({ time, tcp, network }: Table, name: string, events: TcpEvents, book: string[]): TcpTransport {
  const nothing = (): void => undefined;
  const dial = (address: string): string[] => (tcp.has(address) ? [address] : []);
  tcp.set(name, events);
  return {
    addresses: name,
    book: {
      given: [],
      remembered: () => new Map(),
      remember: (announced) => void book.push(...[...announced.values()].flat()),
      unreached: nothing,
    },
    dialable: dial,
    dial,
    call: (address) => address,
    send(transport, id, message) {
      const copy = message.slice();
      if (!network.isSevered(name, transport)) time.after(1, () => tcp.get(transport)?.message(id, name, copy));
      return true;
    },
    hangUp: nothing,
    close: nothing,
    end: nothing,
  };
}

const onAllLinks = ({ links }: Tab, traffic: Traffic | null) =>
  new Map(traffic === null ? [] : [...links.keys()].map((peer) => [peer, traffic]));

function observe(tab: Tab, event: MeshEvent): void {
  tab.events.push(event);
  if (event.type === "linkUp") tab.links.set(event.peer, event.session as SessionId);
  if (event.type === "linkDown") tab.links.delete(event.peer);
  if (event.type !== "forwardedSignal") return;
  const signal = JSON.parse(new TextDecoder().decode(event.bytes)) as ForwardedSignal;
  if ("presence" in signal) tab.mesh.onPresence(signal.presence);
  else if (signal.to === tab.session) tab.mesh.onDialMessage(signal.envelope);
}

const encode = (signal: ForwardedSignal): Bytes => new TextEncoder().encode(JSON.stringify(signal)) as Bytes;

/** The server sends the newcomer's presence to all others, and theirs to the newcomer. */
function join(table: Table, tab: Tab, presence: MeshPresence): void {
  const { time, server } = table;
  if (!server.isUp) return tab.mesh.post(null, encode({ presence }));
  table.presences.set(tab.session, presence);
  for (const other of table.tabs.values()) {
    if (other === tab) continue;
    time.after(time.between(...server.delayMs), () => other.mesh.onPresence(presence));
    const theirs = table.presences.get(other.session);
    if (theirs !== undefined) time.after(time.between(...server.delayMs), () => tab.mesh.onPresence(theirs));
  }
}

function carry({ time, server, tabs }: Table, to: SessionId, dialMessage: MeshDialMessage): void {
  const delayMs = server.delayOf?.(dialMessage);
  if (time.random() < server.loss || delayMs === Number.POSITIVE_INFINITY) return;
  const copies = time.random() < server.repeats ? 2 : 1;
  for (let copy = 0; copy < copies; copy++) {
    time.after(delayMs ?? time.between(...server.delayMs), () => {
      if (server.isUp) tabs.get(to)?.mesh.onDialMessage(dialMessage);
    });
  }
}

/** The signature of a message by a session is a hash of both. */
function signatureOf(message: Bytes, key: Bytes): Bytes {
  const half = taggedHash("test/signature", key, message);
  return concatBytes(half, half);
}

const proofOf = (key: PublicKey, session: PublicKey): SubmitterProof => ({
  type: "submitter",
  key,
  session,
  signature: signatureOf(submitterBytes(session), fromHex(key)),
});

function symbolicKeys(session: SessionId): SessionKeys {
  return {
    sign: async (message) => signatureOf(message, fromHex(session)),
    verify: async (signature, message, key) => toHex(signature) === toHex(signatureOf(message, key)),
  };
}
