/** P19, P35, P44: latencies in virtual time, which are the same on every machine. One delay between sites is 50 ms. */
import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { PRESETS } from "@/lib/protocol/chain/params";
import { SITUATIONS, simulateDegraded } from "./degraded";

test.each([
  ["4 seats, all up", "p50", 265],
  ["4 seats, one has crashed", "p50", 325],
  ["4 seats, one is frozen", "p50", 325],
  ["4 seats at two sites", "p50", 230],
  ["4 seats, 2,000 bytes", "p50", 285],
  ["7 seats, one has crashed", "p90", 450],
  ["16 seats, one has crashed", "p90", 450],
] as const)("%s: %s is at most %i ms", (name, percentile, mostMs) => {
  const situation = present(
    SITUATIONS.find((it) => it.name === name),
    name,
  );
  expect(simulateDegraded(situation).finalityMs[percentile]).toBeLessThanOrEqual(mostMs);
});

test("at a table with a clearing phase, skipping takes effect once f + 1 hosts ask for it", () => {
  const p50 = (skipping: number): number | null =>
    simulateDegraded({ name: "live", seats: 4, down: "crashed", dials: { params: PRESETS.live, skipping } }).finalityMs
      .p50;
  expect(p50(0b001)).toBeGreaterThan(1_000);
  expect(p50(0b011)).toBeLessThan(450);
});
