/** Parses the arguments of `npm run sim`. */
import { parseArgs } from "node:util";
import { effectsToCrashAt } from "@/extras/simulator/campaigns/campaign";
import { messageOf } from "@/lib/base/messageOf";
import { err, ok, type Result } from "@/lib/base/result";
import { SEALED_SEATS_MIN } from "@/lib/protocol/chain/params";
import { helpText } from "@/tools/help";

export interface SimPlan {
  readonly from: number;
  readonly seeds: number;
  readonly changes: number;
  readonly histories: number;
  readonly windows: number;
  readonly envelopes: number;
  readonly forgeries: number;
  readonly states: number;
  readonly bridges: number;
  readonly amendments: number;
  readonly revivals: number;
  readonly twins: number;
  readonly forks: number;
  readonly sealings: number;
  /** Crash at every n-th effect; 0 disables these runs. */
  readonly everyEffect: number;
  /** Crash at this single effect; null if no effect was named. */
  readonly effect: number | null;
  /** The number of seats in seed and fork runs; null if the seed decides it. */
  readonly seats: number | null;
  readonly pages: boolean;
  readonly json: boolean;
  /** The number of swaps against a front-running validator; null if the plan is a campaign. */
  readonly swaps: number | null;
  /** The number of seeds to search for a situation that the stored seeds miss; null if those are not replayed. */
  readonly situations: number | null;
  /** The trace file to replay. */
  readonly replay: string | null;
}

/** From this many seeds on, a campaign also includes forks, foundings and crashes at effects by default. */
const CAMPAIGN_SEEDS = 100;
/** The default, which CI uses: a few runs of every kind. */
const BARE = {
  seeds: 120,
  changes: 120,
  windows: 20,
  envelopes: 20,
  forgeries: 20,
  states: 8,
  bridges: 4,
  amendments: 28,
  revivals: 12,
  twins: 480,
  everyEffect: 12,
};
/** A run of a larger table takes minutes. */
const SEATS_MAX = 16;
/** The maximum number of runs of each kind. This takes weeks, and the list of parts still fits in memory. */
const RUNS_MAX = 10_000_000;
/** More swaps would exceed the events of one run. */
const SWAPS_MAX = 10_000;
/** The maximum first seed. All later seeds must be safe integers too. */
const FROM_MAX = Number.MAX_SAFE_INTEGER - RUNS_MAX;
/** The options that select runs. */
const KINDS = [
  "seeds",
  "changes",
  "histories",
  "windows",
  "envelopes",
  "forgeries",
  "states",
  "bridges",
  "amendments",
  "revivals",
  "twins",
  "forks",
  "sealings",
  "effects",
  "effect",
] as const;

export const USAGE = helpText(
  "sim",
  "[options]",
  [
    ["--seeds <n>", "runs with faults and lies drawn from their seed"],
    ["--from <n>", "the first seed (default 0)"],
    ["--changes <n>", "runs of small tables whose seats change hands"],
    ["--histories <n>", "runs that test outlines, backfill and repair (one seed in 12 is such a run too)"],
    ["--windows <n>", "runs with a small deduplication window, pruning and long absences"],
    ["--envelopes <n>", "runs with sealed transactions (one seed in 24 is such a run too)"],
    [
      "--forgeries <n>",
      "runs in which a host joins from a checkpoint beside a chain that former validators have signed",
    ],
    ["--states <n>", "runs in which every host executes an Ethereum chain, signs its states and serves snapshots"],
    ["--bridges <n>", "like --states, with a Layer 1 whose endpoints lag, fail and lie"],
    ["--amendments <n>", "runs in which operators amend a table, remove members, rotate keys and revive the table"],
    ["--revivals <n>", "runs in which a revival loses final blocks, and nodes return with them"],
    ["--twins <n>", "runs in which a seat's key is used twice at once"],
    ["--forks <n>", `runs with more liars than the protocol tolerates (default 40 from ${CAMPAIGN_SEEDS} seeds on)`],
    [
      "--sealings <n>",
      `runs in which founders sign a genesis (default a tenth of the seeds, from ${CAMPAIGN_SEEDS} on)`,
    ],
    ["--effects <n>", `crash at one effect in n (0 none; default 1 from ${CAMPAIGN_SEEDS} seeds on)`],
    ["--effect <n>", "crash at this one effect"],
    ["--swaps <n>", "instead of a campaign: swaps against a front-running validator, unsealed and sealed"],
    ["--situations <n>", "instead of a campaign: replay each required situation's seed, and try n others if it misses"],
    ["--nodes <n>", `seats of each table (1 to ${SEATS_MAX}; default drawn from the seed)`],
    ["--pages", "also check what the pages of honest nodes say; a false claim counts as a safety violation"],
    ["--json", "print the figures as JSON"],
    ["--replay <file>", "repeat the run of a trace file and compare"],
  ],
  `Without options: --seeds ${BARE.seeds} --changes ${BARE.changes} --windows ${BARE.windows} --envelopes ${BARE.envelopes} --forgeries ${BARE.forgeries} --states ${BARE.states} --bridges ${BARE.bridges} --amendments ${BARE.amendments} --revivals ${BARE.revivals} --twins ${BARE.twins} --effects ${BARE.everyEffect}.\n` +
    "Exit code: 0 no violation, 2 safety, 3 liveness, 4 assertion, 5 nondeterminism, 6 unreached situation, 64 wrong arguments.",
);

