/**
 * The sandbox's worker: virtual time is in whole milliseconds, commands run between events, the page gets the results.
 */

import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { describeVoting, votingOf } from "@/lib/page/selectors/quorum";
import { reduceAll } from "@/lib/trace/reduce";
import { type FromSandbox, SETTINGS } from "@/lib/validator/port/sandbox";
import { createSandboxHost } from "./host";

/**
 * @param tookMs what a batch takes the page to draw
 * @param workMs what the worker takes between two looks at its clock
 */
function served(tookMs = 1, workMs = 0) {
  const told: FromSandbox[] = [];
  const due: (() => void)[] = [];
  let nowMs = 0;
  const serve = createSandboxHost({
    post: (message) => told.push(message),
    // A clock as a browser's: not in whole milliseconds.
    nowMs() {
      nowMs += workMs;
      return nowMs;
    },
    after: (_, run) => void due.push(run),
  });
  return {
    serve,
    told,
    timers: () => due.length,
    beat(times: number) {
      for (let i = 0; i < times; i++) {
        nowMs += 33.37;
        for (const run of due.splice(0)) run();
        serve({ type: "drawn", batches: 1, tookMs });
      }
    },
    status: () => told.findLast((it) => it.type === "batch")?.status,
  };
}

test("a running sandbox accepts a command when the browser's clock has a fractional millisecond", () => {
  const { serve, beat, told, status } = served();
  serve({ type: "open", instant: { settings: { ...SETTINGS, preset: "fast" }, commands: [], events: 0 }, seat: 1 });
  serve({ type: "run", speed: 1 });
  beat(40);
  const before = status()?.view.tip.height ?? 0;
  serve({ type: "command", id: 7, command: { type: "submit", seat: 2, text: "in between" } });
  beat(80);
  const after = status();
  expect(after?.view.tip.height).toBeGreaterThan(before);
  expect(after?.view.final).toBe(1);
  expect(Number.isInteger(after?.wallMs)).toBe(true);
  expect(told.find((it) => it.type === "done")).toMatchObject({ id: 7, submitted: { duplicate: false } });
  expect(told.filter((it) => it.type === "batch")[0]).toMatchObject({ events: [] });
});

test("the sandbox worker sends the views of all validators only while the page requests them", () => {
  const { serve, told, status } = served();
  serve({ type: "open", instant: { settings: SETTINGS, commands: [], events: 500 }, seat: 2 });
  expect(status()?.views).toBeNull();
  const before = told.length;
  serve({ type: "survey", all: true });
  expect(told, "the play waits for them").toHaveLength(before + 1);
  expect(status()?.views).toHaveLength(SETTINGS.seats);
  expect(status()?.views?.[2]).toEqual(status()?.view);
  serve({ type: "survey", all: false });
  serve({ type: "step", until: "event" });
  expect(status()?.views).toBeNull();
});

test.each([
  [2, 20],
  [60, 7],
  [5_000, 3],
])(
  "a page that takes %i ms to render gets at most %i updates from the sandbox worker in two seconds",
  (tookMs, timesMax) => {
    const { serve, told, beat } = served(tookMs);
    serve({ type: "open", instant: { settings: { ...SETTINGS, preset: "fast" }, commands: [], events: 0 }, seat: 0 });
    serve({ type: "run", speed: 1 });
    beat(1);
    const before = told.length;
    beat(60);
    expect(told.length - before).toBeLessThanOrEqual(timesMax);
    expect(told.length - before).toBeGreaterThan(0);
  },
);

test("a transaction that a paused validator refused stays out of the sandbox's command history, and can be submitted again", () => {
  const { serve, told, status } = served();
  const submitted = (id: number, seat: number) => {
    serve({ type: "command", id, command: { type: "submit", seat, text: "x" } });
    return told.find((it) => it.type === "done" && it.id === id);
  };
  serve({ type: "open", instant: { settings: SETTINGS, commands: [], events: 100 }, seat: 0 });
  serve({ type: "command", id: 1, command: { type: "inject", seat: 2, fault: { type: "pause" } } });
  expect(submitted(2, 2)).toMatchObject({ submitted: null });
  expect(status()?.instant.commands.map(({ command }) => command.type)).toEqual(["inject"]);
  expect(submitted(3, 1)).toMatchObject({ submitted: { duplicate: false } });
  expect(submitted(4, 3)).toMatchObject({ submitted: { duplicate: true } });
});

