/** Introductions over real TCP on loopback: the links of a session, with a server that never answers. */
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { assert } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { createDispatch } from "@/lib/network/links/dispatch";
import { encodeFrame } from "@/lib/network/links/frames";
import { INCOMING_MAX, INTRODUCTION_MS } from "@/lib/network/links/introductions";
import { createMesh } from "@/lib/network/links/mesh";
import type { Greeting } from "@/lib/network/links/ports";
import { encodeSignal } from "@/lib/network/links/signalJson";
import { TICK_MS } from "@/lib/network/meshPort";
import { createSignalChecks } from "@/lib/network/signaling/checks";
import type { SessionId } from "@/lib/network/signaling/fields";
import { SIGNAL_VERSION, signPresence } from "@/lib/network/signaling/presence";
import type { NetworkId, PublicKey } from "@/lib/protocol/chain/ids";
import { createChannelHalf } from "@/lib/protocol/crypto/encryptedChannel";
import { generateSigningKey, type SigningKey } from "@/lib/protocol/crypto/signer";
import { createVerifier } from "@/lib/protocol/crypto/verifier";
import { openPeersFile } from "./peersFile";
import { listenForTcp, UNUSED_MAX } from "./tcp";

const ROOM = "7QK4MZ2X";
const NETWORK = "11".repeat(32) as NetworkId;
const PATIENCE = { timeout: 20_000, interval: 10 };

const home = suiteFolder();
const checks = createSignalChecks(crypto.subtle);
const randomBytes = (length: number) => crypto.getRandomValues(new Uint8Array(length));
const newKey = () => generateSigningKey(crypto.subtle);
const hexOf = ({ publicKey }: SigningKey) => toHex(publicKey) as PublicKey;
const [ADA, BEN, CLEO] = await Promise.all([newKey(), newKey(), newKey()]);

const ends: (() => void)[] = [];
afterEach(() => {
  for (const end of ends.splice(0)) end();
});

async function identify(seat: SigningKey | null, networkId = NETWORK) {
  const key = await newKey();
  const session = toHex(key.publicKey) as SessionId;
  const seatKey = seat === null ? null : hexOf(seat);
  const about = { version: SIGNAL_VERSION, room: ROOM, session, seatKey, vrfKey: seatKey, name: "peer", networkId };
  const role = seat === null ? "observer" : "seat";
  const presence = await signPresence({ ...about, role, practice: false, seq: 0, issuedAtMs: Date.now() }, key, seat);
  return { key, session, seatKey, greeting: { networkId, presence } };
}

interface StoreRequest {
  readonly peers?: readonly number[];
  readonly folder?: string;
  readonly networkId?: NetworkId;
  /** A port to announce instead of the true one. */
  readonly advertise?: number;
  readonly isTcpOnly?: boolean;
  /** Replaces the honest greeting. */
  readonly lie?: (honest: Greeting) => Greeting;
}

