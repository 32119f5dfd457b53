/**
 * A lesson: the scenarios of the lab that this table can run, one after the other. Each step waits until the presenter
 * moves on.
 */

import { parse } from "@/lib/network/signaling/fields";
import { type Screen, screenSchema, type Tap, tapSchema } from "@/lib/network/signaling/remote";
import type { RoundStepper } from "@/lib/page/state/history/roundStepper";
import type { Lab } from "@/lib/page/state/lab/lab";
import { SCENARIOS, withAdded } from "@/lib/scenarios/all";
import type { Scenario } from "@/lib/scenarios/scenario";

/** Steps through a held round, continues after a text that waits for the reader, or begins the next scenario when none is running. */
export function moveOn(lab: Lab, roundStepper: RoundStepper): void {
  const { held } = roundStepper.store.getState();
  if (held !== null) {
    if (!roundStepper.step(1) && !held.isOpen) roundStepper.live();
    return;
  }
  const { play, isWaiting } = lab.store.getState();
  if (play?.state === "running") {
    if (isWaiting) lab.next();
    return;
  }
  const next = nextOf(lab);
  if (next === undefined) return;
  lab.setAuto(false);
  lab.run(next);
}

/** What the presenter's phone shows of the lesson. */
export function screenOf(lab: Lab, roundStepper: RoundStepper): Screen {
  const { play, isWaiting } = lab.store.getState();
  const next = nextOf(lab)?.title ?? null;
  const { held } = roundStepper.store.getState();
  if (held !== null)
    return {
      title: `#${held.height} round ${held.round}`,
      said: held.steps[held.at]?.text ?? "",
      state: "reading",
      next,
    };
  if (play === null) return { title: null, said: "", state: "waiting", next };
  const state = play.state !== "running" ? "over" : isWaiting ? "reading" : "running";
  return { title: play.scenario.title, said: play.said.at(-1) ?? play.scenario.sees, state, next };
}

/** The last message that a page sends when it stops presenting or closes. */
export const ENDED: Screen = { title: null, said: "", state: "ended", next: null };

function nextOf(lab: Lab): Scenario | undefined {
  const id = lab.store.getState().play?.scenario.id;
  const lesson = withAdded(SCENARIOS, lab.scenarios);
  const at = lesson.findIndex((scenario) => scenario.id === id);
  return lesson.slice(at + 1).find((scenario) => lab.unmet(scenario) === null);
}

/** Parses the phone's request. Null if this page does not recognize it. */
export function tapOf(word: unknown): Tap["tap"] | null {
  const tap = parse(tapSchema, word);
  return tap.ok ? tap.value.tap : null;
}

export function readScreen(word: unknown): Screen | null {
  const screen = parse(screenSchema, word);
  return screen.ok ? screen.value : null;
}
