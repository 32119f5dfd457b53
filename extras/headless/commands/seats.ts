/** `roundtable seats`: lists and changes the validator set (P31) through a validator process that runs on this machine. */

import { parseArgs } from "node:util";
import {
  awaitHandover,
  type Control,
  commit,
  DRY_RUN,
  finish,
  isAtTerminal,
  move,
  refuse,
  send,
} from "@/extras/headless/cli/control/client";
import { heldUpLines } from "@/extras/headless/cli/control/heldUp";
import { seatsLines } from "@/extras/headless/cli/control/listing";
import type { SeatsRequest } from "@/extras/headless/cli/control/seats";
import { err, ok, type Result } from "@/lib/base/result";
import { attemptParse } from "@/lib/cli/arguments";
import { runCommand } from "@/lib/cli/command";
import { helpText } from "@/lib/cli/help";
import { readSigningKey } from "@/lib/protocol/chain/identityLine";

const USAGE = helpText("seats", "ACTION --data FOLDER [options]", [
  ["list", "print the validators with their releases, the newcomers, all pending requests, and the table's link"],
  ["stand-in", "make this observer a newcomer that waits for a seat"],
  ["vouch KEY", "declare that this validator trusts a newcomer, named by its public identity or signing key"],
  [
    "hand-over [KEY]",
    "give this validator's seat permanently to that newcomer (default: the only one that waits); with a Layer 1, wait up to 2 minutes for the bridge to follow",
  ],
  ["remove KEY", "ask to remove a validator without its consent, named by its public identity or signing key"],
  ["withdraw ID", "withdraw a vouch, handover, amendment, removal or revival, by the ID that list prints"],
  ["--data <text>", "data folder of the running validator (required)"],
  [
    "--seat <n>",
    "with vouch: the seat to give. To add a seat, pass the number of seats. Pass any to also cover the seat of an absent validator (default: only a seat that is handed over)",
  ],
  ["--remove", "with hand-over: remove the seat (default if no newcomer waits)"],
  ["--wait", "with remove: wait until a quorum has removed the seat"],
  ["--dry-run", "print what vouch, hand-over or remove would do, and do nothing"],
  ["--yes", "do not ask for confirmation; the command asks only at a terminal"],
  ["--json", "print the list, or the error, as one line of JSON"],
]);

interface CommandOptions extends Control {
  readonly request: Exclude<SeatsRequest, { action: "amend" | "revive" }>;
  readonly wait: boolean;
}

const OPTIONS = {
  data: { type: "string" },
  seat: { type: "string" },
  remove: { type: "boolean" },
  "dry-run": { type: "boolean" },
  wait: { type: "boolean" },
  yes: { type: "boolean" },
  json: { type: "boolean" },
} as const;
type Values = ReturnType<typeof parseArgs<{ options: typeof OPTIONS }>>["values"];

const ACTIONS = ["list", "stand-in", "vouch", "hand-over", "remove", "withdraw"] as const;

const CONFIRMATIONS = {
  vouch: "This validator now vouches for the newcomer.",
  "hand-over": "This validator now offers its seat. Keep it running until the list no longer shows it.",
} as const;

process.exitCode = await runCommand({ usage: USAGE, read, run });

function read(args: readonly string[]): Result<CommandOptions, string> {
  const parsed = attemptParse(() => parseArgs({ args: [...args], options: OPTIONS, allowPositionals: true }));
  if (!parsed.ok) return parsed;
  const { positionals, values } = parsed.value;
  const { data = "", json = false, yes = false, wait = false } = values;
  const request = requestOf(positionals, values);
  if (!request.ok) return request;
  if (data === "") return err("missing required option --data");
  return ok({ folder: data, request: request.value, json, wait, mustAsk: !yes && !json && isAtTerminal() });
}

function requestOf(
  [named = "no action", ...keys]: readonly string[],
  values: Values,
): Result<CommandOptions["request"], string> {
  const { seat, remove, wait, "dry-run": dryRun } = values;
  const action = ACTIONS.find((known) => known === named);
  if (action === undefined) return err(`got ${named}, want ${ACTIONS.join(", ")}`);
  if (wait && action !== "remove") return err(`got --wait with ${action}, want it only with remove`);
  if (seat !== undefined && action !== "vouch") return err(`got --seat with ${action}, want it only with vouch`);
  if (remove && (action !== "hand-over" || keys.length > 0))
    return err("got --remove, want it only with hand-over and without a key");
  if (action === "list" || action === "stand-in")
    return keys.length === 0 && !dryRun ? ok({ action }) : err(`got a key or --dry-run with ${action}`);
  const [given] = keys;
  if (given === undefined && action === "hand-over")
    return ok({ action, dryRun, ...(remove && { successor: "remove" }) });
  if (given === undefined || keys.length > 1) return err(`got ${keys.length} arguments for ${action}, want one`);
  if (action === "withdraw") return dryRun ? err("got --dry-run with withdraw") : ok({ action, id: given });
  const key = readSigningKey(given);
  if (!key.ok) return key;
  // A seat's number would name another validator for an operator who comes after the quorum.
  if (action === "remove") return ok({ action, dryRun, validator: key.value });
  if (action === "hand-over") return ok({ action, dryRun, successor: key.value });
  if (seat === undefined || seat === "any" || seat === "handover")
    return ok({ action, dryRun, signingKey: key.value, seat });
  if (!/^\d{1,2}$/.test(seat)) return err(`got --seat ${seat}, want the number of a seat, or any`);
  return ok({ action, dryRun, signingKey: key.value, seat: Number(seat) });
}

async function run(options: CommandOptions): Promise<number> {
  const { request } = options;
  if (request.action === "remove") return move(options, request, options.wait);
  const isReviewed = request.action === "vouch" || request.action === "hand-over";
  const state = await (isReviewed ? commit(options, request) : send(options, request));
  if ("error" in state) return refuse(options, state.error);
  if (request.action === "hand-over" && !request.dryRun && state.bridge) return awaitHandover(options);
  if (isReviewed)
    return finish(options, state, request.dryRun ? DRY_RUN : CONFIRMATIONS[request.action], ...heldUpLines(state));
  if (request.action === "list") return finish(options, state, ...seatsLines(state));
  return finish(options, state, state.effect ?? "This process now waits for a seat.");
}
