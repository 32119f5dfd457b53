/** `roundtable seats`: lists and changes the validator set (P31) through a validator process that runs on this machine. */

import { createInterface } from "node:readline";
import { parseArgs } from "node:util";
import { fileFault } from "@/lib/base/fileFault";
import { err, ok, type Result } from "@/lib/base/result";
import { countOf } from "@/lib/base/words";
import { attemptParse } from "@/lib/cli/arguments";
import { runCommand } from "@/lib/cli/command";
import { heldUpLines } from "@/lib/cli/control/heldUp";
import type { SeatsRequest, SeatsResponse, SeatsState } from "@/lib/cli/control/seats";
import { askControl } from "@/lib/cli/control/socket";
import { helpText } from "@/lib/cli/help";
import { readSigningKey } from "@/lib/protocol/chain/identityLine";
import { codeOf } from "@/lib/validator/headless/processes";
import { scopeWords } from "@/lib/validator/session/seatChoices";

const USAGE = helpText("seats", "ACTION --data FOLDER [options]", [
  ["list", "print the validators, which of them are missing, the newcomers that wait for a seat, and the table's link"],
  ["stand-in", "make this observer a newcomer that waits for a seat"],
  ["vouch KEY", "declare that this validator trusts a newcomer, named by its public identity or signing key"],
  ["hand-over [KEY]", "give this validator's seat permanently to that newcomer (default: the only one that waits)"],
  ["--data <text>", "data folder of the running validator (required)"],
  [
    "--seat <n>",
    "with vouch: the seat to give. To add a seat, pass the number of seats. Pass any to also cover the seat of an absent validator (default: only a seat that is handed over)",
  ],
  ["--remove", "with hand-over: remove the seat (default if no newcomer waits)"],
  ["--dry-run", "print what vouch or hand-over would do, and do nothing"],
  ["--yes", "do not ask for confirmation; the command asks only at a terminal"],
  ["--json", "print the list, or the error, as one line of JSON"],
]);

interface Wanted {
  readonly folder: string;
  readonly request: SeatsRequest;
  readonly json: boolean;
  readonly mayAsk: boolean;
}

const OPTIONS = {
  data: { type: "string" },
  seat: { type: "string" },
  remove: { type: "boolean" },
  "dry-run": { type: "boolean" },
  yes: { type: "boolean" },
  json: { type: "boolean" },
} as const;
type Values = ReturnType<typeof parseArgs<{ options: typeof OPTIONS }>>["values"];

const REPEAT = "If it restarts before the change is final, repeat this command.";
const CONFIRMATIONS: Readonly<Record<Exclude<SeatsRequest["action"], "list">, string>> = {
  "stand-in": "This process now waits for a seat.",
  vouch: `This validator now vouches for the newcomer. ${REPEAT}`,
  "hand-over": `This validator now offers its seat. Keep it running until the list no longer shows it. ${REPEAT}`,
};

/** The seats API words these errors for a tab. */
const DETAILS: Readonly<Record<string, string>> = {
  "no-seat": "this process has no seat: run the command on a validator",
  seated: "this process already has a seat",
  malformed: "the validator does not understand this request: restart it with the release of this command",
};

process.exitCode = await runCommand({ usage: USAGE, read, run });

function read(args: readonly string[]): Result<Wanted, string> {
  const parsed = attemptParse(() => parseArgs({ args: [...args], options: OPTIONS, allowPositionals: true }));
  if (!parsed.ok) return parsed;
  const { positionals, values } = parsed.value;
  const { data = "", json = false, yes = false } = values;
  const request = requestOf(positionals, values);
  if (!request.ok) return request;
  if (data === "") return err("missing required option --data");
  return ok({ folder: data, request: request.value, json, mayAsk: !yes && !json && !values["dry-run"] });
}

function requestOf([action = "no action", ...keys]: readonly string[], values: Values): Result<SeatsRequest, string> {
  const { seat, remove, "dry-run": dryRun } = values;
  if (action !== "list" && action !== "stand-in" && action !== "vouch" && action !== "hand-over")
    return err(`got ${action}, want list, stand-in, vouch or hand-over`);
  if (seat !== undefined && action !== "vouch") return err(`got --seat with ${action}, want it only with vouch`);
  if (remove && (action !== "hand-over" || keys.length > 0))
    return err("got --remove, want it only with hand-over and without a key");
  if (action === "list" || action === "stand-in")
    return keys.length === 0 && !dryRun ? ok({ action }) : err(`got a key or --dry-run with ${action}`);
  const [given] = keys;
  if (given === undefined && action === "hand-over")
    return ok({ action, dryRun, ...(remove && { successor: "remove" }) });
  if (given === undefined || keys.length > 1) return err(`got ${keys.length} keys for ${action}, want one`);
  const key = readSigningKey(given);
  if (!key.ok) return key;
  if (action === "hand-over") return ok({ action, dryRun, successor: key.value });
  if (seat === undefined || seat === "any" || seat === "handover")
    return ok({ action, dryRun, signingKey: key.value, seat });
  if (!/^\d{1,2}$/.test(seat)) return err(`got --seat ${seat}, want the number of a seat, or any`);
  return ok({ action, dryRun, signingKey: key.value, seat: Number(seat) });
}

