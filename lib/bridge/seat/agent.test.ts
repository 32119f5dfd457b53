import { expect, onTestFinished, test } from "vitest";
import { startAgent } from "./agent";

test("a validator's bridge agent reports no fault when it has nothing to read from the L1, so it does not block readiness", async () => {
  const first = new Promise((onL1Fault) => {
    const l1 = { url: "http://127.0.0.1:1", depth: 0 };
    onTestFinished(startAgent({ l1, l2: async () => null, links: () => [], view: () => null, onL1Fault }).close);
  });
  expect(await first).toBeNull();
});
