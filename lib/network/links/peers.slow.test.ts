/** Tables of tabs in virtual time; every schedule is repeatable by its seed. */
import { describe, expect, test } from "vitest";
import {
  createMemoryTable,
  elapse,
  isFullMesh,
  NO_CONNECTION,
  openSeats,
  SEAT_NAMES,
  seated,
  seatKeyOf,
  story,
  type Tab,
} from "./testing/memoryTable";
import { LINKS_WANTED, SERVED_MAX } from "./topology";

describe("two validators", () => {
  test("link, and report the peer's session and seat key", async () => {
    const table = createMemoryTable(1);
    const [ada, ben] = openSeats(table, 2) as [Tab, Tab];
    expect(await table.whenReady(() => isFullMesh([ada, ben]), 2_000)).toBe(true);
    expect(ada.events[0]).toMatchObject({ type: "linkUp", session: ben.session, seatKey: seatKeyOf("ben") });
    expect([...ada.links.keys()]).toEqual([...ben.links.keys()]);
  });

  test("that dial each other concurrently end up with exactly one link, in 500 random schedules", async () => {
    for (let seed = 0; seed < 500; seed++) {
      const table = createMemoryTable(seed, { delayMs: [0, seed % 2 === 0 ? 50 : 3_000], loss: 0.05, repeats: 0.2 });
      const [ada, ben] = openSeats(table, 2) as [Tab, Tab];
      const [low, high] = ada.session < ben.session ? [ada, ben] : [ben, ada];
      // Dial requests that cross the offer, and some that arrive when there is a link.
      for (let request = 0; request < 3; request++) {
        table.time.after(table.time.between(0, 4_000), () => {
          low.mesh.onDialMessage({
            from: high.session,
            kind: "poke",
            connectionId: NO_CONNECTION,
            seq: 1_000 + request,
            body: "",
          });
        });
      }
      // If the candidates are lost, a link through the server comes first.
      const isDirect = () => !ada.events.findLast((event) => event.type === "serverWay")?.sessions.length;
      const isOne = () =>
        isFullMesh([ada, ben]) &&
        isDirect() &&
        SEAT_NAMES.slice(0, 2).every((name) => table.network.living(name) === 1);
      await table.time.runUntil(5_000);
      expect({ seed, one: await table.whenReady(isOne, 120_000) }).toEqual({ seed, one: true });
      const [peer] = ada.links.keys();
      await table.time.runUntil(table.time.nowMs() + 20_000);
      expect({ seed, one: isOne(), peers: [...ada.links.keys(), ...ben.links.keys()] }).toEqual({
        seed,
        one: true,
        peers: [peer, peer],
      });
    }
  });
});

describe("a table", () => {
  test("of seven seats is a full mesh within a second", async () => {
    const table = createMemoryTable(2);
    const tabs = openSeats(table, 7);
    expect(await table.whenReady(() => isFullMesh(tabs), 1_000)).toBe(true);
  });

  test("whose signaling loses and repeats a fifth of all messages becomes a full mesh all the same", async () => {
    for (let seed = 0; seed < 20; seed++) {
      const table = createMemoryTable(seed, { delayMs: [1, 500], loss: 0.2, repeats: 0.2 });
      const tabs = openSeats(table, 4);
      expect({ seed, done: await table.whenReady(() => isFullMesh(tabs), 300_000) }).toEqual({ seed, done: true });
    }
  });

  test("becomes a full mesh after all tabs reload three times, within the dial budgets", async () => {
    const table = createMemoryTable(3);
    let tabs = openSeats(table, 7);
    for (let storm = 0; storm < 3; storm++) {
      await elapse(table, table.time.between(200, 3_000));
      for (const tab of tabs) table.time.after(table.time.between(0, 500), () => tab.hide());
      await elapse(table, 600);
      tabs = openSeats(table, 7);
    }
    expect(await table.whenReady(() => isFullMesh(tabs), 90_000)).toBe(true);
    // Six others, three reloads; every tab is a page of its own and so has the budget of 20 dials a minute.
    for (const name of SEAT_NAMES.slice(0, 7)) expect(table.network.made(name)).toBeLessThanOrEqual(4 * 20);
    await elapse(table, 30_000);
    for (const tab of tabs) expect(table.network.living(tab.name)).toBe(6);
  });

  test("does not let a tab that keeps reloading use up the dial budget for other peers", async () => {
    const { table, tabs } = await seated(4, 4);
    const [ada] = tabs as [Tab];
    for (let reload = 0; reload < 40; reload++) {
      const gus = table.open("gus", "gus");
      await elapse(table, 700);
      gus.hide();
    }
    const made = table.network.made("ada");
    const ben = tabs[1] as Tab;
    ben.hide();
    const back = table.open("ben", "ben");
    expect(await table.whenReady(() => [...ada.links.values()].includes(back.session), 5_000)).toBe(true);
    expect(made).toBeLessThan(15);
  });
});

