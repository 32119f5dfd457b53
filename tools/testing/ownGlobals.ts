/**
 * Test setup: restores mocked globals and methods after each test file, and fails a file that leaves a new global
 * behind. Test files share processes in no fixed order, so a leaked global would cause failures on some machines only.
 * Names that start with two underscores are ignored, because libraries use them for their own registries.
 */
import { IDBFactory } from "fake-indexeddb";
import { afterAll, expect, vi } from "vitest";

// `fake-indexeddb/auto` runs once in a process, so a file would otherwise find the databases of earlier files.
if ("indexedDB" in globalThis) globalThis.indexedDB = new IDBFactory();

const before = new Set(Object.keys(globalThis));
const isLeft = (name: string): boolean => !before.has(name) && !name.startsWith("__");

afterAll(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
  expect(Object.keys(globalThis).filter(isLeft), "globals that this file leaves behind").toEqual([]);
});
