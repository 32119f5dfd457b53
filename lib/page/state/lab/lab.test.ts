/** Runs scenarios on a stage that the test controls, to check when a scenario advances and that it cleans up. */

import { expect, test } from "vitest";
import { createListeners } from "@/lib/base/listeners";
import { STARTED_MS } from "@/lib/protocol/chain/testing/samples";
import { SCENARIOS } from "@/lib/scenarios/all";
import { fork } from "@/lib/scenarios/fork";
import type { Act, Scenario } from "@/lib/scenarios/scenario";
import { viewOf } from "@/lib/trace/testing/samples";
import { createLab } from "./lab";

function staged({ n = 4, cast = [1, 0] as readonly number[], breaks = false } = {}) {
  const acts: Act[] = [];
  let roused = 0;
  let due: (() => void) | null = null;
  const view = viewOf([], { n });
  let isThere = true;
  const sight = { nowMs: STARTED_MS, view, cast, liars: [], views: new Map(cast.map((seat) => [seat, view])) };
  const lab = createLab(
    {
      hasTabs: true,
      scenarios: SCENARIOS,
      sight: () => (isThere ? sight : null),
      exitIdle: () => void roused++,
      perform(act) {
        acts.push(act);
        if (breaks && act.type === "submit") return Promise.reject(new Error("got a full pool"));
        return Promise.resolve(act.type === "submit" ? { seat: act.seat, id: "ab", duplicate: false } : null);
      },
    },
    (_, run) => {
      due = run;
      return () => {
        due = null;
      };
    },
  );
  const settled = () => new Promise((done) => setImmediate(done));
  return {
    lab,
    acts,
    sight,
    roused: () => roused,
    isIdle: () => due === null,
    show(isTable: boolean) {
      isThere = isTable;
    },
    async look() {
      await settled();
      due?.();
      await settled();
    },
  };
}

test("a scenario that is unknown or has unmet requirements is refused with a reason", () => {
  const { lab, acts } = staged({ cast: [0] });
  expect(lab.run("flying pigs")).toBe("There is no scenario called flying pigs.");
  expect(lab.run("partition")).toBe("It needs 2 running validators in this browser; this browser has 1.");
  expect(lab.run("equivocation")).toMatch(/practice validator/);
  expect(lab.run("whitepaper")).toBe("It needs a table in whitepaper mode.");
  expect(lab.store.getState()).toMatchObject({ play: null, refused: { id: "whitepaper" } });
  expect(acts).toEqual([]);
  lab.clear();
  expect(lab.store.getState().refused).toBeNull();
});

test("stopping a scenario heals all faults and ends its polling", async () => {
  const { lab, acts, look, isIdle, roused } = staged();
  expect(lab.run("committer-silent")).toBeNull();
  expect(roused()).toBe(1); // P14: whoever plays wants to see rounds.
  await look();
  expect(acts.map(({ type }) => type)).toEqual(["inject"]);
  lab.clear();
  await look();
  expect(acts.at(-1)).toEqual({ type: "heal" });
  expect(isIdle()).toBe(true);
  expect(lab.store.getState().play).toBeNull();
});

test("a rejected action aborts the scenario with the reason, and heals all faults", async () => {
  const { lab, acts, look } = staged({ breaks: true });
  lab.run("happy");
  await look();
  expect(lab.store.getState().play).toMatchObject({ state: "aborted", why: "got a full pool" });
  expect(acts.at(-1)).toEqual({ type: "heal" });
});

test("if the tab leaves the table, the scenario aborts, heals its faults and does not resume", async () => {
  const { lab, acts, look, show, isIdle } = staged();
  lab.run("committer-silent");
  await look();
  show(false);
  expect(lab.run("happy")).toBe("There is no table to run it on: it has not started yet, or this tab has left it.");
  await look();
  const why = "this tab left the table";
  expect(lab.store.getState().play).toMatchObject({ state: "aborted", why });
  expect([acts.at(-1), isIdle()]).toEqual([{ type: "heal" }, true]);
  show(true);
  await look();
  expect(lab.store.getState().play?.state).toBe("aborted");
  expect(lab.run("happy")).toBeNull();
});

test("starting a scenario ends the running scenario", async () => {
  const { lab, acts, look } = staged();
  lab.run("partition");
  await look();
  lab.run("late-joiner");
  await look();
  expect(acts.map(({ type }) => type)).toContain("heal");
  expect(lab.store.getState().play?.scenario.id).toBe("late-joiner");
});

test("P14: a waiting scenario keeps the table out of idle mode", async () => {
  const { lab, look, sight, roused } = staged();
  lab.run("committer-silent");
  for (let seconds = 0; seconds < 70; seconds++) {
    sight.nowMs += 1_000;
    await look();
  }
  expect(roused()).toBe(4);
});

test.each([
  ["committer-silent", { state: "running", focus: 1 }],
  ["partition", { state: "aborted", why: "another tab of this browser does not respond" }],
])("the scenario %s proceeds or aborts, instead of hanging, if another tab does not respond", async (id, outcome) => {
  const { lab, look, sight } = staged();
  sight.views.delete(0);
  lab.run(id);
  for (let looks = 0; looks < 25; looks++) await look();
  expect(lab.store.getState().play).toMatchObject(outcome);
});

test("a scenario fails with a reason if its fault expires before a round fails", async () => {
  const { lab, look, sight } = staged();
  lab.run("committer-silent");
  sight.nowMs += 310_000;
  await look();
  expect(lab.store.getState().play).toMatchObject({ state: "failed", why: "its fault expired before a round failed" });
});

test("the fork scenario is available only in an environment that lists it, such as the sandbox", () => {
  const stage = { sight: () => null, perform: async () => null, exitIdle: () => undefined };
  const never = () => () => undefined;
  expect(createLab(stage, never).unmet(fork)).toBe("It runs only in the sandbox.");
  expect(createLab({ ...stage, scenarios: [fork] }, never).run("fork")).toMatch(/^There is no table/);
});

test("after a rewind, a scenario shows its state of that moment and continues from there", async () => {
  const { lab, acts, look, sight } = staged();
  const rewinds = createListeners<number>((error) => expect.unreachable(String(error)));
  lab.follow({ events: () => sight.nowMs - STARTED_MS, onRewind: rewinds.add });
  const goTo = async (position: number) => {
    const isBack = STARTED_MS + position < sight.nowMs;
    sight.nowMs = STARTED_MS + position;
    if (isBack) rewinds.emit(position);
    await look();
    await look();
    return lab.store.getState().play;
  };
  const from = (position: number): Scenario["steps"][number] => ({
    when: () => true,
    say: () => `Waiting for ${position}.`,
    act: () => [{ type: "restart", seat: position }],
    expect: { text: "It is reached", holds: ({ nowMs }) => nowMs >= STARTED_MS + position },
    within: 100,
  });
  await goTo(10);
  lab.run({ id: "two", title: "", sees: "", needs: { seats: [1, 4], cast: 0 }, steps: [from(20), from(30)] });
  await look();
  await goTo(20);
  expect(await goTo(30)).toMatchObject({ state: "passed" });
  acts.length = 0;
  expect(await goTo(25)).toMatchObject({ state: "running", verdicts: ["pass", "open"] });
  expect(await goTo(15)).toMatchObject({ verdicts: ["open", "open"], said: ["Waiting for 20."] });
  expect(acts).toEqual([]);
  await goTo(20);
  expect(await goTo(30)).toMatchObject({ state: "passed" });
  expect(acts).toEqual([{ type: "restart", seat: 30 }, { type: "heal" }]);
  expect(await goTo(5)).toBeNull();
});