test("a stopped or hidden sandbox sets no timer, and a hidden sandbox later resumes at the same virtual time", () => {
  const { serve, beat, timers, status } = served();
  serve({ type: "open", instant: { settings: SETTINGS, commands: [], events: 0 }, seat: 0 });
  expect(timers()).toBe(0);
  serve({ type: "run", speed: 1 });
  beat(30);
  serve({ type: "see", isSeen: false });
  const hiddenMs = status()?.wallMs ?? 0;
  beat(300);
  expect([timers(), status()?.wallMs]).toEqual([0, hiddenMs]);
  serve({ type: "see", isSeen: true });
  beat(15);
  expect((status()?.wallMs ?? 0) - hiddenMs).toBeGreaterThan(300);
  expect((status()?.wallMs ?? 0) - hiddenMs).toBeLessThan(700);
  serve({ type: "run", speed: 0 });
  beat(1);
  expect(timers()).toBe(0);
});

test.each(["link", "jump"])("a %s to a distant event reports its progress, and can be stopped", (how) => {
  const { serve, beat, timers, status } = served(1, 200);
  const events = 99_999_999;
  serve({ type: "open", instant: { settings: SETTINGS, commands: [], events: how === "link" ? events : 0 }, seat: 0 });
  if (how === "jump") serve({ type: "seek", events });
  const first = status()?.instant.events ?? 0;
  beat(2);
  expect(status()?.goal).toBe(events);
  expect(status()?.instant.events).toBeGreaterThan(first);
  serve({ type: "run", speed: 0 });
  beat(1);
  expect([status()?.goal, timers()]).toEqual([null, 0]);
});

test("a link that is opened in slices reaches the same state as one that is opened at once", () => {
  const commands = [{ afterEvents: 300, atMs: 0, command: { type: "submit", seat: 1, text: "x" } }] as const;
  const [slow, fast] = [served(1, 200), served()];
  for (const { serve } of [slow, fast])
    serve({ type: "open", instant: { settings: SETTINGS, commands, events: 500 }, seat: 0 });
  expect(slow.status()?.goal).toBe(500);
  slow.beat(10);
  expect(slow.status()).toEqual(fast.status());
});

test("a fork opens at the exact time of its original, also between two events", () => {
  const [original, fork] = [served(), served()];
  original.serve({ type: "open", instant: { settings: SETTINGS, commands: [], events: 0 }, seat: 2 });
  original.serve({ type: "run", speed: 1 });
  original.beat(50);
  original.serve({ type: "run", speed: 0 });
  const { instant, seat, wallMs, digest } = present(original.status(), "a state");
  fork.serve({ type: "open", instant, seat: 0 });
  fork.serve({ type: "align", seat, wallMs });
  expect(fork.status()).toMatchObject({ instant, seat, wallMs, digest });
});

test("a link to a held round gives the page the events from before that height until the link's last", () => {
  const { serve, beat, told, status } = served(1, 200);
  serve({ type: "open", instant: { settings: SETTINGS, commands: [], events: 1_500 }, seat: 0, heldHeight: 5 });
  beat(40);
  const { snapshot, events } = present(
    told.findLast((it) => it.type === "batch"),
    "a batch",
  );
  expect(snapshot?.tip.height).toBe(2);
  expect(status()?.view.tip.height).toBeGreaterThan(5);
  expect(reduceAll(present(snapshot, "a view"), events)).toEqual(status()?.view);
});

test("in a frozen sandbox, another seat's view counts all four validators as voting", () => {
  const { serve, beat, status } = served();
  serve({ type: "open", instant: { settings: { ...SETTINGS, preset: "fast" }, commands: [], events: 0 }, seat: 0 });
  serve({ type: "run", speed: 1 });
  beat(250);
  serve({ type: "run", speed: 0 });
  serve({ type: "observe", seat: 2 });
  const { view } = present(status(), "a status");
  expect([view.seat, describeVoting(votingOf({ view, members: [], online: true }))]).toEqual([
    2,
    "4 of 4 voting, 3 needed",
  ]);
});

test("after a rewind, the page gets the events of the newest failed round again", () => {
  const { serve, beat, told, status } = served();
  serve({ type: "open", instant: { settings: { ...SETTINGS, preset: "fast" }, commands: [], events: 0 }, seat: 0 });
  serve({ type: "run", speed: 1 });
  beat(40);
  serve({
    type: "command",
    id: 1,
    command: { type: "inject", seat: 1, fault: { type: "withhold", what: "commitment", rounds: 1 } },
  });
  beat(120);
  serve({ type: "seek", events: (status()?.instant.events ?? 0) - 10 });
  const {
    snapshot,
    events,
    status: after,
  } = present(
    told.findLast((it) => it.type === "batch"),
    "a batch",
  );
  const { height, round } = present(after.view.failed.at(-1), "a failed round");
  expect(events).toContainEqual(expect.objectContaining({ type: "entered", height, round }));
  expect(reduceAll(present(snapshot, "a snapshot"), events)).toEqual(after.view);
});
