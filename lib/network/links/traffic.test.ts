/** What the workers say to each other stands for pings. */
import { expect, test } from "vitest";
import { MEASURED_EVERY, PING_MS, SILENT_MS } from "./heartbeat";
import { FAST, type NetworkShape } from "./testing/memoryLinks";
import { createMemoryTable, elapse, isFullMesh, openSeats, story, type Tab } from "./testing/memoryTable";

const BUSY = { hasReceived: true, hasSent: true };
const NEAR: NetworkShape["latencyMs"] = [1, 4];
const LONG_MS = 4 * MEASURED_EVERY * PING_MS;

async function linked(latencyMs: NetworkShape["latencyMs"]) {
  const table = createMemoryTable(4, {}, { ...FAST, latencyMs });
  const tabs = openSeats(table, 2);
  await table.whenReady(() => isFullMesh(tabs), 5_000);
  await elapse(table, 5_000);
  return { table, tabs, ada: tabs[0] as Tab, ben: tabs[1] as Tab };
}

const statsOf = ({ events }: Tab) => events.flatMap((event) => (event.type === "stats" ? event.links : []));
const bytesOut = (tab: Tab): number => statsOf(tab).at(-1)?.bytesOut ?? 0;

test.each([
  ["low-latency peers skip most pings", NEAR, 1 / MEASURED_EVERY],
  ["high-latency peers keep pinging, to detect a lower RTT", [20, 40], 1],
] as const)("on a busy link %s", async (_, latencyMs, share) => {
  const { table, tabs, ada } = await linked(latencyMs);
  async function sentMeanwhile(): Promise<number> {
    const before = bytesOut(ada);
    await elapse(table, LONG_MS);
    return bytesOut(ada) - before;
  }
  const quiet = await sentMeanwhile();
  for (const tab of tabs) tab.report(BUSY);
  expect((await sentMeanwhile()) / quiet).toBeCloseTo(share, 1);
  expect(tabs.map(story)).toEqual([["up"], ["up"]]);
  expect(tabs.flatMap(statsOf).filter(({ suspect }) => suspect)).toEqual([]);
});

test("a crashed peer is detected although outgoing traffic replaces pings", async () => {
  const { table, tabs, ada, ben } = await linked(NEAR);
  for (const tab of tabs) tab.report(BUSY);
  await elapse(table, LONG_MS);
  ben.crash();
  ada.report({ hasReceived: false, hasSent: true });
  await elapse(table, SILENT_MS + PING_MS);
  expect(story(ada)).toEqual(["up", "silent"]);
});
