/** A validator moves to a network from which it reaches only the server. Time is virtual. */
import { describe, expect, test } from "vitest";
import { PEER_BYTES } from "@/lib/network/signaling/relayPacket";
import type { MeshDialMessage } from "./ports";
import {
  createMemoryTable,
  elapse,
  isFullMesh,
  SEAT_NAMES,
  seated,
  seatKeyOf,
  story,
  type Tab,
} from "./testing/memoryTable";

/** The tab gets no dial messages until it renews its event stream. */
function silenceStream({ mesh }: Tab, later: (run: () => void) => void): void {
  const { onDialMessage } = mesh;
  const missed: MeshDialMessage[] = [];
  mesh.onDialMessage = (message) => {
    missed.push(message);
    return "taken";
  };
  mesh.on(({ type }) => {
    if (type !== "streamSuspect") return;
    later(() => {
      mesh.onDialMessage = onDialMessage;
      for (const message of missed.splice(0)) onDialMessage(message);
    });
  });
}

describe.each([3, 64])("at a table of %i seats", (seats) => {
  test.each([
    ["WebRTC", "reported", 5_000],
    ["WebRTC", "unreported", 15_000],
    ["relayed", "reported", 5_000],
    ["relayed", "unreported", 15_000],
    ["TCP", "unreported", 15_000],
  ])("%s links are replaced after a change of network that is %s, within %i ms", async (kind, change, withinMs) => {
    const table = createMemoryTable(seats);
    const names = Array.from({ length: seats }, (_, at) => SEAT_NAMES[at] ?? `absent${at}`);
    const tabs = names.slice(0, 3).map((name) => table.open(name, name, true, kind === "TCP"));
    // The validator in the middle offers one of its links, and answers the other.
    const mover = tabs.toSorted((a, b) => (a.session < b.session ? -1 : 1))[1] as Tab;
    const sever = () => tabs.forEach(({ name }) => void table.network.sever(mover.name, name));
    for (const { mesh } of tabs) mesh.setSeats(names.map(seatKeyOf));
    if (kind === "relayed") sever();
    await elapse(table, 20_000);
    const old = [...mover.links.keys()];
    expect(old).toHaveLength(2);

    sever();
    table.relay.sockets.set(mover.session.slice(0, 2 * PEER_BYTES), () => undefined);
    silenceStream(mover, (run) => table.time.after(100, run));
    if (change === "reported") mover.mesh.onNetworkChange();
    const isRelinked = () => isFullMesh(tabs) && !old.some((peer) => mover.links.has(peer));
    expect(await table.whenReady(isRelinked, withinMs)).toBe(true);
  });
});

test("direct links that survive a change of network are kept, and the stream is renewed only once", async () => {
  const { table, tabs } = await seated(1, 2);
  for (const { mesh } of tabs) mesh.onNetworkChange();
  await elapse(table, 30_000);
  expect(tabs.map(story)).toEqual([["up"], ["up"]]);
  expect(tabs.map(({ events }) => events.filter(({ type }) => type === "streamSuspect").length)).toEqual([1, 1]);
});

test("repeated reports of a change replace a relayed link only once", async () => {
  const table = createMemoryTable(5);
  table.network.sever("ada", "ben");
  const [ada, ben] = [table.open("ada", "ada"), table.open("ben", "ben")];
  await elapse(table, 25_000);
  for (let report = 0; report < 5; report++) {
    ada.mesh.onNetworkChange();
    await elapse(table, 5_000);
  }
  expect([isFullMesh([ada, ben]), story(ada).length]).toEqual([true, 3]);
});

test("relay sockets that never open are not retried for a lost link alone", async () => {
  const table = createMemoryTable(5);
  table.network.sever("ada", "ben");
  const [ada] = [table.open("ada", "ada"), table.open("ben", "ben")];
  await elapse(table, 25_000);
  table.relay.openingMs = 1e9;
  table.network.heal();
  ada.mesh.onNetworkChange();
  await elapse(table, 80_000);
  const { opened } = table.relay;
  await elapse(table, 60_000);
  expect(table.relay.opened).toBe(opened);
});
