/** Which way a link takes, and when, for peers in virtual time. */
import { describe, expect, test } from "vitest";
import { type Bytes, concatBytes, fromHex } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import type { SessionId } from "@/lib/network/signaling/fields";
import { PEER_BYTES, ROUTE } from "@/lib/network/signaling/relayPacket";
import { decodeFrame } from "./frames";
import { CONNECT_MS } from "./negotiation";
import type { RelayUse } from "./ports";
import {
  createMemoryTable,
  elapse,
  isFullMesh,
  type MemoryTable,
  openSeats,
  SEAT_NAMES,
  story,
  type Tab,
} from "./testing/memoryTable";

function isolate({ network }: MemoryTable, names: readonly string[]): void {
  for (const one of names) for (const other of names) network.sever(one, other);
}

/** Seats of which no two have a direct path. */
async function isolated(seed: number, count = 4) {
  const table = createMemoryTable(seed);
  isolate(table, SEAT_NAMES);
  const tabs = openSeats(table, count) as [Tab, Tab, ...Tab[]];
  expect(await table.whenReady(() => isFullMesh(tabs), 4_000), `seed ${seed}`).toBe(true);
  return { table, tabs };
}

const useOf = ({ events }: Tab): RelayUse =>
  events.findLast((event) => event.type === "serverWay") ?? { sessions: [], error: null };
const relayedOf = (tabs: readonly Tab[]): number[] => tabs.map((tab) => useOf(tab).sessions.length);
const complaintsOf = (tabs: readonly Tab[]) =>
  tabs.flatMap(({ events }) => events.filter(({ type }) => type === "unreached"));

