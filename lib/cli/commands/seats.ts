/** `roundtable seats`: lists and changes the validator set (P31) through a validator process that runs on this machine. */
import { parseArgs } from "node:util";
import { fileFault } from "@/lib/base/fileFault";
import { err, ok, type Result } from "@/lib/base/result";
import { countOf } from "@/lib/base/words";
import { attemptParse } from "@/lib/cli/arguments";
import { runCommand } from "@/lib/cli/command";
import type { SeatsRequest, SeatsResponse, SeatsState } from "@/lib/cli/control/seats";
import { askControl } from "@/lib/cli/control/socket";
import { helpText } from "@/lib/cli/help";
import { readSigningKey } from "@/lib/cli/keys/genesisOptions";
import { codeOf } from "@/lib/validator/headless/processes";

const USAGE = helpText("seats", "ACTION --data FOLDER [options]", [
  ["list", "print the validators, the newcomers that wait for a seat, and the absent validators"],
  ["stand-in", "make this observer a newcomer that waits for a seat"],
  ["vouch KEY", "declare that this validator trusts a newcomer, named by its public identity or signing key"],
  ["hand-over", "give up this validator's seat permanently, to a newcomer if one is waiting"],
  ["--data <text>", "data folder of the running validator (required)"],
  ["--seat <n>", "with vouch: also approve giving this seat to the newcomer; the number of seats adds one"],
  ["--json", "print the list, or the error, as one line of JSON"],
]);

interface Wanted {
  readonly folder: string;
  readonly request: SeatsRequest;
  readonly json: boolean;
}

const OPTIONS = { data: { type: "string" }, seat: { type: "string" }, json: { type: "boolean" } } as const;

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
};

process.exitCode = await runCommand({ usage: USAGE, read, run });

function read(args: readonly string[]): Result<Wanted, string> {
  const parsed = attemptParse(() => parseArgs({ args: [...args], options: OPTIONS, allowPositionals: true }));
  if (!parsed.ok) return parsed;
  const { data = "", seat, json = false } = parsed.value.values;
  const request = requestOf(parsed.value.positionals, seat);
  if (!request.ok) return request;
  return data === "" ? err("missing required option --data") : ok({ folder: data, request: request.value, json });
}

function requestOf([action = "no action", ...rest]: readonly string[], seat?: string): Result<SeatsRequest, string> {
  if (action === "list" || action === "stand-in" || action === "hand-over")
    return rest.length === 0 && seat === undefined ? ok({ action }) : err(`got a key or --seat with ${action}`);
  if (action !== "vouch") return err(`got ${action}, want list, stand-in, vouch or hand-over`);
  const [given] = rest;
  if (given === undefined || rest.length > 1) return err(`got ${rest.length} keys to vouch for, want one`);
  const key = readSigningKey(given);
  if (!key.ok) return key;
  if (seat !== undefined && !/^\d{1,2}$/.test(seat)) return err(`got --seat ${seat}, want the number of a seat`);
  return ok({ action, signingKey: key.value, ...(seat !== undefined && { seat: Number(seat) }) });
}

async function run({ folder, request, json }: Wanted): Promise<number> {
  // Only the owner of the data folder can listen on this socket.
  const response = (await askControl(folder, request).catch((fault) => unreached(folder, fault))) as SeatsResponse;
  if ("error" in response) {
    const { code } = response.error;
    const detail = DETAILS[code] ?? response.error.detail;
    if (json) console.log(JSON.stringify({ error: { code, detail } }));
    else console.error(`${code}: ${detail}`);
    return 1;
  }
  if (json) console.log(JSON.stringify(response));
  else console.log(request.action === "list" ? listOf(response) : CONFIRMATIONS[request.action]);
  return 0;
}

function unreached(folder: string, fault: unknown): SeatsResponse {
  if (codeOf(fault) === "ENOENT" || codeOf(fault) === "ECONNREFUSED")
    return { error: { code: "not-running", detail: `no validator is running with the data folder ${folder}` } };
  return { error: { code: "unreachable", detail: `cannot reach the validator of ${folder}: ${fileFault(fault)}` } };
}

function listOf({ from, seats, standIns, away, vouchersNeeded, self }: SeatsState): string {
  const notesOf = (seat: number): string =>
    `${seat === self.seat ? "  (this process)" : ""}${away.some((it) => it.seat === seat) ? "  (absent)" : ""}`;
  return [
    `Validators from height ${from}:`,
    ...seats.map(({ seat, name, signingKey }) => `  ${seat}  ${signingKey}  ${name}${notesOf(seat)}`),
    standIns.length === 0 ? "No newcomers." : `Newcomers (${vouchersNeeded} validators must vouch):`,
    ...standIns.map(({ signingKey, name, seat, approvals, isVouched }) => {
      const notes = [
        `asks for seat ${seat}`,
        countOf(approvals.length, "approval"),
        ...(isVouched ? ["vouched for here"] : []),
      ];
      return `     ${signingKey}  ${name}  (${notes.join(", ")})`;
    }),
    `This process: ${self.mode}`,
  ].join("\n");
}