async function run({ folder, request, json, mayAsk }: Wanted): Promise<number> {
  // Only the owner of the data folder can listen on this socket.
  const send = async (more: object) =>
    (await askControl(folder, { ...request, ...more }).catch((fault) => unreached(folder, fault))) as SeatsResponse;
  const isPermanent = request.action === "vouch" || request.action === "hand-over";
  const shown =
    isPermanent && mayAsk && process.stdin.isTTY && process.stdout.isTTY ? await send({ dryRun: true }) : null;
  if (shown !== null && "error" in shown) return refuse(shown.error, json);
  if (shown !== null && !(await confirm(`${shown.effect}\nContinue? [y/N] `)))
    return refuse({ code: "declined", detail: "nothing was done" }, json);
  const response = await send({ expect: shown?.effect });
  if ("error" in response) return refuse(response.error, json);
  if (json) console.log(JSON.stringify(response));
  else if (request.action === "list") console.log(listOf(response));
  else {
    if (shown === null && response.effect !== undefined) console.log(response.effect);
    console.log(isPermanent && request.dryRun ? "Nothing was done (--dry-run)." : CONFIRMATIONS[request.action]);
    if (isPermanent) for (const line of heldUpLines(response)) console.log(line);
  }
  return 0;
}

/** Ctrl+C and Ctrl+D decline. */
function confirm(question: string): Promise<boolean> {
  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  return new Promise<boolean>((decide) => {
    terminal.once("close", () => decide(false));
    terminal.question(question, (response) => decide(/^y(es)?$/i.test(response.trim())));
  }).finally(() => terminal.close());
}

function refuse({ code, detail: given }: { readonly code: string; readonly detail: string }, json: boolean): number {
  const detail = DETAILS[code] ?? given;
  if (json) console.log(JSON.stringify({ error: { code, detail } }));
  else console.error(`${code}: ${detail}`);
  return 1;
}

function unreached(folder: string, fault: unknown): SeatsResponse {
  if (codeOf(fault) === "ENOENT" || codeOf(fault) === "ECONNREFUSED")
    return { error: { code: "not-running", detail: `no validator is running with the data folder ${folder}` } };
  return { error: { code: "unreachable", detail: `cannot reach the validator of ${folder}: ${fileFault(fault)}` } };
}

function listOf({
  from,
  seats,
  standIns,
  away,
  vouchersNeeded,
  self,
  link,
  missing = [],
  notReady = [],
}: SeatsState): string {
  const notesOf = (seat: number): string =>
    [
      ...(seat === self.seat ? ["this process"] : []),
      ...(away.some((it) => it.seat === seat) ? ["absent"] : []),
      ...missing.filter((it) => it.seat === seat).map(({ why }) => why.replace("-", " ")),
    ]
      .map((note) => `  (${note})`)
      .join("");
  return [
    `Validators from height ${from}:`,
    ...seats.map(({ seat, name, signingKey }) => `  ${seat}  ${signingKey}  ${name}${notesOf(seat)}`),
    standIns.length === 0 ? "No newcomers." : `Newcomers (${vouchersNeeded} validators must vouch):`,
    ...standIns.map(({ signingKey, name, seat, approvals, isVouched, vouchedFor, isSuccessor }) => {
      const approvers = approvals.map((approval) => seats[approval.seat]?.name).join(", ");
      const notes = [
        `asks for seat ${seat}`,
        `${countOf(approvals.length, "approval")}${approvers && ` by ${approvers}`}`,
        ...(isVouched
          ? [`vouched for here${vouchedFor === undefined ? "" : `: ${scopeWords(seats, vouchedFor)}`}`]
          : []),
        ...(isSuccessor ? ["successor of this process"] : []),
      ];
      return `     ${signingKey}  ${name}  (${notes.join(", ")})`;
    }),
    ...heldUpLines({ seats, missing }),
    ...(link === undefined ? [] : [`Link: ${link}`]),
    `This process: ${self.mode}`,
    ...notReady.map(({ detail }) => `Not ready: ${detail}`),
  ].join("\n");
}
