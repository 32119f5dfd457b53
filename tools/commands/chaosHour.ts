/**
 * `npm run chaos -- hour`: kills, freezes, reloads, pauses and closes real tabs according to a seeded plan, while
 * transactions are submitted. Each tab has its own browser. Fails if the chain halts despite a quorum, a validator
 * casts conflicting votes, or an accepted transaction is lost, duplicated or, if it is sealed, not opened.
 */

import { countOf } from "@/lib/base/format";
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { quorum } from "@/lib/protocol/chain/quorum";
import { onStage } from "@/tools/browser/stage";
import { type Figures, isAsPromised, judge } from "@/tools/chaos/figures";
import { createPlan } from "@/tools/chaos/plan";
import { CHAOS_PRESETS } from "@/tools/chaos/presets";
import { createRecord } from "@/tools/chaos/record";
import type { ChaosSeat } from "@/tools/chaos/seat";
import { lookOut, openSeats, settle, strikeByPlan, submitUntil, type Tally } from "@/tools/chaos/table";
import { runWith } from "@/tools/help";

const OPTIONS = {
  minutes: { type: "integer", what: "duration of the fault injection, in minutes", min: 1, max: 24 * 60, default: 60 },
  seats: { type: "integer", what: "number of tabs, each in a separate browser", min: 1, max: 16, default: 8 },
  rate: { type: "integer", what: "transactions per second, over all tabs", min: 1, max: 1_000, default: 5 },
  seed: { type: "integer", what: "seed that determines the faults", min: 0, max: 2 ** 31, default: 1 },
  preset: { type: "choice", what: "preset for the round timing", of: CHAOS_PRESETS, default: "fast" },
  json: { type: "flag", what: "print only the results, as JSON" },
} as const satisfies Record<string, OptionSpec>;

/** The timeout for finalizing the remaining transactions. Once all tabs are back, this normally takes seconds. */
const SETTLE_MS = 120_000;

process.exitCode = await runWith("chaos hour", OPTIONS, chaosHour);

async function chaosHour(options: Options<typeof OPTIONS>): Promise<number> {
  const startMs = Date.now();
  const say = (line: string): void => {
    if (!options.json) console.log(`${((Date.now() - startMs) / 1_000).toFixed(0).padStart(5)} s  ${line}`);
  };
  return onStage(async ({ url }) => {
    const figures = await run(url, options, say);
    console.log(JSON.stringify(figures, null, 2));
    return isAsPromised(figures) ? 0 : 1;
  });
}

interface CommandOptions {
  readonly minutes: number;
  readonly seats: number;
  readonly rate: number;
  readonly seed: number;
  readonly preset: string;
}

async function run(url: string, options: CommandOptions, say: (line: string) => void): Promise<Figures> {
  const { minutes, seats, rate, seed, preset } = options;
  const record = createRecord();
  const tally: Tally = {
    struck: { "kill tab": 0, "kill browser": 0, freeze: 0, reload: 0, pause: 0, close: 0 },
    accepted: new Set(),
    sealed: new Map(),
    stuck: [],
  };
  const table: ChaosSeat[] = await openSeats(url, seats, preset, record);
  try {
    say(`${countOf(seats, "tab is validating", "tabs are validating")}, each in a separate browser`);
    const endMs = Date.now() + minutes * 60_000;
    const plan = createPlan(seed, seats, seats - quorum(seats));
    const stopLooking = lookOut(table, record);
    await Promise.all([
      strikeByPlan(table, { plan, record, tally, endMs, say }),
      submitUntil(table, { seed, rate, tally, endMs }),
    ]);
    say("faults have ended; waiting until all accepted transactions are final in all tabs");
    const height = await settle(table, SETTLE_MS);
    stopLooking();
    const logs = await Promise.all(table.map((seat) => seat.log(height)));
    const openings = await Promise.all(table.map((seat) => seat.openings([...tally.sealed.keys()])));
    const verdict = record.verdict();
    for (const line of [...verdict.doubleVotes, ...verdict.scandals, ...tally.stuck]) say(line);
    return judge({ minutes, seed, tally, verdict, height, logs, openings });
  } finally {
    await Promise.all(table.map((seat) => seat.close()));
  }
}
