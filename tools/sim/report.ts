/** Formats the results of a campaign as text, as JSON and as an exit code. */

import type { Failure, Part, Tally } from "@/extras/simulator/campaigns/campaign";
import { FAULT_NAMES } from "@/extras/simulator/faults/faultNames";
import { MARKS, type Mark } from "@/extras/simulator/oracle/marks";
import { countOf } from "@/lib/base/format";
import { BEHAVIOUR_NAMES } from "@/lib/validator/faults/catalogue";
import type { SimPlan } from "./args";

export const EXIT = {
  ok: 0,
  safety: 2,
  liveness: 3,
  assertion: 4,
  nondeterminism: 5,
  unreached: 6,
  usage: 64,
} as const;

export function exitCodeOf(failures: readonly Pick<Failure, "invariant">[], unreached: readonly Mark[] = []): number {
  const codes = failures.map(({ invariant }) => codeOf(invariant));
  // The most serious failure decides the exit code.
  return (
    [EXIT.safety, EXIT.assertion, EXIT.nondeterminism, EXIT.liveness].find((code) => codes.includes(code)) ??
    (unreached.length > 0 ? EXIT.unreached : EXIT.ok)
  );
}

function codeOf(invariant: string): number {
  if (invariant === "assertion") return EXIT.assertion;
  if (invariant === "S12") return EXIT.nondeterminism;
  return invariant.startsWith("S") || invariant === "page" ? EXIT.safety : EXIT.liveness;
}

export const unreachedOf = ({ marks }: Tally): readonly Mark[] => MARKS.filter((mark) => (marks[mark] ?? 0) === 0);

export type SimJson = ReturnType<typeof jsonOf>;

export function jsonOf(plan: SimPlan, tally: Tally, seconds: number) {
  const { counts, forks } = tally;
  return {
    seeds: plan.seeds,
    from: plan.from,
    changes: plan.changes,
    histories: plan.histories,
    windows: plan.windows,
    envelopes: plan.envelopes,
    forgeries: plan.forgeries,
    states: plan.states,
    bridges: plan.bridges,
    amendments: plan.amendments,
    revivals: plan.revivals,
    twins: plan.twins,
    situations: plan.situations,
    runs: tally.runs,
    seconds,
    runsPerMinute: Math.round((60 * tally.runs) / seconds),
    virtualSeconds: Math.round(tally.virtualMs / 1000),
    events: tally.events,
    blocks: tally.blocks,
    setChanges: counts["changes of the set"] ?? 0,
    runsWithChange: counts["runs with a change"] ?? 0,
    roundsNullified: counts["rounds nullified"] ?? 0,
    messages: counts.messages ?? 0,
    faults: { ...zeros(FAULT_NAMES), ...tally.faults, lies: counts.lies ?? 0 },
    behaviours: BEHAVIOUR_NAMES.length,
    marks: { ...zeros(MARKS), ...tally.marks },
    roundsToDecide: tally.roundsToDecide,
    determinism: { repeated: tally.repeated, unequal: tally.unequal },
    sealings: counts.sealings ?? 0,
    envelopesOpened: counts["envelopes opened"] ?? 0,
    envelopesVoid: counts["envelopes void"] ?? 0,
    forks,
    violations: tally.failures.map((failure) => ({ ...failure, repeat: commandOf(failure) })),
  };
}

const zeros = (names: readonly string[]): Record<string, number> => Object.fromEntries(names.map((name) => [name, 0]));

/** The command that repeats this run. */
export const commandOf = (failure: Failure): string =>
  `${runCommandOf(failure)}${failure.invariant === "page" ? " --pages" : ""}`;

