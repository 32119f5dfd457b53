import { afterEach, expect, test, vi } from "vitest";
import { present } from "@/lib/base/assert";
import { viewOf } from "@/lib/trace/testing/fixtures";
import type { View } from "@/lib/trace/view";
import { trackNewest } from "./newest";
import type { Observer } from "./observer";

afterEach(() => void vi.restoreAllMocks());

/** The test plays the observer of a table of four, at height 10. The peer with the index 4 is another observer. */
function track(hasSeat: boolean | null = true) {
  const clock = vi.spyOn(performance, "now").mockReturnValue(0);
  const link = {
    session: "",
    state: "connected",
    heardAt: 0,
    rttMs: null,
    bytesIn: 0,
    bytesOut: 0,
    queuedBytes: 0,
  } as const;
  const peers = [0, 1, 2, 3, null].map((seat, at) => ({ ...link, peer: `peer ${at}`, seat }));
  const first = viewOf([]);
  let view: View = { ...first, peers, tip: { ...first.tip, height: 10 } };
  const handlers = new Map<string, (event: object) => void>();
  let startSession = (): void => {};
  const observer = {
    view: () => view,
    isRunning: () => true,
    onGenesis(run: () => void) {
      startSession = run;
    },
    on(type: string, handler: (event: object) => void) {
      handlers.set(type, handler);
      return () => handlers.delete(type);
    },
  } as unknown as Observer;
  const newest = trackNewest({ observer, hasSeat: () => hasSeat, isShared: false });
  startSession();
  return {
    ...newest,
    startSession,
    isListening: () => handlers.has("message"),
    pass: (ms: number) => clock.mockReturnValue(ms),
    report: (at: number, final: number) =>
      present(
        handlers.get("message"),
        "a listener",
      )({ kind: "status", direction: "in", peer: `peer ${at}`, height: final + 1 }),
    reach(height: number) {
      view = { ...view, tip: { ...view.tip, height } };
    },
  };
}

test("a gateway counts as synced only once it reaches the validators' height, and must sync again after its embedded node restarts", () => {
  const { height, report, reach, pass, isListening, startSession } = track();
  expect(height()).toBeNull();
  for (const seat of [0, 1, 2]) report(seat, 11);
  pass(60_000);
  expect(height()).toBeNull();
  reach(11);
  expect([height(), isListening()]).toEqual([11, false]);
  startSession();
  expect(height()).toBeNull();
});

test("height reports from a non-validator or from f lagging validators do not make a gateway count as synced", () => {
  const { height, report, pass } = track();
  report(4, 0);
  report(0, 10);
  expect(height()).toBeNull();
  report(1, 600);
  pass(60_000);
  expect(height()).toBeNull();
});

test("f validators that report too high a height do not keep a gateway from counting as synced", () => {
  const { height, report } = track();
  for (const [seat, final] of [1e9, 10, 9].entries()) report(seat, final);
  expect(height()).toBe(10);
});

test("if only one validator reports its height, the gateway trusts that height after a timeout", () => {
  const { height, report, pass } = track();
  report(0, 10);
  pass(60_000);
  expect(height()).toBe(10);
});

test.each([
  ["does not count as synced while a validator is online", true, null, null],
  ["counts as synced at once if no validator is online", false, 10, 10],
  ["counts as synced after a timeout if it cannot tell whether a validator is online", null, null, 10],
])("a gateway to which no validator has reported a height %s", (_, hasSeat, first, later) => {
  const { height, pass } = track(hasSeat);
  expect(height()).toBe(first);
  pass(60_000);
  expect(height()).toBe(later);
});
