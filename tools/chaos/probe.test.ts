import { expect, test } from "vitest";
import { openUsage, type Usage } from "./probe";

const LEAK_BYTES = 64 * 2 ** 20;
const offHeap = ({ rssBytes, mappedBytes, heldBytes }: Usage): number => rssBytes - mappedBytes - heldBytes;

test("a planted leak of native memory counts as off-heap memory, and not as mapped files", () => {
  const usage = openUsage();
  const before = usage();
  const leak = new Uint8Array(LEAK_BYTES).fill(1);
  const after = usage();
  expect(offHeap(after) - offHeap(before)).toBeGreaterThan(leak.length / 2);
  expect(after.mappedBytes - before.mappedBytes).toBeLessThan(leak.length / 2);
  if (process.platform === "linux") expect(after.mappedBytes).toBeGreaterThan(0);
});
