/** Meshes whose signaling is really signed, with a server between them that can be away or silent. Virtual time. */
import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { Bytes } from "@/lib/base/bytes";
import { signDialMessage } from "@/lib/network/signaling/dialMessage";
import { SIGNAL_VERSION } from "@/lib/network/signaling/presence";
import { emptyRoom } from "@/lib/network/signaling/testing/signalingFakes";
import { generateSigningKey, type SigningKey } from "@/lib/protocol/crypto/signer";
import {
  checks,
  createWorld,
  isFullMesh,
  isRelinked,
  open,
  ROOM,
  seated,
  type Tab,
  takeDown,
  within,
} from "./testing/dispatchWorld";

describe("signaling while the server is up", () => {
  test("tabs connect by exchanging signed signaling messages with consecutive sequence numbers", async () => {
    const world = createWorld(1);
    for (const { sent } of await seated(world, ["ada", "ben", "cai"])) {
      expect(sent.map(({ seq }) => seq)).toEqual(sent.map((_, at) => at));
      for (const dialMessage of sent) expect((await checks.dialMessage(dialMessage)).ok).toBe(true);
    }
  });

  test("a joining tab uses the ICE servers from the join response for its first connection", async () => {
    const world = createWorld(7);
    const tabs = [await open(world, "ada"), await open(world, "ben")];
    const iceServers = [{ urls: "stun:table.example" }];
    const room = { ...emptyRoom(tabs.map(({ presence }) => presence)), networks: [] };
    for (const tab of tabs) tab.emit({ type: "joined", joined: { room, seat: 0, iceServers, tookMs: 0 } });
    expect(await within(world, 5_000, () => isFullMesh(tabs))).toBe(true);
    expect(tabs.map(({ dialledWith }) => dialledWith)).toEqual([[iceServers], [iceServers]]);
  });
  test("tabs of one browser that discover each other locally wait for the ICE servers before linking", async () => {
    const world = createWorld(8);
    const tabs = [await open(world, "ada"), await open(world, "ben")];
    const [ada, ben] = tabs as [Tab, Tab];
    ada.emit({ type: "presence", presence: ben.presence, path: "local" });
    ben.emit({ type: "presence", presence: ada.presence, path: "local" });
    expect(await within(world, 2_000, () => isFullMesh(tabs))).toBe(false);
    const iceServers = [{ urls: "stun:table.example" }];
    const room = { ...emptyRoom([]), networks: [] };
    for (const tab of tabs) tab.emit({ type: "joined", joined: { room, seat: 0, iceServers, tookMs: 0 } });
    expect(await within(world, 5_000, () => isFullMesh(tabs))).toBe(true);
    expect(tabs.map(({ dialledWith }) => dialledWith)).toEqual([[iceServers], [iceServers]]);
  });

  test("tabs that cannot reach the server link without ICE servers", async () => {
    const world = createWorld(9);
    const tabs = [await open(world, "ada"), await open(world, "ben")];
    const [ada, ben] = tabs as [Tab, Tab];
    for (const tab of tabs) tab.emit({ type: "offline" });
    ada.emit({ type: "presence", presence: ben.presence, path: "local" });
    ben.emit({ type: "presence", presence: ada.presence, path: "local" });
    expect(await within(world, 5_000, () => isFullMesh(tabs))).toBe(true);
  });

  test("a tab processes the validators in the server's member list before the non-voting peers", async () => {
    const world = createWorld(10);
    const [ada, ben, cai] = [await open(world, "ada"), await open(world, "ben"), await open(world, "cai")];
    const learned = vi.spyOn(ada.mesh, "onPresence");
    const room = { ...emptyRoom([{ ...ben.presence, seatKey: null }, cai.presence]), networks: [] };
    ada.emit({ type: "snapshot", room });
    expect(learned.mock.calls.map(([{ session }]) => session)).toEqual([cai.session, ben.session]);
  });

  test("a peer that is missing from the server's member list keeps its link, but is not dialled again", async () => {
    const world = createWorld(2);
    const [ada, ben] = (await seated(world, ["ada", "ben"])) as [Tab, Tab];
    const room = { ...emptyRoom(), networks: [] };
    ada.emit({ type: "snapshot", room });
    ben.emit({ type: "snapshot", room });
    await world.time.runUntil(20_000);
    expect(isFullMesh([ada, ben])).toBe(true);
    world.network.crash("ben");
    const before = ada.sent.length;
    await world.time.runUntil(120_000);
    expect(ada.links.size).toBe(0);
    expect(ada.sent.length).toBe(before);
  });
});

