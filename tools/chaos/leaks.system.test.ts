/** Plants leaks in a real process, which the soak test's probe measures. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { buildSync } from "esbuild";
import { expect, onTestFinished, test } from "vitest";
import { findLeaks } from "./leaks";
import type { Usage } from "./probe";
import { sampleOf } from "./residents";
import type { Sample } from "./soak";

/** Keeps 12 MB off the heap, where V8 alone varies by a few, 2 MB on the heap and ten open files, if the message is true. */
const PROGRAM = `
import { openSync } from "node:fs";
import { openUsage } from "./probe";
const [usage, kept] = [openUsage(), []];
process.on("message", (keeps) => {
  if (keeps) kept.push(new Uint8Array(12e6).fill(1), new Array(250_000).fill(0.5));
  for (let file = 0; keeps && file < 10; file++) openSync(process.execPath);
  process.send(usage());
});`;

/** A process of its own, because the garbage that other tests leave would hide the leak. */
function startProbed(): (keeps: boolean) => Promise<Usage> {
  const stdin = { contents: PROGRAM, resolveDir: import.meta.dirname };
  const { outputFiles } = buildSync({ stdin, bundle: true, write: false, platform: "node" });
  // V8 shrinks the young generation at times of its own. Its untouched pages would then show as a step of off-heap memory.
  const args = ["--max-semi-space-size=1", "-e", outputFiles[0]?.text ?? ""];
  const child = spawn(process.execPath, args, { stdio: [0, 1, 2, "ipc"] });
  onTestFinished(() => void child.kill());
  return async (keeps) => {
    child.send(keeps);
    return (await once(child, "message"))[0];
  };
}

test("a planted leak of native memory counts as off-heap memory, and not as mapped files", async () => {
  const offHeap = ({ rssBytes, mappedBytes, heldBytes }: Usage): number => rssBytes - mappedBytes - heldBytes;
  const usage = startProbed();
  const before = await usage(false);
  for (let count = 1; count < 5; count++) await usage(true);
  const after = await usage(true);
  const halfOfLeakBytes = (5 * 12e6) / 2;
  expect(offHeap(after) - offHeap(before)).toBeGreaterThan(halfOfLeakBytes);
  expect(after.mappedBytes - before.mappedBytes).toBeLessThan(halfOfLeakBytes);
  if (process.platform === "linux") expect(after.mappedBytes).toBeGreaterThan(0);
});

test("the leak detector finds a steady and a stepwise leak in real processes, and passes a process that stops growing", async () => {
  const processes = Object.entries({
    steady: (count: number) => count % 4 === 0,
    stepwise: (count: number) => count % 7 === 0,
    ending: (count: number) => count % 7 === 0 && count < 30,
  }).map(([name, keeps]) => {
    const usage = startProbed();
    return async (count: number) => [name, sampleOf(await usage(keeps(count))) as Sample] as const;
  });
  const extensions: string[] = [];
  const { leaks } = await findLeaks({
    planned: 20,
    doublingsMax: 2,
    // The last half then stands for 20 hours, so the 20 % that it may grow is far above V8's noise, and far below the leaks.
    everyMs: 30 * 60_000,
    take: async (count) => new Map(await Promise.all(processes.map((sample) => sample(count)))),
    onExtended: (rising) => extensions.push(...rising),
  });
  const valuesOf = (name: string) => ["off-heap memory", "heap", "open files"].map((what) => `${name}'s ${what}`);
  expect(extensions).toEqual(expect.arrayContaining(valuesOf("ending")));
  expect(leaks).toEqual([...valuesOf("steady"), ...valuesOf("stepwise")]);
});