describe("peers without a direct path", () => {
  test("are linked through the server within four seconds, and report no failure", async () => {
    for (let seed = 1; seed <= 2; seed++) {
      const { table, tabs } = await isolated(seed);
      await elapse(table, 100_000);
      expect(relayedOf(tabs)).toEqual([3, 3, 3, 3]);
      expect(tabs.flatMap(story), "the attempts by WebRTC disturb no link").toEqual(Array(12).fill("up"));
      expect(complaintsOf(tabs)).toEqual([]);
    }
  });

  test("exchange a message of several megabytes", async () => {
    const { table, tabs } = await isolated(1, 2);
    const [ada, ben] = tabs;
    const bytes = new Uint8Array(3 * 1024 * 1024).fill(7);
    ada.mesh.obey({ type: "send", to: [...ada.links.keys()] as PeerId[], priority: "blocks", bytes });
    const heard = () => ben.events.flatMap((event) => (event.type === "bytes" ? [event.bytes] : []));
    expect(await table.whenReady(() => heard().length > 0, 30_000)).toBe(true);
    expect(heard().map((each) => Buffer.compare(each, bytes))).toEqual([0]);
  });

  test("move to direct links when a path appears, and close their sockets", async () => {
    const { table, tabs } = await isolated(2, 2);
    await elapse(table, 1_000_000);
    table.network.heal();
    expect(await table.whenReady(() => relayedOf(tabs).every((count) => count === 0), 260_000)).toBe(true);
    await elapse(table, 35_000);
    expect([isFullMesh(tabs), table.relay.sockets.size]).toEqual([true, 0]);
  });

  test("reconnect within seconds after a server outage of any length", async () => {
    for (const outageMs of [2_000, 40_000, 300_000]) {
      const { table, tabs } = await isolated(outageMs);
      await elapse(table, 20_000);
      table.server.isUp = false;
      table.relay.cut();
      await elapse(table, outageMs);
      expect(tabs.map(({ links }) => links.size)).toEqual([0, 0, 0, 0]);
      table.server.isUp = true;
      for (const { mesh } of tabs) mesh.onJoined();
      expect(await table.whenReady(() => isFullMesh(tabs), 8_000), `after ${outageMs} ms`).toBe(true);
    }
  });

  test("reconnect at once if their links are lost during the first WebRTC attempts", async () => {
    const { table, tabs } = await isolated(13, 2);
    table.relay.cut();
    await elapse(table, 100);
    expect(await table.whenReady(() => isFullMesh(tabs), 4_000)).toBe(true);
  });

  test("are linked as soon as a busy server has opened their sockets", async () => {
    const table = createMemoryTable(14);
    isolate(table, SEAT_NAMES);
    table.relay.openingMs = 11_000;
    const tabs = openSeats(table, 2);
    expect(await table.whenReady(() => isFullMesh(tabs), 15_000)).toBe(true);
  });

  test("try WebRTC after each backoff if the server does not relay", async () => {
    const table = createMemoryTable(15);
    isolate(table, SEAT_NAMES);
    table.relay.refusal = "The relay is off.";
    openSeats(table, 2);
    await elapse(table, 200_000);
    const before = table.network.made("ada");
    await elapse(table, 450_000);
    // Two backoffs for each WebRTC attempt would leave room for seven.
    expect(table.network.made("ada") - before).toBeGreaterThanOrEqual(9);
  });

  test("rate-limit their responses to an unknown sender's flood, and keep their links", async () => {
    const { table, tabs } = await isolated(16, 2);
    const stranger = table.relay.open("5".repeat(64) as SessionId);
    let responses = 0;
    stranger?.addEventListener("message", () => responses++);
    const packet = concatBytes(
      Uint8Array.of(ROUTE.onward),
      fromHex(tabs[0].session).slice(0, PEER_BYTES),
      new Uint8Array(5),
    );
    for (let count = 0; count < 1_000; count++) stranger?.send(packet.slice());
    await elapse(table, 2_000);
    expect([responses, ...tabs.map(story)]).toEqual([128, ["up"], ["up"]]);
  });

  test("replace a relay socket that has died silently", async () => {
    const { table, tabs } = await isolated(3);
    await elapse(table, 20_000);
    table.relay.cut(true);
    expect(await table.whenReady(() => tabs.every((tab) => story(tab).length >= 9) && isFullMesh(tabs), 20_000)).toBe(
      true,
    );
  });

  test.each([0, 1])(
    "reconnect if the relay socket of peer %i dies, and the other peer does not notice",
    async (side) => {
      const { table, tabs } = await isolated(12, 2);
      await elapse(table, 20_000);
      table.relay.sockets.set(tabs[side]?.session.slice(0, 2 * PEER_BYTES) ?? "", () => undefined);
      const isRelinked = () => tabs.every((tab) => story(tab).length >= 3) && isFullMesh(tabs);
      expect(await table.whenReady(isRelinked, 17_000)).toBe(true);
    },
  );

  test.each([
    ["the first peer", 0, true],
    ["the second peer", 1, true],
    ["the only peer with WebRTC", 0, false],
    ["a peer without WebRTC", 1, false],
  ])(
    "connect even if %s loses its socket to the server's relay before the first packet",
    async (_, side, hasWebRtc) => {
      const table = createMemoryTable(18, { delayMs: [200, 200] });
      isolate(table, SEAT_NAMES);
      const tabs = [table.open("ada", "ada"), table.open("ben", "ben", hasWebRtc)];
      const peer = tabs[side]?.session.slice(0, 2 * PEER_BYTES) ?? "";
      expect(await table.whenReady(() => table.relay.sockets.has(peer), 5_000)).toBe(true);
      table.relay.sockets.delete(peer);
      expect(await table.whenReady(() => isFullMesh(tabs), 20_000)).toBe(true);
    },
  );

  test("keep their links if a page is blocked for 20 s and then gets all its timer ticks at once", async () => {
    const { table, tabs } = await isolated(11, 2);
    const [ada] = tabs;
    await elapse(table, 20_000);
    ada.toil(20_000);
    await elapse(table, 20_000);
    for (let pulse = 0; pulse < 40; pulse++) ada.mesh.obey({ type: "pulse" });
    await elapse(table, 5_000);
    expect(tabs.map(story)).toEqual([["up"], ["up"]]);
  });

  test("report the server's reason if it does not relay, and are linked once it does", async () => {
    const table = createMemoryTable(4);
    isolate(table, SEAT_NAMES);
    table.relay.refusal = "The relay is off.";
    const tabs = openSeats(table, 2);
    await elapse(table, CONNECT_MS - 1_000);
    expect(complaintsOf(tabs), "while WebRTC is still being tried").toEqual([]);
    await elapse(table, 5_000);
    expect(complaintsOf(tabs)).not.toEqual([]);
    expect(tabs.map((tab) => useOf(tab).error)).toEqual(Array(2).fill(table.relay.refusal));
    table.relay.refusal = null;
    expect(await table.whenReady(() => isFullMesh(tabs), 60_000)).toBe(true);
    expect(tabs.map((tab) => useOf(tab).error)).toEqual([null, null]);
  });

  test("are also linked if they are observers, or browsers without WebRTC", async () => {
    for (let seed = 1; seed <= 5; seed++) {
      const table = createMemoryTable(seed);
      isolate(table, ["ada", "ben", "watcher"]);
      const tabs = [...openSeats(table, 2), table.open("plain", "plain", false)];
      const watcher = table.open("watcher", null);
      expect(await table.whenReady(() => [...tabs, watcher].every(({ links }) => links.size === 3), 5_000)).toBe(true);
      expect(complaintsOf([...tabs, watcher])).toEqual([]);
    }
  });
});