describe("signaling while the server is down", () => {
  test("a lost link is dialled again through a neighbour", async () => {
    const world = createWorld(3);
    const tabs = await seated(world, ["ada", "ben", "cai"]);
    const isDone = isRelinked(tabs);
    takeDown(world);
    await world.time.runUntil(10_000);
    world.network.sever("ada", "ben");
    await world.time.runUntil(12_000);
    world.network.heal();
    expect(await within(world, 60_000, isDone)).toBe(true);
  });

  test("a new tab links with all members through a member in the same browser", async () => {
    const world = createWorld(4);
    const [ada] = (await seated(world, ["ada", "ben", "cai"])) as [Tab];
    takeDown(world);
    const dee = await open(world, "dee");
    dee.emit({ type: "offline" });
    // What the SharedWorker does: presences and dial messages between tabs of one browser.
    const local = (from: Tab, to: Tab) => {
      let carried = 0;
      world.time.every(10, () => {
        for (; carried < from.sent.length; carried++) {
          const dialMessage = from.sent[carried];
          if (dialMessage?.to === to.session) to.emit({ type: "envelope", envelope: dialMessage, path: "local" });
        }
      });
      to.emit({ type: "presence", presence: from.presence, path: "local" });
    };
    local(ada, dee);
    local(dee, ada);
    expect(await within(world, 30_000, () => isFullMesh(world.tabs))).toBe(true);
  });
});

test("if the server drops signaling messages, peers still restore a lost link", async () => {
  const world = createWorld(5);
  const tabs = await seated(world, ["ada", "ben", "cai"]);
  const isDone = isRelinked(tabs);
  world.isHonest = false;
  world.network.sever("ada", "ben");
  await world.time.runUntil(world.time.nowMs() + 2_000);
  world.network.heal();
  expect(await within(world, 90_000, isDone)).toBe(true);
});

describe("a signaling message relayed by a peer", () => {
  const encode = (value: unknown): Bytes => new TextEncoder().encode(JSON.stringify(value)) as Bytes;

  test.each<[string, (ada: Tab, ben: Tab, dee: Tab) => Promise<readonly unknown[]>]>([
    ["not JSON", async () => ["{"]],
    ["a forged peer announcement", async (_, ben, dee) => [{ presence: { ...dee.presence, session: ben.session } }]],
    ["a modified peer announcement", async (_ada, _ben, dee) => [{ presence: { ...dee.presence, name: "Eve" } }]],
    // Of the two only one would be obeyed: which depends on whose key is smaller.
    [
      "a dial request that its sender did not sign",
      async (ada, ben) => [await forge(ada, ben, "poke"), await forge(ada, ben, "offer")],
    ],
  ])("is ignored if it is %s", async (_, write) => {
    const world = createWorld(6);
    const [ada, ben] = (await seated(world, ["ada", "ben"])) as [Tab, Tab];
    const dee = await open(world, "dee");
    await world.time.runUntil(5_000);
    const made = world.network.made("ben");
    for (const signal of await write(ada, ben, dee)) ada.mesh.post(null, encode(signal));
    await world.time.runUntil(15_000);
    expect(world.network.made("ben")).toBe(made);
    expect(ben.sent.some(({ to }) => to === dee.session)).toBe(false);
  });

  test.each([
    ["for another peer", "dee", ROOM],
    ["for another room", "ben", "TABE0002"],
  ])("is ignored if it is validly signed but %s", async (_, to, room) => {
    const world = createWorld(8);
    const [ada, ben] = (await seated(world, ["ada", "ben"])) as [Tab, Tab];
    const dee = await open(world, "dee");
    await world.time.runUntil(5_000);
    const made = world.network.made("ben");
    for (const kind of ["poke", "offer"] as const) {
      const dialMessage = await forge(ada, to === "ben" ? ben : dee, kind, room, ada.key);
      ada.mesh.post(null, encode(dialMessage));
    }
    await world.time.runUntil(15_000);
    expect(world.network.made("ben")).toBe(made);
  });

  test("that announces a new peer makes the receiver dial the new peer", async () => {
    const world = createWorld(7);
    const [ada, ben] = (await seated(world, ["ada", "ben"])) as [Tab, Tab];
    const dee = await open(world, "dee");
    ada.mesh.post(null, encode({ presence: dee.presence }));
    await world.time.runUntil(world.time.nowMs() + 10_000);
    expect(ben.sent.some(({ to }) => to === dee.session)).toBe(true);
  });

  test("that announces a new peer is handled in order of arrival, even if it is slow to verify", async () => {
    const world = createWorld(7);
    const [ada, ben] = (await seated(world, ["ada", "ben"])) as [Tab, Tab];
    const others = [await open(world, "cai"), await open(world, "dee")];
    const verify = checks.presence;
    const slowed = vi.spyOn(checks, "presence").mockImplementationOnce(async (presence) => {
      await new Promise<void>((done) => world.time.after(500, done));
      return verify(presence);
    });
    onTestFinished(() => slowed.mockRestore());
    const learned = vi.spyOn(ben.mesh, "onPresence");
    for (const { presence } of others) ada.mesh.post(ben.session, encode({ presence }));
    await world.time.runUntil(world.time.nowMs() + 2_000);
    expect(learned.mock.calls.map(([{ session }]) => session)).toEqual(others.map(({ session }) => session));
  });

  /** A relayed signal from one to the other, signed with a key of its own unless the sender's is given. */
  async function forge(from: Tab, to: Tab, kind: "poke" | "offer", room = ROOM, key?: SigningKey) {
    const about = { version: SIGNAL_VERSION, room, from: from.session, to: to.session, kind, body: "", issuedAtMs: 1 };
    const unsigned = { ...about, connectionId: "0".repeat(32), seq: kind === "poke" ? 900 : 901 };
    return { envelope: await signDialMessage(unsigned, key ?? (await generateSigningKey())) };
  }
});
