/** `roundtable revive`: asks a validator that runs on this machine to take part in the revival of a stuck table (P43). */
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import {
  type Control,
  commit,
  DRY_RUN,
  finish,
  follow,
  isAtTerminal,
  POLL_MS,
  refuse,
  say,
  send,
} from "@/extras/headless/cli/control/client";
import { revivalLines } from "@/extras/headless/cli/control/listing";
import type { SeatsRequest, SeatsState } from "@/extras/headless/cli/control/seats";
import { readValidator } from "@/extras/headless/cli/control/validatorArgument";
import { err, ok, type Result } from "@/lib/base/result";
import { attemptParse } from "@/lib/cli/arguments";
import { runCommand } from "@/lib/cli/command";
import { helpText } from "@/lib/cli/help";

const USAGE = helpText(
  "revive",
  "--data FOLDER [options]",
  [
    ["--data <text>", "data folder of the running validator (required)"],
    [
      "--without <key>",
      "a validator that cannot take part, by public identity, signing key or seat; repeatable for up to n − q validators. All operators must name the same ones",
    ],
    [
      "--accept-loss",
      "revive although too few stores survive, or the chain lacks the portal's newest output; this can undo final transactions and end the bridge",
    ],
    ["--wait", "wait until the table runs, also while other operators have yet to run the command"],
    ["--dry-run", "print the block from which the table would continue, and do nothing"],
    ["--yes", "do not ask for confirmation, and wait only if all other operators have run the command"],
    ["--json", "print the result, or the error, as one line of JSON; needs --yes or --dry-run"],
  ],
  "Every operator runs this command, in any order, within 7 days. Ctrl+C ends the wait, and keeps the request.",
);

const OPTIONS = {
  data: { type: "string" },
  without: { type: "string", multiple: true },
  "accept-loss": { type: "boolean" },
  wait: { type: "boolean" },
  "dry-run": { type: "boolean" },
  yes: { type: "boolean" },
  json: { type: "boolean" },
} as const;

interface CommandOptions extends Control {
  readonly request: Extract<SeatsRequest, { action: "revive" }>;
  readonly wait: boolean;
}

/** How long a validator that has just started may need to open its links and find the table stuck. */
const SETTLE_MS = 30_000;
/** A script may run this command directly after it has started the validator. */
const START_MS = 10_000;

process.exitCode = await runCommand({ usage: USAGE, read, run });

function read(args: readonly string[]): Result<CommandOptions, string> {
  const parsed = attemptParse(() => parseArgs({ args: [...args], options: OPTIONS }));
  if (!parsed.ok) return parsed;
  const { data = "", without = [], json = false, yes = false, wait = false, "dry-run": dryRun } = parsed.value.values;
  if (data === "") return err("missing required option --data");
  if (json && !yes && !dryRun) return err("got --json, want --yes or --dry-run with it");
  for (const validator of without.map(readValidator)) if (!validator.ok) return err(`--without: ${validator.error}`);
  const acceptLoss = parsed.value.values["accept-loss"];
  const request = { action: "revive", without, dryRun, acceptLoss } as const;
  return ok({ folder: data, json, mustAsk: !yes, request, wait: wait || (!yes && isAtTerminal()) });
}

async function run(options: CommandOptions): Promise<number> {
  await settle(options);
  const asked = await commit(options, options.request);
  if ("error" in asked) return refuse(options, asked.error);
  if (options.request.dryRun) return finish(options, asked, ...revivalLines(asked), DRY_RUN);
  if (!options.wait && asked.revivalWaitsFor?.length)
    return finish(options, asked, ...revivalLines(asked), "The request is stored for 7 days.");
  await follow(options, revivalLines, ({ revivalWaitsFor }) => revivalWaitsFor === null);
  // The request also ends if the tip changes without a revival, as when a gateway brings newer blocks.
  const last = await follow(
    options,
    () => [],
    (state) => state.stuck !== null || isRunning(state),
  );
  if (last.stuck === null) return finish(options, last, `The table runs again, at height ${last.height}.`);
  const detail = `the request has ended, and the table is still stuck, at block ${last.height}: run the command again`;
  return refuse(options, { code: "ended", detail });
}

function isRunning({ isLacking, notReady }: SeatsState): boolean {
  return !isLacking && !notReady.some(({ reason }) => ["no-quorum", "behind", "no-blocks"].includes(reason));
}

/** B4: only a loaded Ethereum chain can be compared with the portal. */
function isSettled(state: SeatsState): boolean {
  const awaitsPortal = state.notReady.some(({ reason }) => ["executor-loading", "l1-unreadable"].includes(reason));
  return state.stuck === null ? isRunning(state) : !(state.bridge && awaitsPortal);
}

/** Waits until the validator knows whether the table is stuck. Time in which it downloads blocks does not count. */
async function settle(control: Control): Promise<void> {
  let [height, sinceMs, isTold] = [-1, performance.now(), false];
  for (; performance.now() - sinceMs < SETTLE_MS; await sleep(POLL_MS)) {
    const state = await send(control, { action: "list" });
    const starting = performance.now() - sinceMs < START_MS ? ["not-started", "not-running"] : ["not-started"];
    if ("error" in state ? !starting.includes(state.error.code) : isSettled(state)) return;
    if ("height" in state && state.height !== height) [height, sinceMs] = [state.height ?? 0, performance.now()];
    if (!isTold) say(control, "Waiting for the validator to start and to hear from the others.");
    isTold = true;
  }
}