export function parseSimArgs(args: readonly string[]): Result<SimPlan, string> {
  try {
    const number = { type: "string" } as const;
    const { values } = parseArgs({
      args: [...args],
      options: {
        seeds: number,
        from: number,
        changes: number,
        histories: number,
        windows: number,
        envelopes: number,
        forgeries: number,
        states: number,
        bridges: number,
        amendments: number,
        revivals: number,
        twins: number,
        forks: number,
        sealings: number,
        effects: number,
        effect: number,
        swaps: number,
        situations: number,
        nodes: number,
        pages: { type: "boolean" },
        json: { type: "boolean" },
        replay: { type: "string" },
      },
    });
    const hasNoKind = KINDS.every((kind) => values[kind] === undefined);
    if (
      values.situations !== undefined &&
      (!hasNoKind || (values.nodes ?? values.swaps ?? values.replay) !== undefined)
    )
      return err("got --situations with other runs, want only --from and --json with it");
    if (values.pages && (values.situations ?? values.swaps ?? values.replay) !== undefined)
      return err("got --pages without a campaign, want none of --situations, --swaps and --replay with it");
    const bare = hasNoKind && values.situations === undefined;
    if (values.swaps !== undefined && (!bare || values.nodes !== undefined))
      return err("got --swaps with options of a campaign, want only --from and --json with it");
    const count = (kind: (typeof KINDS)[number], otherwise: number): number =>
      optional(kind, values[kind], 0, RUNS_MAX) ?? otherwise;
    const seeds = bare ? BARE.seeds : count("seeds", 0);
    const isCampaign = seeds >= CAMPAIGN_SEEDS;
    return ok({
      from: optional("from", values.from, 0, FROM_MAX) ?? 0,
      seeds,
      changes: bare ? BARE.changes : count("changes", 0),
      histories: count("histories", 0),
      windows: bare ? BARE.windows : count("windows", 0),
      envelopes: bare ? BARE.envelopes : count("envelopes", 0),
      forgeries: bare ? BARE.forgeries : count("forgeries", 0),
      states: bare ? BARE.states : count("states", 0),
      bridges: bare ? BARE.bridges : count("bridges", 0),
      amendments: bare ? BARE.amendments : count("amendments", 0),
      revivals: bare ? BARE.revivals : count("revivals", 0),
      twins: bare ? BARE.twins : count("twins", 0),
      forks: count("forks", isCampaign ? 40 : 0),
      sealings: count("sealings", isCampaign ? Math.ceil(seeds / 10) : 0),
      everyEffect: count("effects", bare ? BARE.everyEffect : isCampaign ? 1 : 0),
      // The bound is computed only here, because counting the effects takes seconds.
      effect: values.effect === undefined ? null : optional("effect", values.effect, 0, effectsToCrashAt() - 1),
      seats: optional("nodes", values.nodes, count("envelopes", 0) > 0 ? SEALED_SEATS_MIN : 1, SEATS_MAX),
      swaps: optional("swaps", values.swaps, 1, SWAPS_MAX),
      situations: optional("situations", values.situations, 0, RUNS_MAX),
      pages: values.pages ?? false,
      json: values.json ?? false,
      replay: values.replay ?? null,
    });
  } catch (error) {
    return err(messageOf(error));
  }
}

function optional(name: string, text: string | undefined, min: number, max: number): number | null {
  if (text === undefined) return null;
  const value = Number(text);
  if (text.trim() === "" || !Number.isSafeInteger(value) || value < min || value > max)
    throw new Error(`got --${name} ${text}, want an integer from ${min} to ${max}`);
  return value;
}
