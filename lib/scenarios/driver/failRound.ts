/** Makes one round fail. Without an action of the test (failDuring.ts), it plays the lab's scenario for that edge case. */

import { present } from "@/lib/base/assert";
import { committerSilent } from "@/lib/scenarios/committerSilent";
import { advance, beginPlay, type Sight } from "@/lib/scenarios/play";
import { proposerSilent } from "@/lib/scenarios/proposerSilent";
import { type Scenario, unmet } from "@/lib/scenarios/scenario";
import { shortOfQuorum } from "@/lib/scenarios/shortOfQuorum";
import type { ActiveFault } from "@/lib/trace/fault";
import { currentRound } from "@/lib/trace/phase";
import { explain, plain } from "@/lib/trace/selectors/explain";
import type { View } from "@/lib/trace/view";
import { type FailRoundOptions, failDuring, TIMEOUT_MS } from "./failDuring";
import { type Round, roundsIn } from "./rounds";
import { type Running, runningOf } from "./running";
import { sleep } from "./sleep";
import { injectAll, type Validator } from "./validator";

/** The step of a round that fails. */
export type RoundStep = "commit" | "propose" | "sign";

const EDGE_CASES = {
  commit: { scenario: committerSilent, reason: "no-commitment", what: "commitment" },
  propose: { scenario: proposerSilent, reason: "no-proposal", what: "proposal" },
  sign: { scenario: shortOfQuorum, reason: "no-quorum", what: "attestation" },
} as const;

const POLL_MS = 100;
/** A round that lasts this many deadlines lacks the quorum that would end it. */
const STALLED = { deadlines: 3, minMs: 10_000 };

/** @throws Error with the cause, unless a round has failed for the step's reason */
export async function failRound(
  validators: readonly Validator[],
  step: RoundStep,
  options?: FailRoundOptions,
): Promise<Round> {
  const { during, timeout = TIMEOUT_MS.default } = options ?? {};
  if (!Object.hasOwn(EDGE_CASES, step))
    throw new TypeError(`failRound got ${JSON.stringify(step)}, want "commit", "propose" or "sign".`);
  if (during !== undefined && typeof during !== "function")
    throw new TypeError("The option during of failRound must be a function, such as () => button.click().");
  if (!(timeout > 0 && timeout <= TIMEOUT_MS.max))
    throw new TypeError(`failRound got a timeout of ${timeout} ms, want 1 to ${TIMEOUT_MS.max}.`);
  const { scenario, reason, what } = EDGE_CASES[step];
  const refusal = (why: string) => new Error(`No round has failed with the reason ${reason}. ${why}`);
  const found = await runningOf(validators);
  if (typeof found === "string") throw refusal(found);
  const { running, late, newest } = found;
  const lack = unmet(scenario, newest, [...running.keys()], []);
  if (lack !== null) throw refusal(lack);
  // The first seats get the faults.
  const observer = present([...running.values()].at(-1), "a running validator");
  const poll = watch(observer, refusal);
  const failed = during
    ? await failDuring({ running: new Map([...running, ...late]), observer, look: poll }, what, during, timeout)
    : await playToFailure(running, poll, scenario, refusal);
  if (failed.reason === reason) return failed;
  const end = failed.reason === null ? "has become final" : `has failed with ${failed.reason}`;
  throw refusal(`Round ${failed.round} of block ${failed.height} ${end}.`);
}

type Refusal = (why: string) => Error;

/** Returns a function that reads the table, keeps it out of idle mode, and throws if it stands still. */
function watch(observer: Validator, refusal: Refusal): () => Promise<View> {
  let [place, movedMs] = ["", 0];
  return async () => {
    const view = await observer.view();
    const { round, deadlineMs = 0 } = currentRound(view) ?? {};
    if (place !== `${view.height}/${round}`) {
      [place, movedMs] = [`${view.height}/${round}`, performance.now()];
      await observer.exitIdle();
    }
    if (performance.now() - movedMs > Math.max(STALLED.minMs, STALLED.deadlines * deadlineMs))
      throw refusal(`The table stands still. ${describeState(view)}`);
    return view;
  };
}

const describeState = (view: View): string => plain(explain(view, Date.now()), Date.now());

/** The scenario's own transactions are left out, so that the log has only those of the test. */
async function playToFailure(
  running: Running,
  poll: () => Promise<View>,
  scenario: Scenario,
  refusal: Refusal,
): Promise<Round> {
  const sightOf = (view: View): Sight => ({
    view,
    nowMs: Date.now(),
    cast: [...running.keys()],
    liars: [],
    views: new Map(),
  });
  const faults: (readonly [Validator, ActiveFault])[] = [];
  let view = await poll();
  let play = beginPlay(scenario, sightOf(view));
  try {
    for (; ; view = await sleep(POLL_MS).then(poll)) {
      const next = advance(play, sightOf(view));
      play = next.play;
      const { failed, state, why } = play;
      const round = roundsIn(view).find((it) => it.height === failed?.height && it.round === failed.round);
      if (round !== undefined) return round;
      if (state !== "running") throw refusal(`The scenario has ended (${why}). ${describeState(view)}`);
      // All at once, so that the validators withhold their signatures in the same round.
      const wanted = next.acts.flatMap((act) =>
        act.type === "inject" ? [[present(running.get(act.seat), "a validator of the cast"), act.fault] as const] : [],
      );
      faults.push(...(await injectAll(wanted)));
    }
  } finally {
    await Promise.allSettled(faults.map(([validator, fault]) => validator.heal(fault)));
  }
}