describe("a validator", () => {
  test("that opens a new session has its links moved to the new session", async () => {
    const { table, tabs } = await seated(5, 3);
    const [ada, ben, cai] = tabs as [Tab, Tab, Tab];
    await elapse(table, 1_000);
    const again = table.open("ben2", "ben");
    const moved = () => [...ada.links.values()].sort().join() === [again.session, cai.session].sort().join();
    expect(await table.whenReady(moved, 5_000)).toBe(true);
    expect(story(ada)).toEqual(["up", "up", "up", "replaced"]);
    expect([...ben.links.values()]).not.toContain(again.session);
    expect(await table.whenReady(() => ben.links.size === 0, 1_000)).toBe(true);
  });

  test("that crashes is noticed within 15.5 s, and suspected before", async () => {
    const { table, tabs } = await seated(6, 2);
    const [ada, ben] = tabs as [Tab, Tab];
    await elapse(table, 3_000);
    ben.crash();
    await elapse(table, 8_500);
    expect(ada.events.findLast(({ type }) => type === "stats")).toMatchObject({ links: [{ suspect: true }] });
    expect(await table.whenReady(() => ada.links.size === 0, 7_000)).toBe(true);
    expect(story(ada)).toEqual(["up", "silent"]);
  });

  test("whose worker is blocked for 20 s keeps its link while its machine is reachable", async () => {
    const { table, tabs } = await seated(17, 2);
    const [ada, ben] = tabs as [Tab, Tab];
    ben.toil(20_000);
    await elapse(table, 30_000);
    expect([story(ada), table.network.made("ada")]).toEqual([["up"], 1]);
  });

  test("that shuts down cleanly is noticed at once", async () => {
    const { table, tabs } = await seated(7, 2);
    const [ada, ben] = tabs as [Tab, Tab];
    ben.hide();
    expect(table.network.living("ben")).toBe(0);
    await elapse(table, 100);
    expect(story(ada)).toEqual(["up", "closed"]);
    expect(story(ben)).toEqual(["up", "shutdown"]);
  });

  test("replaces an unresponsive link with a new link before the old link times out", async () => {
    const { table, tabs } = await seated(8, 2);
    table.network.sever("ada", "ben");
    await elapse(table, 5_000);
    table.network.heal();
    await elapse(table, 4_000);
    for (const tab of tabs) expect(story(tab)).toEqual(["up", "up", "replaced"]);
  });

  test("keeps its links when the server reports that its peers have left", async () => {
    const { table, tabs } = await seated(9, 3);
    for (const tab of tabs) for (const other of tabs) tab.mesh.onLeft(other.session);
    await elapse(table, 60_000);
    expect(isFullMesh(tabs)).toBe(true);
    for (const tab of tabs) expect(story(tab)).toEqual(["up", "up"]);
  });

  test("whose key is not in the started table's validator set is treated as a non-voting peer", async () => {
    const { table, tabs } = await seated(10, 2);
    const seats = ["ada", "ben"].map(seatKeyOf);
    for (const tab of tabs) tab.mesh.setSeats(seats);
    const crowd = Array.from({ length: 12 }, (_, at) => table.open(`fake${at}`, `fake${at}`));
    await elapse(table, 20_000);
    const [ada] = tabs as [Tab];
    const strangers = [...ada.links.values()].filter((session) => crowd.some((tab) => tab.session === session));
    expect(strangers.length).toBeLessThanOrEqual(SERVED_MAX + LINKS_WANTED);
    for (const event of ada.events)
      if (event.type === "linkUp" && event.session !== tabs[1]?.session) expect(seats).not.toContain(event.seatKey);
  });
});

describe("after the whole validator set has changed (P28)", () => {
  const [before, after] = [
    ["ada", "ben", "cai", "dee"],
    ["eve", "fay", "gus", "hal"],
  ] as const;

  test.each([
    ["a newcomer", "hal"],
    ["a returning former validator", "dee"],
  ])("%s that knows only the former validators links with the current validators", async (_who, name) => {
    const table = createMemoryTable(21);
    const seats = after.slice(0, 3).map((each) => table.open(each, each));
    for (const tab of seats) tab.mesh.setSeats(after.map(seatKeyOf));
    const comer = table.open(name, name);
    comer.mesh.setSeats(before.map(seatKeyOf));
    const all = [...seats, comer];
    expect(await table.whenReady(() => isFullMesh(all), 10_000)).toBe(true);
    comer.mesh.setSeats(after.map(seatKeyOf));
    await elapse(table, 20_000);
    expect(isFullMesh(all)).toBe(true);
    expect(story(comer)).toEqual(["up", "up", "up"]);
  });
});

