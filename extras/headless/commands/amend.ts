/** `roundtable amend`: asks a validator that runs on this machine to approve an amendment (P40, P41). */
import { parseArgs } from "node:util";
import { type Control, finish, isAtTerminal, move, refuse, send } from "@/extras/headless/cli/control/client";
import { motionsLines, paramsLines } from "@/extras/headless/cli/control/listing";
import type { SeatsRequest } from "@/extras/headless/cli/control/seats";
import { err, ok, type Result } from "@/lib/base/result";
import { attemptParse } from "@/lib/cli/arguments";
import { runCommand } from "@/lib/cli/command";
import { helpText } from "@/lib/cli/help";
import { AMENDABLE, AMENDED_KEYS_MAX } from "@/lib/protocol/chain/amendment";
import { readAmendment, readAssignments } from "@/lib/trace/amendments";

const USAGE = helpText(
  "amend",
  "--data FOLDER [options]",
  [
    ["--data <text>", "data folder of the running validator (required)"],
    [
      "--param <name=value>",
      `a new value; repeatable. Names: ${AMENDABLE.join(", ")}. The two lists take any or listed; evm.faucet and evm.keyless take true or false`,
    ],
    ["--add-submitter <key>", "a public identity or signing key that may submit; repeatable"],
    ["--revoke-submitter <key>", "a key that may no longer submit; repeatable"],
    ["--add-reader <key>", "a key that may read; repeatable"],
    ["--revoke-reader <key>", "a key that may no longer read; repeatable"],
    ["--wait", "wait until the amendment has taken effect"],
    ["--dry-run", "check the amendment and print the old and new values, but do not approve it"],
    ["--yes", "do not ask for confirmation; the command asks only at a terminal"],
    ["--json", "print the result, or the error, as one line of JSON"],
  ],
  `An amendment takes effect when a quorum of operators has asked for the same one. It can name up to ${AMENDED_KEYS_MAX} keys.\nA request replaces this validator's earlier ones on the same parameter or key, and a final amendment ends them at every validator.\nWithout a change, the command prints the values in effect and the pending amendments.`,
);

const LIST = { type: "string", multiple: true } as const;
const OPTIONS = {
  data: { type: "string" },
  param: LIST,
  "add-submitter": LIST,
  "revoke-submitter": LIST,
  "add-reader": LIST,
  "revoke-reader": LIST,
  wait: { type: "boolean" },
  "dry-run": { type: "boolean" },
  yes: { type: "boolean" },
  json: { type: "boolean" },
} as const;

interface CommandOptions extends Control {
  /** Null to list. */
  readonly request: Extract<SeatsRequest, { action: "amend" }> | null;
  readonly wait: boolean;
}

process.exitCode = await runCommand({ usage: USAGE, read, run });

function read(args: readonly string[]): Result<CommandOptions, string> {
  const parsed = attemptParse(() => parseArgs({ args: [...args], options: OPTIONS }));
  if (!parsed.ok) return parsed;
  const { data = "", json = false, yes, wait = false, "dry-run": dryRun, ...given } = parsed.value.values;
  if (data === "") return err("missing required option --data");
  const wanted = { folder: data, json, mustAsk: !yes && !json && isAtTerminal(), wait };
  if (Object.keys(given).length === 0)
    return wait ? err("got --wait without a change, want the amendment to wait for") : ok({ ...wanted, request: null });
  const params = readAssignments(given.param ?? []);
  if (!params.ok) return err(`--param: ${params.error}`);
  const changes = {
    params: params.value,
    addSubmitters: given["add-submitter"],
    revokeSubmitters: given["revoke-submitter"],
    addReaders: given["add-reader"],
    revokeReaders: given["revoke-reader"],
  };
  const amendment = readAmendment(changes);
  return amendment.ok ? ok({ ...wanted, request: { action: "amend", changes, dryRun } }) : amendment;
}

async function run(options: CommandOptions): Promise<number> {
  if (options.request !== null) return move(options, options.request, options.wait);
  const state = await send(options, { action: "list" });
  if ("error" in state) return refuse(options, state.error);
  return finish(options, state, ...paramsLines(state), ...motionsLines(state));
}
