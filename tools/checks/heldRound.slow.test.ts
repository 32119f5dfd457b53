/** Plays the edge cases at a simulated table, and compares each step's text with the view that it displays. */
import { expect, test } from "vitest";
import { moveOn, screenOf } from "@/components/present/lesson";
import { advance, createSandbox, perform, type Seen, wallMs, watch } from "@/extras/sandbox/table";
import { present } from "@/lib/base/assert";
import { createDisplayedView } from "@/lib/page/state/display/displayedView";
import { createPlayer } from "@/lib/page/state/history/player";
import { createRoundStepper } from "@/lib/page/state/history/roundStepper";
import { holdFailures } from "@/lib/page/state/lab/holdFailures";
import { createLab } from "@/lib/page/state/lab/lab";
import { PRESETS } from "@/lib/protocol/chain/params";
import { SCENARIOS } from "@/lib/scenarios/all";
import { createHistory } from "@/lib/trace/history";
import { currentRound } from "@/lib/trace/phase";
import { type Command, SETTINGS } from "@/lib/validator/port/sandbox";
import { initialState } from "@/lib/validator/session/state";
import { createTabStore } from "@/lib/validator/session/store";

const POLL_MS = 100;
const { idleMs, roundMs } = PRESETS.lecture;

function createPage(seats = 4) {
  const sandbox = createSandbox({ ...SETTINGS, seats, preset: "lecture" });
  watch(sandbox, 0);
  const view = () => present(sandbox.views[0], "the view of seat 0");
  const history = createHistory(null);
  history.restart(view());
  const record = (seen: Seen[]) => history.take(seen.flatMap(({ host, event }) => (host === 0 ? [event] : [])));
  const order = (command: Command) => record(perform(sandbox, command));
  const clock = { dateMs: () => wallMs(sandbox), after: () => () => undefined };
  const displayed = createDisplayedView(createTabStore(initialState("", "", null)), clock);
  const player = createPlayer(history, displayed, clock, true);
  const roundStepper = createRoundStepper(history, player);
  const due = new Set<() => void>();
  const cast = [...sandbox.views.keys()].reverse();
  const lab = createLab(
    {
      scenarios: SCENARIOS,
      exitIdle: () => order({ type: "rouse" }),
      sight: () => ({ nowMs: wallMs(sandbox), view: view(), cast, liars: [], views: new Map(sandbox.views.entries()) }),
      async perform(act) {
        if (act.type === "inject" || act.type === "submit") order(act);
        return null;
      },
    },
    (_, run) => {
      due.add(run);
      return () => void due.delete(run);
    },
  );
  holdFailures(lab, roundStepper);
  let nowMs = 0;
  async function pass(ms: number): Promise<void> {
    for (const untilMs = nowMs + ms; nowMs < untilMs; nowMs += POLL_MS) {
      record(advance(sandbox, nowMs + POLL_MS));
      roundStepper.extend();
      for (const run of [...due]) if (due.delete(run)) run();
      await new Promise(setImmediate);
    }
  }
  const held = () => present(roundStepper.store.getState().held, "a held round");
  /** Steps to the end. */
  const read = () =>
    held().steps.map(({ text }) => {
      const shown = displayed.store.getState().view;
      const round = present(currentRound(shown), "a round");
      expect([shown.height, round.round]).toEqual([held().height, held().round]);
      expect(displayed.store.getState().lingers).toBe(false);
      roundStepper.step(1);
      return { text, round };
    });
  return { lab, roundStepper, player, order, pass, held, read };
}

const CASES = [
  ["committer-silent", [/turn of/, /commitment did not arrive/]],
  ["proposer-silent", [/turn of/, /drew/, /no block arrived/]],
  ["short-of-quorum", [/turn of/, /drew/, /got only \d of the \d signatures/]],
] as const;

test.each(CASES.flatMap(([id, texts]) => [0, 1, 2, 3].map((at) => ({ id, texts, at, seats: at < 3 ? 4 : 8 }))))(
  "the UI freezes on the failed round of the edge case $id, and explains it ($seats validators, start delayed by $at s)",
  async ({ id, texts, at, seats }) => {
    const { lab, pass, held, read } = createPage(seats);
    await pass(2 * idleMs + 1_000 * at);
    lab.run(id);
    await pass(3 * POLL_MS);
    expect(lab.store.getState().play?.wait).toMatch(/^Waiting for .+: about \d+ s\.$/);
    await pass(2 * idleMs + roundMs);
    expect(held()).toMatchObject({ at: 0, round: 0 });
    await pass(2 * idleMs);
    const steps = read();
    const wanted = [...texts, /voted to give up/, /round 1 finalized/];
    expect(steps.map(({ text }) => text)).toEqual(wanted.map((text) => expect.stringMatching(text)));
    const [missing, givenUp, final] = steps.slice(-3).map(({ round }) => round);
    expect([missing?.nullified, givenUp?.certificates.nullify, final?.certificates.finality]).toEqual([[], true, true]);
  },
);

test("a round that fails outside a scenario neither freezes the live view nor replaces the round that the user is inspecting", async () => {
  const { roundStepper, player, order, pass, held, read } = createPage();
  await pass(3 * idleMs);
  order({ type: "inject", seat: 3, fault: { type: "withhold", what: "commitment", rounds: null } });
  await pass(2 * idleMs + roundMs);
  expect(player.store.getState().mode).toBe("live");
  roundStepper.hold(2, 0);
  await pass(5 * idleMs + roundMs);
  expect(held()).toMatchObject({ height: 2, at: 0, failure: null, isOpen: false });
  const wanted = [/turn of/, /drew/, /proposed an empty block/, /attested/, /#2 is final/];
  expect(read().map(({ text }) => text)).toEqual(wanted.map((text) => expect.stringMatching(text)));
  expect(roundStepper.step(1)).toBe(false);
  player.stepRound(1);
  expect(roundStepper.store.getState().held).toBeNull();
  roundStepper.hold(99, 0);
  await pass(POLL_MS);
  expect(roundStepper.store.getState().missing).toEqual({ height: 99, round: 0 });
});

test("the presenter's button steps through the explanation of a failed round, and then returns to the live view", async () => {
  const { lab, roundStepper, player, pass, held } = createPage();
  await pass(idleMs);
  lab.setAuto(false);
  lab.run("committer-silent");
  await pass(4 * idleMs + roundMs);
  for (const { text } of held().steps) {
    expect(screenOf(lab, roundStepper)).toMatchObject({ said: text, state: "reading" });
    moveOn(lab, roundStepper);
  }
  expect(player.store.getState().mode).toBe("live");
});
