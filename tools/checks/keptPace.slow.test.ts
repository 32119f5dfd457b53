/** A simulated table without transactions, which seat 0 wakes when its Live view would. */
import { expect, test } from "vitest";
import { wakingOccasion } from "@/components/live/liveView";
import { advance, createSandbox, perform, watch } from "@/extras/sandbox/table";
import { present } from "@/lib/base/assert";
import { phaseOf } from "@/lib/trace/phase";
import { SETTINGS } from "@/lib/validator/port/sandbox";

test.each([
  ["never goes idle", "steady", false],
  ["never goes idle", "lecture", false],
  ["still goes idle", "live", true],
] as const)(
  "P14: while a user watches the Live view, a table without transactions %s with the timing preset '%s'",
  (_, preset, becomesIdle) => {
    const sandbox = createSandbox({ ...SETTINGS, preset });
    watch(sandbox, 0);
    const phases = new Set<string>();
    let last: ReturnType<typeof wakingOccasion> = null;
    for (let atMs = 500; atMs < 150_000; atMs += 500) {
      advance(sandbox, atMs);
      const view = present(sandbox.views[0], "the view of seat 0");
      const occasion = wakingOccasion(view);
      if (occasion !== null && occasion !== last) perform(sandbox, { type: "rouse" });
      last = occasion;
      phases.add(phaseOf(view, view.at + 2_000));
    }
    expect(phases.has("rest")).toBe(becomesIdle);
  },
);
