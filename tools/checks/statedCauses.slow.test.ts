/** Plays every scenario of the Lab, and compares the stated cause of each failed round with the injected fault. */

import { expect, test } from "vitest";
import { whyFailed } from "@/components/timeline/selectors/whyFailed";
import { loadDapp } from "@/extras/sandbox/ethereum/dapp";
import { SANDBOX_SCENARIOS } from "@/extras/sandbox/scenarios";
import { createSandbox, perform, type Sandbox, type Seen, step, watch } from "@/extras/sandbox/table";
import { playScenario } from "@/extras/sandbox/testing/playScenario";
import { present } from "@/lib/base/assert";
import { explainRound } from "@/lib/page/state/history/explainRound";
import type { Act } from "@/lib/scenarios/scenario";
import type { Fault } from "@/lib/trace/fault";
import { createHistory } from "@/lib/trace/history";

const OBSERVER = 3;

/** What a true explanation says of a round that this fault has made fail. */
function trueOf(seat: number, fault: Fault): RegExp | null {
  const name = `[Ss]eat ${seat}`;
  switch (fault.type) {
    case "pause":
      return new RegExp(`had paused .*${name}`);
    case "cut":
      return new RegExp(`(had cut links of|was split:) .*${name}`);
    case "funnel":
      return new RegExp(`let the attestations reach only seat ${fault.to}`);
    case "delay":
    case "loss":
      return /had delayed or dropped messages/;
    case "withhold":
      return {
        commitment: new RegExp(`^${name} was the committer, but its VRF commitment did not arrive`),
        proposal: new RegExp(`drew ${name} to propose, but no block arrived`),
        attestation: new RegExp(`only \\d of the \\d signatures that it needed. None arrived from .*${name}`),
        finality: new RegExp(`signatures for finality that it needed. None arrived from .*${name}`),
      }[fault.what];
    default:
      if (fault.how === "equivocate proposal") return new RegExp(`^${name} proposed two blocks`);
      return fault.how === "forged VRF" ? new RegExp(`^${name} was the committer, but .+ failed verification`) : null;
  }
}

function truthsOf(act: Act): readonly RegExp[] {
  // The validator that is apart leads its rounds in the other half.
  if (act.type === "split")
    return [
      new RegExp(`^This round was skipped at once, because no vote from seat ${act.apart} had arrived`),
      ...(["commitment", "proposal"] as const).flatMap(
        (what) => trueOf(act.apart, { type: "withhold", what, rounds: null }) ?? [],
      ),
    ];
  if (act.type === "doubleSpend") return [new RegExp(`^seat ${act.liar} proposed two blocks`, "i")];
  const truth = act.type === "inject" ? trueOf(act.seat, act.fault) : null;
  return truth === null ? [] : [truth];
}

/** The same run again, as the page of one validator records it. */
function historyOf({ settings, commands, world, dapp }: Sandbox) {
  const sandbox = createSandbox(settings, dapp ?? undefined);
  watch(sandbox, OBSERVER);
  const history = createHistory(null);
  history.restart(present(sandbox.views[OBSERVER], "the observer's view"));
  const events: Seen["event"][] = [];
  const record = (seen: Seen[]) =>
    events.push(...seen.flatMap(({ host, event }) => (host === OBSERVER ? [event] : [])));
  for (const { afterEvents, atMs, command } of commands) {
    while (sandbox.world.events < afterEvents) record(step(sandbox));
    sandbox.world.nowMs = Math.max(sandbox.world.nowMs, atMs);
    record(perform(sandbox, command));
  }
  while (sandbox.world.events < world.events) record(step(sandbox));
  history.take(events);
  return { history, events, table: sandbox.views[OBSERVER]?.table ?? null };
}

const MUST_FAIL = [
  "committer-silent",
  "proposer-silent",
  "short-of-quorum",
  "carried",
  "partition",
  "equivocation",
  "forged-vrf",
  "fork",
];

test.each(SANDBOX_SCENARIOS)(
  "in the lab scenario $id, the UI never blames a failed round on a fault that was not injected",
  async (scenario) => {
    const { play, sandbox } = playScenario(scenario, 1, [], scenario.needs.pool ? await loadDapp() : undefined);
    expect(play.state).toBe("passed");
    const truths = play.told.flatMap(truthsOf);
    const { history, events, table } = historyOf(sandbox);
    const causes: string[] = [];
    for (const mark of history.marks()) {
      const { failure, steps } = present((await explainRound(history, mark)) ?? undefined, "an explanation");
      if (failure === null) continue;
      const ending = steps.findLastIndex(({ round }) => round === mark.round);
      causes.push(steps[ending - 1]?.text ?? "");
      expect(whyFailed(events, mark.height, mark.round, table)?.words ?? failure).toBe(failure);
    }
    expect(causes.filter((cause) => !truths.some((truth) => truth.test(cause)))).toEqual([]);
    if (MUST_FAIL.includes(scenario.id)) expect(causes).not.toEqual([]);
  },
);
