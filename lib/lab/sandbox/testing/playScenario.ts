/** Test support: plays a whole scenario in a sandbox, which takes less than a second. */

import {
  advance,
  createSandbox,
  idOfText,
  nextMs,
  perform,
  type Sandbox,
  seatedViews,
  wallMs,
} from "@/lib/lab/sandbox/table";
import { abort, advance as advancePlay, beginPlay, type Play, type Sight, withSent } from "@/lib/lab/scenarios/play";
import { type Act, type Scenario, unmet } from "@/lib/lab/scenarios/scenario";
import { type Command, SETTINGS, type Settings } from "@/lib/port/sandbox";

/** The smallest table that the scenario allows, with at least four seats if possible. */
function settingsFor({ needs }: Scenario, seed: number): Settings {
  const seats = Math.min(Math.max(4, needs.seats[0]), needs.seats[1]);
  const newcomers = needs.newcomer === true ? 1 : 0;
  return { ...SETTINGS, seats, seed, newcomers, preset: "fast", delegation: needs.delegation ?? "fair", delayMs: 20 };
}

/** Virtual time between two looks; live tabs are looked at about as often. */
const LOOK_MS = 50;
/** The scenario begins after this, when the first blocks are final. */
const WARM_MS = 2_000;
/** A play that takes longer is stuck. */
const LOOKS_MAX = 20_000;

/** @param mishaps commands at the beginning of which the play does not know */
export function playScenario(
  scenario: Scenario,
  seed: number,
  mishaps: readonly Command[] = [],
): { readonly play: Play; readonly sandbox: Sandbox } {
  const sandbox = createSandbox(settingsFor(scenario, seed));
  advance(sandbox, WARM_MS);
  let play = beginPlay(scenario, sightOf(sandbox));
  const problem = unmet(scenario, sightOf(sandbox).view, castOf(sandbox), castOf(sandbox));
  if (problem !== null) return { play: abort(play, problem), sandbox };
  for (const mishap of mishaps) perform(sandbox, mishap);
  for (let looks = 0; looks < LOOKS_MAX && play.state === "running"; looks++) {
    const { play: next, acts } = advancePlay(play, sightOf(sandbox));
    play = next;
    for (const act of acts) play = carryOut(sandbox, play, act);
    if (acts.length === 0)
      advance(sandbox, Math.max(sandbox.world.nowMs + LOOK_MS, Math.min(nextMs(sandbox), wallMs(sandbox))));
  }
  return { play, sandbox };
}

/** All seats follow commands. */
const castOf = ({ settings }: Sandbox): readonly number[] => Array.from({ length: settings.seats }, (_, seat) => seat);

function sightOf(sandbox: Sandbox): Sight {
  const cast = castOf(sandbox);
  const view = sandbox.views[sandbox.settings.seats - 1];
  if (view === undefined) throw new RangeError("a sandbox has at least one seat");
  return {
    nowMs: wallMs(sandbox),
    view,
    cast,
    liars: cast.slice(0, 1),
    views: new Map(seatedViews(sandbox).entries()),
  };
}

export function carryOut(sandbox: Sandbox, play: Play, act: Act): Play {
  if (act.type === "heal") perform(sandbox, { type: "heal", seat: null, fault: null });
  else perform(sandbox, act);
  if (act.type !== "submit") return play;
  const id = idOfText(sandbox, act.text);
  return withSent(play, { seat: act.seat, id, duplicate: play.sent.some((sent) => sent.id === id) });
}