function runCommandOf({ kind, seed, seats }: Failure): string {
  const nodes = seats === null ? "" : ` --nodes ${seats}`;
  switch (kind) {
    case "swarm":
      return `npm run sim -- --seeds 1 --from ${seed}${nodes}`;
    case "changes":
      return `npm run sim -- --seeds 0 --changes 1 --from ${seed}${nodes}`;
    case "history":
      return `npm run sim -- --seeds 0 --histories 1 --from ${seed}${nodes}`;
    case "window":
      return `npm run sim -- --seeds 0 --windows 1 --from ${seed}${nodes}`;
    case "envelope":
      return `npm run sim -- --seeds 0 --envelopes 1 --from ${seed}${nodes}`;
    case "forgery":
      return `npm run sim -- --seeds 0 --forgeries 1 --from ${seed}${nodes}`;
    case "state":
      return `npm run sim -- --seeds 0 --states 1 --from ${seed}${nodes}`;
    case "bridge":
      return `npm run sim -- --seeds 0 --bridges 1 --from ${seed}${nodes}`;
    case "amendment":
      return `npm run sim -- --seeds 0 --amendments 1 --from ${seed}${nodes}`;
    case "revival":
      return `npm run sim -- --seeds 0 --revivals 1 --from ${seed}${nodes}`;
    case "twins":
      return `npm run sim -- --seeds 0 --twins 1 --from ${seed}`;
    case "fork":
      return `npm run sim -- --seeds 0 --forks 1 --from ${seed}${nodes}`;
    case "founding":
      return `npm run sim -- --seeds 0 --sealings 1 --from ${seed}`;
    case "effect":
      return `npm run sim -- --seeds 0 --effect ${seed}`;
  }
}

export function textOf(plan: SimPlan, parts: readonly Part[], tally: Tally, seconds: number): string {
  const { forks } = tally;
  const never = unreachedOf(tally);
  const kinds = plan.situations === null ? kindsOf(parts) : "required situations";
  const lines = [
    `${countOf(tally.runs, "run")} in ${seconds.toFixed(1)} s, ${countOf(Math.round(tally.virtualMs / 3_600_000), "virtual hour")}${kinds === "" ? "" : `: ${kinds}`}`,
    `${countOf(tally.blocks, "block")}, ${countOf(tally.counts["rounds nullified"] ?? 0, "round")} nullified, ${countOf(tally.counts.messages ?? 0, "message")}, ${countOf(sum(tally.faults), "fault")}, ${countOf(tally.counts.lies ?? 0, "lie")}`,
    `${MARKS.length - never.length} of ${MARKS.length} required situations reached${plan.situations === null && never.length > 0 && never.length <= 8 ? `, but not: ${never.join("; ")}` : ""}`,
    `${countOf(tally.repeated, "run")} made twice, ${tally.unequal} differed`,
  ];
  const changed = tally.counts["changes of the set"] ?? 0;
  if (changed > 0)
    lines.push(
      `The set of validators changed ${changed} times, in ${countOf(tally.counts["runs with a change"] ?? 0, "run")}`,
    );
  const { "envelopes opened": opened = 0, "envelopes void": voided = 0 } = tally.counts;
  if (opened + voided > 0) lines.push(`${countOf(opened, "envelope")} opened, ${voided} void`);
  if (plan.pages) lines.push(`The pages were checked at ${countOf(tally.counts["pages checked"] ?? 0, "moment")}`);
  if (forks.planned > 0)
    lines.push(
      `${countOf(forks.planned, "fork")} planned, ${forks.forked} happened, ${forks.seen} seen by the oracle; ${forks.halted} of ${countOf(forks.honest, "honest validator")} halted with certificates that the liars had signed`,
    );
  lines.push(tally.failures.length === 0 ? "No violation." : `${countOf(tally.failures.length, "violation")}.`);
  return lines.join("\n");
}

const KIND_NAMES: Readonly<Record<Part["kind"], string>> = {
  swarm: "random faults",
  changes: "validator set changes",
  history: "backfill and repair",
  window: "deduplication and pruning",
  envelope: "sealed transactions",
  forgery: "forged chains",
  state: "Ethereum states",
  bridge: "bridge",
  amendment: "amendments",
  revival: "lost branches",
  twins: "duplicated keys",
  fork: "forks",
  founding: "genesis signing",
  effect: "crash points",
};

/** Lists the kinds of runs in these parts, each with its count. */
function kindsOf(parts: readonly Part[]): string {
  const counts = new Map<Part["kind"], number>();
  for (const { kind, count } of parts) counts.set(kind, (counts.get(kind) ?? 0) + count);
  return Array.from(counts, ([kind, count]) => `${KIND_NAMES[kind]} (${count})`).join(", ");
}

const sum = (figures: Readonly<Record<string, number>>): number =>
  Object.values(figures).reduce((total, figure) => total + figure, 0);