/** A peer whose clock stands still until the test advances it, so that no link can owe anything to a timeout. */
async function start(seat: SigningKey | null, storeRequest: StoreRequest = {}) {
  const { folder = mkdtempSync(join(home, "data-")), lie = (honest) => honest } = storeRequest;
  const { key, session, seatKey, greeting } = await identify(seat, storeRequest.networkId);
  const at = (port: number) => ({ host: "127.0.0.1", port });
  const addresses = {
    peers: storeRequest.peers?.map(at),
    advertise: storeRequest.advertise ? [at(storeRequest.advertise)] : [],
  };
  const warnings: string[] = [];
  const warn = (_: string, detail: string) => void warnings.push(detail);
  const port = await listenForTcp({ origin: "http://localhost", folder, addresses, warn });
  assert(port.ok && port.value !== null, "a port is free");
  const { open, close } = port.value;
  const client = { send: () => undefined, on: () => () => undefined };
  const dispatch = createDispatch({
    session,
    room: ROOM,
    sessionKey: key,
    checks,
    client,
    onIceServers() {},
    dateMs: Date.now,
  });
  let nowMs = 0;
  const called: string[] = [];
  const mesh = createMesh({
    self: { session, seatKey },
    // WebRTC that never connects.
    links: storeRequest.isTcpOnly
      ? null
      : () => ({
          signal() {},
          send() {},
          close() {},
          bufferedBytes: 0,
          isReached: false,
          roundTripMs: null,
          data: null,
        }),
    openData: () => null,
    openRelay: () => null,
    openTcp(events) {
      const tcp = open(events);
      return {
        ...tcp,
        call(address) {
          called.push(address);
          return tcp.call(address);
        },
      };
    },
    greeter: { greeting: () => lie(greeting), isSigned: async (presence) => (await checks.presence(presence)).ok },
    path: dispatch.path,
    keys: { sign: key.sign, verify: createVerifier(crypto.subtle).verify },
    channelHalf: async () => createChannelHalf(randomBytes(32)),
    world: { nowMs: () => nowMs, randomBytes },
    onPageHide: () => () => undefined,
  });
  const introduced: SessionId[] = [];
  mesh.on((event) => event.type === "introduced" && introduced.push(event.presence.session));
  dispatch.attach(mesh);
  dispatch.announce(greeting.presence);
  mesh.setSeats([ADA, BEN, CLEO].map(hexOf));
  function stop(): void {
    mesh.close();
    close();
  }
  ends.push(stop);
  function onTick(afterMs = 0): void {
    nowMs += afterMs;
    mesh.obey({ type: "pulse" });
  }
  const file = () => openPeersFile(folder, warn);
  return { session, mesh, folder, port: file().port() ?? 0, file, introduced, called, warnings, onTick, stop };
}

type Peer = Awaited<ReturnType<typeof start>>;

const expectMesh = (...peers: readonly Peer[]) =>
  vi.waitFor(() => {
    for (const { mesh } of peers) expect(mesh.neighbours()).toHaveLength(peers.length - 1);
  }, PATIENCE);

const expectRemembered = (peer: Peer, count: number) =>
  vi.waitFor(() => {
    peer.onTick();
    expect(peer.file().validators().size).toBe(count);
  }, PATIENCE);

/** A connection that sends these messages of an introduction and nothing else. */
function holdDial(port: number, ...messages: readonly Uint8Array[]) {
  const socket = connect({ host: "127.0.0.1", port })
    .on("error", () => undefined)
    .resume();
  ends.push(() => socket.destroy());
  for (const message of messages) {
    const header = Buffer.alloc(20);
    header.writeUInt32BE(message.length);
    socket.write(Buffer.concat([header, message]));
  }
  return { socket, closed: new Promise((closed) => socket.once("close", closed)) };
}

test("a node that knows one peer's address connects to all peers, and saves the addresses of validators only", async () => {
  const ada = await start(ADA);
  const ben = await start(BEN, { peers: [ada.port] });
  await expectMesh(ada, ben);
  const cleo = await start(CLEO, { peers: [ben.port] });
  await expectMesh(ada, ben, cleo);
  const observer = await start(null, { peers: [cleo.port] });
  await expectMesh(ada, ben, cleo, observer);
  await expectRemembered(observer, 3);
  for (const seat of [ada, ben, cleo]) await expectRemembered(seat, 2);
  expect(ada.file().validators().get(hexOf(CLEO))).toEqual([`127.0.0.1:${cleo.port}`]);
});

test("without WebRTC, two validators that cannot reach each other link through a third", async () => {
  const cleo = await start(CLEO, { isTcpOnly: true });
  const elsewhere = await start(null, { networkId: "22".repeat(32) as NetworkId });
  const wish = { peers: [cleo.port], advertise: elsewhere.port, isTcpOnly: true };
  const peers = [await start(ADA, wish), await start(BEN, wish), cleo];
  await vi.waitFor(() => {
    for (const { onTick } of peers) onTick(TICK_MS);
    expect(peers.map(({ mesh }) => mesh.neighbours().length)).toEqual([2, 2, 2]);
  }, PATIENCE);
});

test("a validator that restarts keeps its port, and links at once although its peer has backed off", async () => {
  const ada = await start(ADA);
  const ben = await start(BEN, { peers: [ada.port] });
  await Promise.all([expectRemembered(ada, 1), expectRemembered(ben, 1)]);
  ben.stop();
  await vi.waitFor(() => expect(ada.mesh.neighbours()).toEqual([]), PATIENCE);
  for (let second = 0; second < 300; second++) ada.onTick(1_000);
  const again = await start(BEN, { folder: ben.folder });
  expect(again.port).toBe(ben.port);
  await expectMesh(ada, again);
});

