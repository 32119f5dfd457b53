/** Hidden tabs in idle mode, with real meshes: rare pulses and pings must not delay any timeout. */
import { expect, test } from "vitest";
import { SILENT_MS, SUSPECT_MS } from "@/lib/network/links/heartbeat";
import type { LinkEvents } from "@/lib/network/links/ports";
import { FAST } from "@/lib/network/links/testing/memoryLinks";
import { createMemoryTable, elapse, type MemoryTable, story } from "@/lib/network/links/testing/memoryTable";
import { type DataChannel, IDLE_TICK_MS, TICK_MS } from "@/lib/network/meshPort";
import { createTicker } from "./ticker";

const MINUTE_MS = 60_000;
/** Moments within one ping interval. */
const PHASES_MS = [0, 1_300, 4_100, 7_700, 11_000, 13_900, 15_900];

function hiddenTab(table: MemoryTable, name: string) {
  const tab = table.open(name, name);
  // The pulse under test replaces the table's.
  tab.toil(Number.POSITIVE_INFINITY);
  const worker = { pulses: 0, isIdle: true, suspectedAtMs: Number.POSITIVE_INFINITY };
  function schedule(delayMs: number, run: () => void) {
    let isDue = true;
    table.time.after(delayMs, () => isDue && run());
    return () => {
      isDue = false;
    };
  }
  function beat() {
    worker.pulses++;
    tab.mesh.obey({ type: "pulse" });
  }
  const ticker = createTicker({ schedule }, beat, () => worker.isIdle);
  tab.mesh.on((event) => {
    if (event.type === "calm" || event.type === "stats" || event.type === "linkDown")
      table.time.after(0, () => ticker.hear(event));
    if (event.type === "streamSuspect" && !event.isCertain)
      worker.suspectedAtMs = Math.min(worker.suspectedAtMs, table.time.nowMs());
  });
  ticker.start();
  ticker.visible(false);
  return { ...tab, worker, ticker };
}

/** @param isBenPatient false for a Node process */
async function idlePair(phaseMs = 0, isBenPatient = true) {
  const table = createMemoryTable(4, {}, { ...FAST, latencyMs: [1, 4] });
  const { host } = table.network;
  const ends: LinkEvents[] = [];
  let isReached = true;
  table.network.host = (name) => (initiator, events) => {
    ends.push(events);
    const link = host(name)(initiator, events);
    // An impatient peer gets the short limits, which shows that the other side keeps pinging.
    if (name === "ben" && !isBenPatient) return { ...link, isReached: false };
    return Object.defineProperties(link, { data: { value: {} as DataChannel }, isReached: { get: () => isReached } });
  };
  function reach(next: boolean) {
    isReached = next;
    for (const events of ends) events.reachChanged?.();
  }
  const [ada, ben] = [hiddenTab(table, "ada"), hiddenTab(table, "ben")];
  await elapse(table, MINUTE_MS + phaseMs);
  // No replacement link hides what happens to the first.
  table.server.isUp = false;
  return { table, ada, ben, reach, sinceMs: table.time.nowMs() };
}

test.each([
  ["hidden and idle", IDLE_TICK_MS],
  ["visible", TICK_MS],
  ["busy", TICK_MS],
  ["linked with an impatient peer", TICK_MS],
])("a tab that is %s pulses every %i ms, and keeps its link", async (kind, everyMs) => {
  const { table, ada, ben } = await idlePair(0, kind !== "linked with an impatient peer");
  ada.worker.isIdle = kind !== "busy";
  ada.ticker.visible(kind === "visible");
  await elapse(table, MINUTE_MS);
  ada.worker.pulses = 0;
  await elapse(table, MINUTE_MS);
  expect(ada.worker.pulses).toBe(MINUTE_MS / everyMs);
  for (const tab of [ada, ben])
    expect([story(tab), tab.worker.suspectedAtMs]).toEqual([["up"], Number.POSITIVE_INFINITY]);
});

test.each([5_000, 7_500, 10_000])(
  "a dead link that ICE reports after %i ms ends within the short limits",
  async (lagMs) => {
    for (const phaseMs of PHASES_MS) {
      const { table, ada, ben, reach, sinceMs } = await idlePair(phaseMs);
      ben.crash();
      ben.ticker.stop();
      table.time.after(lagMs, () => reach(false));
      await elapse(table, SILENT_MS + TICK_MS);
      expect(ada.worker.suspectedAtMs - sinceMs).toBeLessThanOrEqual(Math.max(lagMs, SUSPECT_MS + TICK_MS));
      expect(story(ada)).toEqual(["up", "silent"]);
    }
  },
);

test.each(PHASES_MS)("a dead worker is noticed within the long limits (phase %i)", async (phaseMs) => {
  const { table, ada, ben, sinceMs } = await idlePair(phaseMs);
  ben.ticker.stop();
  await elapse(table, 4 * SILENT_MS + TICK_MS);
  expect(ada.worker.suspectedAtMs - sinceMs).toBeLessThanOrEqual(4 * SUSPECT_MS + TICK_MS);
  expect(story(ada)).toEqual(["up", "silent"]);
});

test.each(PHASES_MS)(
  "a link outlives a short loss of ICE, and a later goodbye is no silence (phase %i)",
  async (phaseMs) => {
    const { table, ada, ben, reach } = await idlePair(phaseMs);
    ben.ticker.stop();
    await elapse(table, 5_000);
    reach(false);
    await elapse(table, 4_000);
    reach(true);
    ben.ticker.start();
    await elapse(table, MINUTE_MS);
    expect(story(ada)).toEqual(["up"]);
    ben.hide();
    await elapse(table, TICK_MS);
    expect(story(ada)).toEqual(["up", "closed"]);
  },
);

test.each(PHASES_MS)("an unanswered probe makes the link suspect within two seconds (phase %i)", async (phaseMs) => {
  const { table, ada, sinceMs } = await idlePair(phaseMs);
  table.network.sever("ada", "ben");
  ada.mesh.onNetworkChange();
  await elapse(table, IDLE_TICK_MS);
  expect(ada.worker.suspectedAtMs - sinceMs).toBeLessThanOrEqual(2_000);
});
