import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { startEarly, takeWorker } from "./validatorWorker";

/** The fake workers that the page has created. */
let workers: EventTarget[];
let isAllowed: boolean;

beforeEach(() => {
  [workers, isAllowed] = [[], true];
  vi.stubGlobal("document", { scripts: [] });
  vi.stubGlobal(
    "Worker",
    class extends EventTarget {
      constructor() {
        super();
        if (!isAllowed) throw new DOMException("no workers here", "SecurityError");
        workers.push(this);
      }
    },
  );
});
afterEach(() => vi.unstubAllGlobals());

test("the first validator gets the prestarted worker, and each further validator a new worker", () => {
  startEarly();
  expect(workers).toHaveLength(1);
  const taken = [takeWorker(), takeWorker()];
  expect(taken).toEqual(workers);
  expect(new Set(taken).size).toBe(2);
});

test("a prestarted worker that failed to load is replaced, so that the caller can see the error", () => {
  startEarly();
  workers[0]?.dispatchEvent(new Event("error"));
  expect(takeWorker()).toBe(workers[1]);
});

test("if the browser forbids workers, prestarting fails silently, and the error is thrown when a validator needs the worker", () => {
  isAllowed = false;
  startEarly();
  expect(takeWorker).toThrow("no workers here");
});
