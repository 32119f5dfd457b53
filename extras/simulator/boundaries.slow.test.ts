/** P23, S39: messages with boundary values harm no correct host. */
import { expect, test } from "vitest";
import { withBoundaries } from "@/extras/simulator/faults/boundaryLiar";
import { calmConfig } from "@/extras/simulator/world/config";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { run } from "./run";

test("a table decides and its traces stay readable while a validator and an observer send boundary values", () => {
  const config = withBoundaries({
    ...calmConfig(4, unboundedParams(PRESETS.fast)),
    chaosMs: 4_000,
    load: { transactions: 20, sizeMax: 40 },
    weak: [{ seat: 3, kind: "liar", behaviours: [] }],
  });
  const { violation, faults } = run(1, config);
  expect(violation).toBeNull();
  expect(faults["boundary values"]).toBeGreaterThan(20);
});
