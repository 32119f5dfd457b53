/** Tabs whose signaling is really signed, with a server between them that can be away or silent. Virtual time. */

import { assert } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { createDispatch } from "@/lib/network/links/dispatch";
import { createMesh, type Mesh } from "@/lib/network/links/mesh";
import { TICK_MS } from "@/lib/network/meshPort";
import { createSignalChecks } from "@/lib/network/signaling/checks";
import type { DialMessage } from "@/lib/network/signaling/dialMessage";
import type { SessionId } from "@/lib/network/signaling/fields";
import type { IceServers } from "@/lib/network/signaling/ice";
import { type Presence, SIGNAL_VERSION, signPresence } from "@/lib/network/signaling/presence";
import type { SignalingEvent } from "@/lib/network/signaling/signalingEvents";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { createChannelHalf } from "@/lib/protocol/crypto/encryptedChannel";
import { generateSigningKey, type SigningKey } from "@/lib/protocol/crypto/signer";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { createMemoryNetwork, type MemoryNetwork } from "./memoryLinks";
import { createVirtualTime, type VirtualTime } from "./virtualTime";

export const ROOM = "TABE0001";

export interface Tab {
  readonly name: string;
  readonly key: SigningKey;
  readonly session: SessionId;
  readonly presence: Presence;
  readonly mesh: Mesh;
  readonly links: Map<string, SessionId>;
  readonly sent: DialMessage[];
  /** The ICE servers known when each connection was made. */
  readonly dialledWith: IceServers[];
  emit(event: SignalingEvent): void;
}

export interface World {
  readonly time: VirtualTime;
  readonly network: MemoryNetwork;
  readonly tabs: Tab[];
  /** Carries dial messages. */
  isHonest: boolean;
  isUp: boolean;
}

export function createWorld(seed: number): World {
  const time = createVirtualTime(seed);
  return { time, network: createMemoryNetwork(time), tabs: [], isHonest: true, isUp: true };
}

export const checks = createSignalChecks();
const verifier = createVerifier();
const unheard = () => () => undefined;

/** A tab that has said who it is to nobody yet. */
export async function open(world: World, name: string): Promise<Tab> {
  const [key, seat] = [await generateSigningKey(), await generateSigningKey()];
  const session = toHex(key.publicKey) as SessionId;
  const seatKey = toHex(seat.publicKey) as PublicKey;
  const unsigned = {
    version: SIGNAL_VERSION,
    room: ROOM,
    session,
    seatKey,
    vrfKey: seatKey,
    name,
    role: "seat",
  } as const;
  const presence = await signPresence(
    { ...unsigned, practice: false, networkId: null, seq: 1, issuedAtMs: 1 },
    key,
    seat,
  );
  const handlers = new Set<(event: SignalingEvent) => void>();
  const sent: DialMessage[] = [];
  const dialledWith: IceServers[] = [];
  let iceServers: IceServers = [];
  const dispatch = createDispatch({
    session,
    room: ROOM,
    sessionKey: key,
    checks,
    onIceServers(named) {
      iceServers = named;
    },
    dateMs: world.time.nowMs,
    client: {
      send(dialMessage) {
        sent.push(dialMessage);
        const to = world.tabs.find((tab) => tab.session === dialMessage.to);
        if (world.isUp && world.isHonest)
          world.time.after(20, () => to?.emit({ type: "envelope", envelope: dialMessage, path: "server" }));
      },
      on(handler) {
        handlers.add(handler);
        return () => handlers.delete(handler);
      },
    },
  });
  const dial = world.network.host(name);
  const mesh = createMesh({
    self: { session, seatKey },
    links(initiator, events) {
      dialledWith.push(iceServers);
      return dial(initiator, events);
    },
    openData: () => null,
    openRelay: () => null,
    path: dispatch.path,
    keys: { sign: key.sign, verify: verifier.verify },
    channelHalf: async () => createChannelHalf(world.time.randomBytes(32)),
    world: world.time,
    onPageHide: unheard,
  });
  dispatch.attach(mesh);
  dispatch.announce(presence);
  const links = new Map<string, SessionId>();
  mesh.on((event) => {
    if (event.type === "linkUp") links.set(event.peer, event.session as SessionId);
    if (event.type === "linkDown") links.delete(event.peer);
  });
  world.time.every(TICK_MS, () => mesh.obey({ type: "pulse" }));
  const emit = (event: SignalingEvent): void => [...handlers].forEach((handler) => void handler(event));
  const tab: Tab = { name, key, session, presence, mesh, links, sent, dialledWith, emit };
  world.tabs.push(tab);
  return tab;
}

const introduce = (tab: Tab, ...others: readonly Tab[]): void => {
  for (const { presence } of others) tab.emit({ type: "presence", presence, path: "server" });
};

/** Tabs that the server has introduced to each other, linked. */
export async function seated(world: World, names: readonly string[]): Promise<Tab[]> {
  for (const name of names) await open(world, name);
  for (const tab of world.tabs) introduce(tab, ...world.tabs);
  assert(await within(world, 5_000, () => isFullMesh(world.tabs)), "tabs that were introduced are linked");
  return world.tabs;
}

export const within = ({ time }: World, ms: number, isDone: () => boolean): Promise<boolean> =>
  time.runUntilDone(isDone, time.nowMs() + ms);

export const isFullMesh = (tabs: readonly Tab[]): boolean =>
  tabs.every((tab) => new Set(tab.links.values()).size === tabs.length - 1);

/** Everybody has a link with everybody, and the one there was between the first two is gone. */
export function isRelinked([ada, ben, ...others]: readonly Tab[]): () => boolean {
  if (ada === undefined || ben === undefined) throw new Error("there are two");
  const old = [...ada.links].find(([, session]) => session === ben.session)?.[0] ?? "";
  return () => isFullMesh([ada, ben, ...others]) && !ada.links.has(old) && !ben.links.has(old);
}

export function takeDown(world: World): void {
  world.isUp = false;
  for (const tab of world.tabs) tab.emit({ type: "offline" });
}
