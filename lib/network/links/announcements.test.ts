/** How headless peers learn each other's addresses if announcements are lost, late or repeated. Virtual time. */
import { expect, test } from "vitest";
import { type MeshDialMessage, NO_CONNECTION } from "./ports";
import { createMemoryTable, elapse, isFullMesh, story, type Tab } from "./testing/memoryTable";

const SEED = 1;
const LOST = Number.POSITIVE_INFINITY;
type Side = "offerer" | "answerer";

/** Two linked processes. `delayOf` gets each `poke` with its sender's side and the number of that side's links so far. */
async function link(delayOf: (from: Side, links: number) => number | undefined, observer?: Side) {
  const sideOf = ({ from }: MeshDialMessage): Side => (from === tabs.offerer.session ? "offerer" : "answerer");
  const table = createMemoryTable(SEED, {
    delayOf: (said) => (said.kind === "poke" ? delayOf(sideOf(said), linksOf(tabs[sideOf(said)])) : undefined),
  });
  const open = (side: Side): Tab => table.open(side, side === observer ? null : side, true, true);
  const tabs = { offerer: open("offerer"), answerer: open("answerer") };
  const both = [tabs.offerer, tabs.answerer];
  expect(tabs.offerer.session < tabs.answerer.session, "the seed gives each tab its side").toBe(true);
  for (const { mesh } of both) mesh.setSeats(both.flatMap(({ seatKey }) => seatKey ?? []));
  expect(await table.whenReady(() => isFullMesh(both), 20_000)).toBe(true);
  await elapse(table, 2_000);
  return { table, ...tabs };
}

const linksOf = (tab: Tab): number => story(tab).filter((event) => event === "up").length;
const pokesOf = ({ sent }: Tab): number => sent.filter(({ kind }) => kind === "poke").length;

function disconnect({ mesh, links }: Tab): void {
  for (const peer of links.keys()) mesh.obey({ type: "broken", peer, reason: { code: "closed", detail: "" } });
}

test.each<[string, ...Side[]]>([
  ["each side", "offerer", "answerer"],
  ["the non-voting node", "offerer"],
  ["the validator", "answerer"],
])(
  "a non-voting node learns a validator's address even if the first address announcements of %s are lost",
  async (_, ...losers) => {
    const { offerer } = await link(
      (from, links) => (links === 0 && losers.includes(from) ? LOST : undefined),
      "offerer",
    );
    expect(offerer.book).toEqual(["answerer"]);
  },
);

test("if a peer's address announcement is lost, the peer sends it again after reconnecting", async () => {
  const { table, offerer, answerer } = await link((from, links) =>
    from === "offerer" && links < 2 ? LOST : undefined,
  );
  expect([offerer.book, answerer.book]).toEqual([["answerer"], []]);
  disconnect(offerer);
  await elapse(table, 5_000);
  expect(answerer.book).toEqual(["offerer"]);
});

test.each([
  ["both are validators", "nobody"],
  ["only the second is a validator", "ada"],
  ["only the first is a validator", "ben"],
])("two Node processes connect by TCP instead of WebRTC, although signaling is slow (%s)", async (_, observer) => {
  const table = createMemoryTable(SEED, { delayOf: () => 1_500 });
  const tabs = ["ada", "ben"].map((name) => table.open(name, name === observer ? null : name, true, true));
  await elapse(table, 30_000);
  expect(tabs.map(story)).toEqual([["up"], ["up"]]);
  expect(table.network.living("ada"), "WebRTC connections").toBe(0);
});

test("a late reply to an address announcement is recorded, and the existing link stays up", async () => {
  const { table, offerer } = await link((from, links) => {
    if (links === 0) return LOST;
    return from === "answerer" ? 4_000 : undefined;
  });
  await elapse(table, 20_000);
  expect([offerer.book, story(offerer)]).toEqual([["answerer"], ["up"]]);
});

test("a peer that repeats its address announcement gets no further reply", async () => {
  const { table, offerer, answerer } = await link(() => undefined);
  const [announcement, before] = [offerer.sent.findLast(({ kind }) => kind === "poke"), pokesOf(answerer)];
  for (let seq = 1_000; seq < 1_100; seq++) answerer.mesh.onDialMessage({ ...(announcement as MeshDialMessage), seq });
  await elapse(table, 2_000);
  expect(pokesOf(answerer)).toBe(before);
});

test("a peer that keeps reconnecting is rate-limited, and gets one address announcement per new link", async () => {
  const { table, offerer, answerer } = await link(() => undefined);
  const before = pokesOf(offerer);
  for (let seq = 1_000; seq < 1_600; seq++) {
    if (seq % 5 === 0) disconnect(answerer);
    offerer.mesh.onDialMessage({ from: answerer.session, kind: "poke", connectionId: NO_CONNECTION, seq, body: "" });
    await elapse(table, 100);
  }
  const newLinks = linksOf(offerer) - 1;
  expect(pokesOf(offerer) - before).toBe(newLinks);
  // In one minute: the burst of 6, and one link every 10 s.
  expect(newLinks).toBeGreaterThan(3);
  expect(newLinks).toBeLessThanOrEqual(12);
});
