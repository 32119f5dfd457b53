import { expect, onTestFinished, test } from "vitest";
import { startAgent } from "./agent";

test("a validator reports no L1 fault while it has nothing to read from the L1", async () => {
  const first = new Promise((onL1Error) => {
    const l1 = { url: "http://127.0.0.1:1", depth: 0 };
    onTestFinished(startAgent({ l1, l2: async () => null, links: () => [], view: () => null, onL1Error }).close);
  });
  expect(await first).toBeNull();
});
