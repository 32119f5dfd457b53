/** Test support: plays a whole scenario in a sandbox, which takes less than a second. */

import { lookAt } from "@/extras/sandbox/envelopes";
import type { Dapp } from "@/extras/sandbox/ethereum/dapp";
import {
  advance,
  createSandbox,
  hostIndexOf,
  idOfNext,
  nextMs,
  perform,
  poolOf,
  type Sandbox,
  seatedViews,
  wallMs,
} from "@/extras/sandbox/table";
import { finalsIn } from "@/extras/simulator/hosts/finals";
import { present } from "@/lib/base/assert";
import type { TxId } from "@/lib/protocol/chain/ids";
import { PRESETS } from "@/lib/protocol/chain/params";
import { abort, advance as advancePlay, beginPlay, type Play, type Sight, withResult } from "@/lib/scenarios/play";
import { type Act, type MarketAct, type Scenario, unmet } from "@/lib/scenarios/scenario";
import { readingOf } from "@/lib/scenarios/swaps";
import { MARKET_NAMESPACE, swapText } from "@/lib/trace/market";
import {
  type BuyCommand,
  type Command,
  SETTINGS,
  type Settings,
  type SubmitCommand,
} from "@/lib/validator/port/sandbox";

/** The smallest table that the scenario allows, with at least four seats if possible. */
function settingsFor({ needs }: Scenario, seed: number): Settings {
  const seats = Math.min(Math.max(4, needs.seats[0]), needs.seats[1]);
  const newcomers = needs.newcomer === true ? 1 : 0;
  const delegation = needs.delegation ?? "fair";
  // The page's sandbox allows sealing, whatever the scenario needs.
  return { ...SETTINGS, seats, seed, newcomers, delegation, delayMs: 20, sealing: true };
}

/** Virtual time between two looks; live tabs are looked at about as often. */
const POLL_MS = 50;
/** The scenario begins after this, or later at a slow pace, when the first blocks are final. */
const WARM_MS = 2_000;
/** A play that takes longer is stuck. */
const POLLS_MAX = 20_000;

/**
 * @param mishaps commands at the beginning of which the play does not know
 * @param dapp gives the table an Ethereum chain
 */
export function playScenario(
  scenario: Scenario,
  seed: number,
  mishaps: readonly Command[] = [],
  dapp?: Dapp,
  { seats, cast, onSaid, preset = "fast" }: Staging = {},
): { readonly play: Play; readonly sandbox: Sandbox } {
  const sandbox = createSandbox({ ...settingsFor(scenario, seed), preset, ...(seats && { seats }) }, dapp);
  const sight = () => (cast === undefined ? sightOf(sandbox) : narrowed(sightOf(sandbox), cast));
  advance(sandbox, Math.max(WARM_MS, 2 * PRESETS[preset].idleMs));
  let play = beginPlay(scenario, sight());
  const problem = unmet(scenario, sight().view, sight().cast, sight().cast, sight().pool);
  if (problem !== null) return { play: abort(play, problem), sandbox };
  for (const mishap of mishaps) perform(sandbox, mishap);
  for (let looks = 0; looks < POLLS_MAX && play.state === "running"; looks++) {
    const { play: next, acts } = advancePlay(play, sight());
    if (next.said.length > play.said.length) onSaid?.(next.said.at(-1) ?? "", sandbox);
    play = next;
    for (const act of acts) play = carryOut(sandbox, play, act);
    // A read that has to wait is repeated at the next look.
    if (acts.every(({ type }) => type === "readSwaps"))
      advance(sandbox, Math.max(sandbox.world.nowMs + POLL_MS, Math.min(nextMs(sandbox), wallMs(sandbox))));
  }
  return { play, sandbox };
}

interface Staging {
  readonly seats?: number;
  /** Default: fast. */
  readonly preset?: Settings["preset"];
  /** The seats of the watching browser. Default: all. */
  readonly cast?: readonly number[];
  /** Called with each sentence of the narration. */
  readonly onSaid?: (text: string, sandbox: Sandbox) => void;
}

/** The other people do what the narration asks of them. */
export function obey(text: string, sandbox: Sandbox): void {
  if (text.includes("can press Resume")) perform(sandbox, { type: "heal", seat: null, fault: null });
  for (const [, seat] of /Ask (.*) to press Pause/.exec(text)?.[1]?.matchAll(/seat (\d+)/g) ?? [])
    perform(sandbox, { type: "inject", seat: Number(seat), fault: { type: "pause" } });
}

const narrowed = (sight: Sight, cast: readonly number[]): Sight => ({
  ...sight,
  cast,
  views: new Map([...sight.views].filter(([seat]) => cast.includes(seat))),
});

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
    pool: poolOf(sandbox, sandbox.settings.seats - 1),
  };
}

export function carryOut(sandbox: Sandbox, play: Play, act: Act): Play {
  if (act.type === "extra") throw new Error("a sandbox has no Layer 1");
  if (act.type === "readSwaps") return readSwaps(sandbox, play, act);
  if (act.type === "submit" || act.type === "buy") return submit(sandbox, play, act);
  if (act.type === "swap") {
    const how = { namespace: MARKET_NAMESPACE, ...(act.sealed && { sealed: true as const }) };
    return submit(sandbox, play, { type: "submit", seat: act.seat, text: swapText(act.swap), ...how });
  }
  perform(sandbox, act.type === "heal" ? { type: "heal", seat: null, fault: null } : act);
  return play;
}

function submit(sandbox: Sandbox, play: Play, command: SubmitCommand | BuyCommand): Play {
  const id = present(idOfNext(sandbox, command), "the ID of a submission");
  perform(sandbox, command);
  return withResult(play, { seat: command.seat, id, duplicate: play.sent.some((sent) => sent.id === id) });
}

function readSwaps(sandbox: Sandbox, play: Play, act: Extract<MarketAct, { type: "readSwaps" }>): Play {
  const { seat, from, to, envelope } = act;
  const host = present(sandbox.world.hosts[hostIndexOf(sandbox, seat)], "the host of a seat");
  const opened = new Map<string, Uint8Array>();
  if (envelope !== null) {
    const look = lookAt(sandbox.world, host, envelope as TxId);
    if (look.type !== "resolved") return play;
    if (look.opening.state === "opened") opened.set(envelope, look.opening.payload);
  }
  return withResult(play, readingOf(finalsIn(host, from, to - from + 1, Number.POSITIVE_INFINITY), opened));
}