describe("a peer that sends an invalid signature", () => {
  test("is disconnected and temporarily banned, even if it reloads", async () => {
    const { table, tabs } = await seated(11, 3);
    const [ada, ben, cai] = tabs as [Tab, Tab, Tab];
    const peerTo = (session: string) => [...ada.links].find(([, each]) => each === session)?.[0];
    const peer = peerTo(ben.session);
    if (peer === undefined) throw new Error("there is a link");
    ada.mesh.obey({ type: "fault", peer, code: "bad-signature", detail: "got one of nobody" });
    expect(ada.events.at(-1)).toMatchObject({ reason: { code: "fault", detail: "bad-signature: got one of nobody" } });
    await elapse(table, 5_000);
    ben.hide();
    const again = table.open("ben", "ben");
    await elapse(table, 20_000);
    expect([...ada.links.values()]).toEqual([cai.session]);
    expect(await table.whenReady(() => isFullMesh([ada, again, cai]), 120_000)).toBe(true);
  });
});

describe("non-voting peers", () => {
  test("each connect to at most three validators and reach one within two hops, with at most eight per validator", async () => {
    const table = createMemoryTable(12);
    const seats = openSeats(table, 4);
    await elapse(table, 2_000);
    const observers = Array.from({ length: 20 }, (_, at) => table.open(`observer${at}`, null));
    const sessions = new Set(seats.map(({ session }) => session));
    const linkedSeats = (tab: Tab) => [...tab.links.values()].filter((session) => sessions.has(session));
    expect(await table.whenReady(() => observers.every((tab) => tab.links.size > 0), 120_000)).toBe(true);
    await elapse(table, 60_000);
    for (const seat of seats) expect(seat.links.size).toBeLessThanOrEqual(3 + SERVED_MAX);
    const served = (tab: Tab) => tab.links.size - linkedSeats(tab).length;
    for (const tab of observers) {
      expect(linkedSeats(tab).length).toBeLessThanOrEqual(LINKS_WANTED);
      expect(served(tab)).toBeLessThanOrEqual(SERVED_MAX + LINKS_WANTED);
    }
    expect(
      isFullMesh(
        seats.map((seat) => ({ ...seat, links: new Map([...seat.links].filter(([, each]) => sessions.has(each))) })),
      ),
    ).toBe(true);
    // From every observer to some seat over at most one other observer.
    for (const tab of observers) {
      const reach = [tab, ...observers.filter(({ session }) => [...tab.links.values()].includes(session))];
      expect(reach.some((each) => linkedSeats(each).length > 0)).toBe(true);
    }
  });
});

describe("without the server", () => {
  test("existing links stay up, and a lost link is restored by signaling through another peer", async () => {
    const { table, tabs } = await seated(13, 3);
    const [ada, ben] = tabs as [Tab, Tab];
    table.server.isUp = false;
    await elapse(table, 300_000);
    expect(isFullMesh(tabs)).toBe(true);
    table.network.sever("ada", "ben");
    await elapse(table, 3_000);
    table.network.heal();
    expect(await table.whenReady(() => [ada, ben].every((tab) => story(tab).length === 4), 60_000)).toBe(true);
    expect(isFullMesh(tabs)).toBe(true);
  });
});

test("a message reaches only its recipients, and an unknown recipient is ignored", async () => {
  const { table, tabs } = await seated(15, 3);
  const [ada, ben, cai] = tabs as [Tab, Tab, Tab];
  const peer = [...ada.links].find(([, session]) => session === ben.session)?.[0];
  if (peer === undefined) throw new Error("there is a link");
  ada.mesh.obey({
    type: "send",
    to: [peer, "gone" as typeof peer],
    priority: "votes",
    bytes: new Uint8Array([1, 2, 3]),
  });
  await elapse(table, 100);
  expect(ben.events.at(-1)).toEqual({ type: "bytes", peer, priority: "votes", bytes: new Uint8Array([1, 2, 3]) });
  expect(cai.events.some(({ type }) => type === "bytes")).toBe(false);
});

test("a mesh that was closed stays closed", async () => {
  const { table, tabs } = await seated(16, 2);
  const [ada, ben] = tabs as [Tab, Tab];
  ada.mesh.close();
  expect(table.network.living("ada")).toBe(0);
  await elapse(table, 60_000);
  ada.mesh.onPresence({ session: ben.session, seatKey: ben.seatKey, issuedAtMs: 1 });
  expect(
    ada.mesh.onDialMessage({ from: ben.session, kind: "poke", connectionId: NO_CONNECTION, seq: 9_000, body: "" }),
  ).toBe("no-room");
  expect(table.network.living("ada")).toBe(0);
  expect(story(ada)).toEqual(["up", "shutdown"]);
});
