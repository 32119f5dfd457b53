/** P42: who gets links on a table with readers. */
import { expect, test } from "vitest";
import type { Bytes } from "@/lib/base/bytes";
import type { Readers } from "@/lib/network/meshPort";
import { ROOM_OBSERVERS_MAX } from "@/lib/network/signaling/fields";
import { GRACE_MS, TURNED_AWAY_MS } from "./readers";
import {
  createMemoryTable,
  elapse,
  isFullMesh,
  type MemoryTable,
  NO_CONNECTION,
  seated,
  seatKeyOf,
  story,
  type Tab,
} from "./testing/memoryTable";

const KEYS = ["ada", "ben", "cai", "dee"].map(seatKeyOf);
type Names = Partial<Record<keyof Readers, readonly string[]>>;

function restrict(tabs: readonly Tab[], { listed = [], vouched = [], former = [] }: Names = {}): void {
  const readers = { listed: listed.map(seatKeyOf), vouched: vouched.map(seatKeyOf), former: former.map(seatKeyOf) };
  for (const { mesh } of tabs) mesh.obey({ type: "readers", readers });
}

async function startedTable(seed: number, names: Names | null = {}) {
  const { table, tabs } = await seated(seed, KEYS.length);
  for (const tab of tabs) tab.mesh.setSeats(KEYS);
  if (names !== null) restrict(tabs, names);
  return { table, seats: tabs };
}

/** A peer that knows only the genesis, which has no readers. A tab claims its key in its presence; a gateway proves it. */
function come(table: MemoryTable, name: string, kind: "observer" | "tab" | "gateway"): Tab {
  const tab = table.open(name, kind === "tab" ? name : null, true, false, kind === "gateway" ? name : undefined);
  tab.mesh.setSeats(KEYS);
  return tab;
}

const isTold = (tab: Tab): boolean => tab.events.some(({ type }) => type === "turnedAway");

test("a crowd of peers that are not on the read allowlist is refused and notified, and an allowlisted gateway still connects", async () => {
  const { table, seats } = await startedTable(41, { listed: ["gateway"] });
  const kinds = ["observer", "tab", "gateway"] as const;
  const strangers = Array.from({ length: ROOM_OBSERVERS_MAX - 1 }, (_, at) =>
    come(table, `stranger ${at}`, kinds[at % 3] ?? "tab"),
  );
  await elapse(table, 60_000);
  expect(strangers.filter((tab) => !isTold(tab)).map(({ name }) => name)).toEqual([]);
  for (const seat of seats) expect(story(seat)).toEqual(["up", "up", "up"]);
  const gateway = come(table, "gateway", "gateway");
  expect(await table.whenReady(() => isFullMesh([...seats, gateway]), 20_000)).toBe(true);
  expect(isTold(gateway)).toBe(false);
});

test("a peer without read access dials each validator at most every ten seconds, and connects once it is approved", async () => {
  const { table, seats } = await startedTable(42);
  const eve = come(table, "eve", "tab");
  await elapse(table, 120_000);
  const dials = eve.sent.filter(({ kind }) => kind === "offer" || kind === "poke");
  expect(dials.length).toBeLessThanOrEqual(seats.length * (1 + 120_000 / (TURNED_AWAY_MS / 2)));
  restrict(seats, { vouched: ["eve"] });
  expect(await table.whenReady(() => isFullMesh([...seats, eve]), TURNED_AWAY_MS + 2_000)).toBe(true);
});

test("a peer that is not on the reader list gets no link by ignoring refusals", async () => {
  const { table, seats } = await startedTable(47);
  come(table, "eve", "observer");
  Object.assign(table.server, { delayOf: ({ body }: { body: string }) => (body === "not-reader" ? 1e9 : 1) });
  await elapse(table, 120_000);
  for (const seat of seats) expect(story(seat)).toEqual(["up", "up", "up"]);
});

test("a peer's proof that it owns an allowlisted key is accepted even if it arrives late, but not if another peer copies it", async () => {
  const { table, seats } = await startedTable(43, { listed: ["gateway"] });
  Object.assign(table.server, { delayOf: ({ body }: { body: string }) => (body.startsWith("key ") ? 300 : 1) });
  const gateway = come(table, "gateway", "gateway");
  expect(await table.whenReady(() => gateway.links.size === 4, 2_000)).toBe(true);
  expect(isTold(gateway)).toBe(false);

  const thief = come(table, "thief", "observer");
  const body = gateway.sent.find((sent) => sent.body.startsWith("key "))?.body ?? "";
  const copy = { from: thief.session, kind: "answer", connectionId: NO_CONNECTION, seq: 500, body } as const;
  for (const { mesh } of seats) mesh.onDialMessage(copy);
  await elapse(table, 30_000);
  for (const { links } of seats) expect([...links.values()]).not.toContain(thief.session);
});

test("enabling the reader list disconnects unlisted peers, and revoking a key disconnects its gateway", async () => {
  const { table, seats } = await startedTable(44, null);
  const [gateway, stranger] = [come(table, "gateway", "gateway"), come(table, "stranger", "observer")];
  await elapse(table, 20_000);
  restrict([...seats, gateway], { listed: ["gateway"] });
  await elapse(table, GRACE_MS + 5_000);
  expect([stranger.links.size, isTold(stranger)]).toEqual([0, true]);
  expect(story(gateway)).toEqual(["up", "up", "up", "up"]);
  restrict([...seats, gateway]);
  await elapse(table, GRACE_MS + 5_000);
  expect([isFullMesh(seats), isTold(gateway)]).toEqual([true, true]);
});

test("a removed validator that is unaware of its removal stays connected, but is not used to relay messages", async () => {
  const { table, seats } = await startedTable(45, { former: ["eve"] });
  const eve = come(table, "eve", "tab");
  await elapse(table, 30_000);
  expect(isFullMesh([...seats, eve])).toBe(true);
  const [ada, ben, cai] = seats as [Tab, Tab, Tab];
  expect([ada.mesh.mayRead(eve.session), ada.mesh.mayRead(ben.session)]).toEqual([false, true]);
  ben.hide();
  cai.hide();
  await elapse(table, 1_000);
  const bytesIn = () => eve.events.flatMap((it) => (it.type === "stats" ? it.links : [])).map((it) => it.bytesIn);
  ada.mesh.post(ben.session, new Uint8Array(30_000) as Bytes);
  await elapse(table, 3_000);
  expect(Math.max(...bytesIn())).toBeLessThan(30_000);
});

test("with reading restricted, a validator with an outdated validator set still connects to the current validators", async () => {
  const table = createMemoryTable(46);
  const names = ["ada", "eve", "fay", "gus"];
  const [ada, ...present] = names.map((name) => table.open(name, name)) as [Tab, ...Tab[]];
  ada.mesh.setSeats(KEYS);
  for (const { mesh } of present) mesh.setSeats(names.map(seatKeyOf));
  restrict([ada, ...present]);
  await elapse(table, 60_000);
  expect(isFullMesh([ada, ...present])).toBe(true);
  expect(story(ada)).toEqual(["up", "up", "up"]);
});

test("a validator with no link to other validators still disconnects a peer that is not on the reader list", async () => {
  const table = createMemoryTable(48);
  const ada = come(table, "ada", "tab");
  come(table, "stranger", "observer");
  expect(await table.whenReady(() => ada.links.size === 1, 20_000)).toBe(true);
  restrict([ada]);
  await elapse(table, GRACE_MS + 5_000);
  expect(ada.links.size).toBe(0);
});
