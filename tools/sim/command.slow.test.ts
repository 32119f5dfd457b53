/** The arguments and exit codes of `npm run sim`, and the commands that it prints to repeat a run. */
import { expect, test } from "vitest";
import { effectsToCrashAt, emptyTally, type Failure } from "@/extras/simulator/campaigns/campaign";
import { parseSimArgs, type SimPlan } from "./args";
import { parseMutantArgs } from "./mutantArgs";
import { MUTANTS } from "./mutantList";
import { partsOf } from "./parts";
import { commandOf, EXIT, exitCodeOf, textOf } from "./report";

function planOf(...args: string[]): SimPlan {
  const plan = parseSimArgs(args);
  if (!plan.ok) throw new Error(plan.error);
  return plan.value;
}

test("npm run sim also simulates forks, table creation and crashes in a large run (300 seeds), but not in a small one (3 seeds)", () => {
  const campaign = { from: 7, seeds: 300, twins: 0, forks: 40, sealings: 30, everyEffect: 1, effect: null };
  expect(planOf("--seeds", "300", "--from", "7")).toMatchObject(campaign);
  expect(planOf("--seeds", "3")).toMatchObject({ seeds: 3, forks: 0, sealings: 0, everyEffect: 0 });
  expect(planOf("--seeds", "3", "--nodes", "7", "--json")).toMatchObject({ seats: 7, json: true });
});

test("npm run sim without arguments plans some runs of each basic kind", () => {
  const { seeds, changes, twins, forks, sealings, everyEffect } = planOf();
  for (const some of [seeds, changes, twins, forks, sealings, everyEffect]) expect(some).toBeGreaterThan(0);
});

test.each(
  [
    ["--seeds", "-1"],
    ["--seeds", "many"],
    ["--seeds", ""],
    ["--seeds", "1.5"],
    ["--nodes", "0"],
    ["--nodes", "17"],
    ["--situations", "1", "--seeds", "5"],
    ["--situations", "1", "--swaps", "5"],
    ["--swaps", "0"],
    ["--swaps", "10", "--seeds", "5"],
    ["--envelopes", "1", "--nodes", "3"],
    ["--effect", "1e99"],
    ["--effect", "99999999"],
    ["--seeds", "99999999999999"],
    ["--twins", "99999999999999"],
    ["--from", "9007199254740991"],
    ["--speed", "9"],
    ["seeds"],
  ].map((args) => [args.join(" "), args] as const),
)("npm run sim refuses the arguments '%s'", (_, args) => {
  expect(parseSimArgs(args).ok).toBe(false);
});

test("the error for an out-of-range --effect states the given value and the allowed range", () => {
  const effects = effectsToCrashAt();
  expect(parseSimArgs(["--effect", String(effects)])).toEqual({
    ok: false,
    error: `got --effect ${effects}, want an integer from 0 to ${effects - 1}`,
  });
  expect(planOf("--effect", String(effects - 1))).toMatchObject({ effect: effects - 1, seeds: 0 });
});

test("sim mutants selects planted bugs by part of their name, and lists the names if a word matches no bug", () => {
  const names = (...args: string[]) => {
    const hunt = parseMutantArgs(args);
    return hunt.ok ? hunt.value.chosen.map(({ name }) => name) : hunt.error;
  };
  expect(names("quorum q")).toEqual(["quorum q − 1"]);
  expect(names("--json")).toHaveLength(MUTANTS.length);
  for (const word of ["quroum", "--bogus", ""]) expect(names("quorum", word)).toContain("  quorum q − 1\n");
});

test("sim mutants --slice puts each planted bug in exactly one slice, and refuses an invalid slice", () => {
  const sliced = ["1/3", "2/3", "3/3"].flatMap((slice) => {
    const hunt = parseMutantArgs(["--slice", slice, "--json"]);
    return hunt.ok ? hunt.value.chosen.map(({ name }) => name) : [];
  });
  expect(sliced.sort()).toEqual(MUTANTS.map(({ name }) => name).sort());
  for (const slice of ["0/3", "4/3", "3", "--json"]) expect(parseMutantArgs(["--slice", slice]).ok).toBe(false);
});

test("splitting a simulation plan into parts includes each seed exactly once", () => {
  const parts = partsOf(planOf("--seeds", "95", "--from", "5", "--twins", "250", "--nodes", "4"));
  const seedsOf = (kind: string) =>
    parts
      .filter((part) => part.kind === kind)
      .flatMap(({ from, count }) => Array.from({ length: count }, (_, i) => from + i));
  expect(seedsOf("swarm")).toEqual(Array.from({ length: 95 }, (_, i) => 5 + i));
  expect(seedsOf("twins")).toEqual(Array.from({ length: 250 }, (_, i) => 5 + i));
  expect(parts.filter(({ seats }) => seats === 4).every(({ kind }) => kind === "swarm")).toBe(true);
});

const failure = (kind: Failure["kind"], seats: number | null = null, invariant = "S1"): Failure => ({
  kind,
  seed: kind === "effect" ? 47 : 4711,
  seats,
  invariant,
  detail: "",
  stack: null,
});

test.each(
  [
    failure("swarm"),
    failure("swarm", 7),
    failure("changes"),
    failure("amendment"),
    failure("envelope"),
    failure("envelope", 7),
    failure("state"),
    failure("bridge"),
    failure("twins"),
    failure("fork"),
    failure("fork", 10),
    failure("founding"),
    failure("effect"),
  ].map((it) => [it.kind, it.seats ?? "any number of", it] as const),
)(
  "the command printed for a failed simulation repeats exactly that run (kind '%s', %s validators)",
  (_kind, _seats, it) => {
    const [program, ...args] = commandOf(it).split(" -- ").join(" ").split(" ").slice(1);
    expect([program, args.shift()]).toEqual(["run", "sim"]);
    expect(partsOf(planOf(...args))).toEqual([{ kind: it.kind, from: it.seed, count: 1, seats: it.seats }]);
  },
);

test.each([
  ["success if there is no violation", [], EXIT.ok],
  ["a safety violation", ["S1"], EXIT.safety],
  ["nondeterminism", ["S12"], EXIT.nondeterminism],
  ["a liveness violation", ["L1"], EXIT.liveness],
  ["a violation of P13 as a liveness violation", ["P13"], EXIT.liveness],
  ["a failed assertion", ["assertion"], EXIT.assertion],
  ["a safety violation in preference to any other failure", ["L1", "S12", "assertion", "S5"], EXIT.safety],
  [
    "a failed assertion in preference to nondeterminism or a liveness violation",
    ["L1", "S12", "assertion"],
    EXIT.assertion,
  ],
  ["nondeterminism in preference to a liveness violation", ["L1", "S12"], EXIT.nondeterminism],
])("the exit code of npm run sim reports %s", (_, invariants, code) => {
  expect(exitCodeOf(invariants.map((invariant) => ({ invariant })))).toBe(code);
});

test("the summary lists only the kinds of runs that ran", () => {
  const plan = planOf("--windows", "7", "--forks", "1");
  const [summary] = textOf(plan, partsOf(plan), { ...emptyTally(), runs: 8 }, 2).split("\n");
  expect(summary).toBe("8 runs in 2.0 s, 0 virtual hours: deduplication and pruning (7), forks (1)");
});