test("a node stops dialling a validator that has left the validator set, and does not link to another network's node at that address", async () => {
  const elsewhere = await start(null, { networkId: "22".repeat(32) as NetworkId });
  const ada = await start(ADA);
  const ben = await start(BEN, { peers: [ada.port], advertise: elsewhere.port });
  await expectRemembered(ada, 1);
  ada.stop();
  ben.stop();
  const again = await start(ADA, { folder: ada.folder });
  expect(again.called).toEqual([`127.0.0.1:${elsewhere.port}`]);
  again.mesh.setSeats([ADA, CLEO].map(hexOf));
  for (let i = 0; i < 5; i++) again.onTick(INTRODUCTION_MS);
  expect([again.called.length, again.introduced, elsewhere.introduced]).toEqual([1, [], []]);
});

test("a node that dials a peer of another network gets no response, and logs one warning", async () => {
  const ada = await start(ADA);
  const { greeting } = await identify(BEN, "22".repeat(32) as NetworkId);
  for (const message of [greeting, { ...greeting, networkId: NETWORK }, { networkId: NETWORK }]) {
    const { socket, closed } = holdDial(ada.port, encodeSignal(message));
    await closed;
    expect(socket.bytesRead).toBe(0);
  }
  const stranger = await start(BEN, { peers: [ada.port], networkId: greeting.networkId });
  for (let i = 0; i < 30; i++) stranger.onTick(INTRODUCTION_MS);
  expect(stranger.warnings).toEqual([expect.stringContaining(`--peer 127.0.0.1:${ada.port}: no peer of this table`)]);
});

test("a peer is refused if it replays another peer's greeting or claims another validator's key", async () => {
  const ada = await start(ADA);
  const { greeting } = await identify(BEN);
  const frames = [
    encodeFrame({ type: "hello", nonce: randomBytes(32) }),
    encodeFrame({ type: "proof", signature: randomBytes(64) }),
    encodeFrame({ type: "ready" }),
  ];
  await holdDial(ada.port, encodeSignal(greeting), ...frames).closed;
  const lie = (honest: Greeting) => ({ ...honest, presence: { ...honest.presence, seatKey: hexOf(BEN) } });
  const liar = await start(CLEO, { peers: [ada.port], lie });
  // The liar calls again only after the first connection has been closed.
  await vi.waitFor(() => {
    liar.onTick(liar.called.length < 2 ? 10 : 0);
    expect(liar.called).toHaveLength(2);
  }, PATIENCE);
  expect([ada.introduced, liar.introduced]).toEqual([[], []]);
});

test("unauthenticated connections are limited in number and duration, and do not lock a validator out", async () => {
  const ada = await start(ADA);
  const message = encodeSignal((await identify(null)).greeting);
  const greeted = [];
  for (let i = 0; i < INCOMING_MAX + 3; i++) {
    const stranger = holdDial(ada.port, message);
    greeted.push(stranger);
    await once(stranger.socket, "data");
  }
  await Promise.all(greeted.slice(0, 3).map(({ closed }) => closed));
  const silent = Array.from({ length: UNUSED_MAX + 3 }, () => holdDial(ada.port));
  await vi.waitFor(() => expect(silent.filter(({ socket }) => socket.closed)).toHaveLength(3), PATIENCE);
  await expectMesh(ada, await start(BEN, { peers: [ada.port] }));
  ada.onTick(INTRODUCTION_MS);
  await Promise.all(greeted.map(({ closed }) => closed));
});

test("a port in use is an error if the operator configured it, but a port saved from the last run is replaced by a free one", async () => {
  const ada = await start(ADA);
  const listen = { host: "127.0.0.1", port: ada.port };
  const error = expect.stringContaining(`port ${ada.port} is already in use`);
  expect(await listenForTcp({ origin: "http://localhost", folder: ada.folder, addresses: { listen } })).toEqual({
    ok: false,
    error,
  });
  expect((await start(BEN, { folder: ada.folder })).port).not.toBe(ada.port);
});