describe.each([
  ["tabs", false],
  ["processes", true],
])("three %s that have a direct path only to a fourth", (_, hasWires) => {
  async function star(prepare?: (table: MemoryTable) => void) {
    const table = createMemoryTable(5);
    isolate(table, ["ada", "ben", "cai"]);
    prepare?.(table);
    const tabs = SEAT_NAMES.slice(0, 4).map((name) => table.open(name, name, true, hasWires));
    expect(await table.whenReady(() => isFullMesh(tabs), 6_000)).toBe(true);
    return { table, tabs };
  }

  test("use the server, also after it has closed their sockets, and stay linked without the fourth", async () => {
    const { table, tabs } = await star();
    expect(relayedOf(tabs)).toEqual([2, 2, 2, 0]);
    table.relay.cut();
    await elapse(table, 8_000);
    expect(relayedOf(tabs)).toEqual([2, 2, 2, 0]);
    tabs.pop()?.hide();
    await elapse(table, 200);
    expect(isFullMesh(tabs)).toBe(true);
  });

  test.each([
    ["is off", { refusal: "The relay is off." }],
    ["never responds", { openingMs: 1e9 }],
  ])("use the fourth if the server's relay %s", async (_, error) => {
    const { tabs } = await star(({ relay }) => Object.assign(relay, error));
    expect(relayedOf(tabs)).toEqual([0, 0, 0, 0]);
  });

  test("move to the fourth when the server stops, and back when it returns", async () => {
    const { table, tabs } = await star();
    await elapse(table, 20_000);
    table.server.isUp = false;
    table.relay.cut();
    await elapse(table, 5_000);
    expect([isFullMesh(tabs), ...relayedOf(tabs)]).toEqual([true, 0, 0, 0, 0]);
    table.server.isUp = true;
    await elapse(table, 45_000);
    expect([isFullMesh(tabs), ...relayedOf(tabs)]).toEqual([true, 2, 2, 2, 0]);
  });
});

describe("the server relays no traffic", () => {
  test("for tabs with a direct path, also after a crash or a silent link", async () => {
    const table = createMemoryTable(7);
    const tabs = openSeats(table, 2) as [Tab, Tab];
    await elapse(table, 20_000);
    tabs[0].toil(100_000);
    await elapse(table, 130_000);
    expect(isFullMesh(tabs)).toBe(true);
    tabs[1].crash();
    await elapse(table, 60_000);
    tabs[1] = table.open("ben", "ben");
    expect(await table.whenReady(() => isFullMesh(tabs), 40_000)).toBe(true);
    expect(table.relay.opened).toBe(0);
  });

  test("between two tabs of one machine, even if they reach a remote peer only through the server", async () => {
    for (let seed = 1; seed <= 4; seed++) {
      const { table, tabs } = await isolated(seed, 2);
      const [ada] = tabs;
      table.network.sever("second", "ben");
      const second = table.open("second", "second");
      await elapse(table, 10_000);
      expect(isFullMesh([...tabs, second])).toBe(true);
      const everRelayed = ada.events.flatMap((event) => (event.type === "serverWay" ? event.sessions : []));
      expect(everRelayed).not.toContain(second.session);
    }
  });
});

test("a WebRTC attempt that succeeds late replaces the relayed link that was made meanwhile", async () => {
  const table = createMemoryTable(8, { delayOf: ({ kind }) => (kind === "candidate" ? 6_000 : undefined) });
  const tabs = openSeats(table, 2);
  await elapse(table, 5_000);
  expect(relayedOf(tabs)).toEqual([1, 1]);
  await elapse(table, 3_000);
  expect([isFullMesh(tabs), ...relayedOf(tabs), table.network.made("ada")]).toEqual([true, 0, 0, 1]);
});

test("processes that neither TCP nor WebRTC connects are linked through the server, and move to TCP later", async () => {
  for (const hasWebRtc of [true, false]) {
    const table = createMemoryTable(9);
    isolate(table, SEAT_NAMES);
    const nodes = SEAT_NAMES.slice(0, 4).map((name) => table.open(name, name, hasWebRtc, true));
    expect(await table.whenReady(() => isFullMesh(nodes), 5_000)).toBe(true);
    expect(relayedOf(nodes)).toEqual([3, 3, 3, 3]);
    table.network.heal();
    expect(await table.whenReady(() => relayedOf(nodes).every((count) => count === 0), 40_000)).toBe(true);
    expect(SEAT_NAMES.map(table.network.made), "attempts by WebRTC").toEqual(SEAT_NAMES.map(() => 0));
  }
});

test.each([
  ["tabs", false],
  ["Node processes", true],
])("two %s are linked although their only neighbour corrupts relayed packets", async (_, hasWires) => {
  const table = createMemoryTable(17);
  isolate(table, ["ada", "ben"]);
  table.relay.refusal = "The relay is off.";
  let corrupted = 0;
  const { host } = table.network;
  table.network.host = (name) => (initiator, events) => {
    const data = (frame: Bytes): void => {
      const decoded = decodeFrame(frame);
      // Only the packets that find a way are short enough to pass unchanged.
      const isSpoilt =
        name === "cai" && decoded.ok && decoded.value.type === "start" && decoded.value.lane === "forwarded";
      if (isSpoilt && frame.length > 100) {
        frame.fill(0, -16);
        corrupted++;
      }
      events.data(frame);
    };
    return host(name)(initiator, { ...events, data });
  };
  const tabs = SEAT_NAMES.slice(0, 3).map((name) => table.open(name, name, true, hasWires && name !== "cai"));
  expect(await table.whenReady(() => corrupted > 0, 10_000)).toBe(true);
  table.relay.refusal = null;
  expect(await table.whenReady(() => isFullMesh(tabs), 25_000)).toBe(true);
  expect(relayedOf(tabs)).toEqual([1, 1, 0]);
});
