/**
 * `roundtable`: the package's executable. It offers the same commands as `npm run`, and loads only the requested one.
 */
import { err, ok, type Result } from "@/lib/base/result";
import { VERSION } from "@/lib/base/version";
import { obeySignalsAsInit } from "@/lib/cli/children";
import { runCommand } from "@/lib/cli/command";
import { alignedRows, SUMMARIES } from "@/lib/cli/help";
import { typed } from "@/lib/cli/tools";

const COMMANDS = {
  start: () => import("./start"),
  devnet: () => import("@/extras/devnet/commands/devnet"),
  validator: () => import("@/extras/headless/commands/validator"),
  keys: () => import("@/extras/headless/commands/keys"),
  genesis: () => import("@/extras/headless/commands/genesis"),
  seats: () => import("@/extras/headless/commands/seats"),
  amend: () => import("@/extras/headless/commands/amend"),
  revive: () => import("@/extras/headless/commands/revive"),
  gateway: () => import("@/extras/gateway/commands/gateway"),
  relay: () => import("@/extras/bridge/commands/relay"),
  tables: () => import("@/extras/gateway/commands/tables"),
  backup: () => import("@/extras/gateway/commands/backup"),
  snapshot: () => import("@/extras/gateway/commands/snapshot"),
  submit: () => import("@/extras/sdk/commands/submit"),
  follow: () => import("@/extras/sdk/commands/follow"),
  verify: () => import("@/extras/sdk/commands/verify"),
  health: () => import("@/extras/headless/commands/health"),
  "export-sandbox": () => import("@/extras/sandbox/commands/exportSandbox"),
} as const;
type Name = keyof typeof COMMANDS;
const NAMES = Object.keys(COMMANDS) as Name[];

const USAGE = [
  `Usage: ${typed("<command>", "[options]")}`,
  "",
  ...alignedRows([...NAMES.map((name) => [name, SUMMARIES[name]] as const), ["--version", "Prints the version."]]),
  "",
  `\`${typed("<command>", "--help")}\` lists the options of a command.`,
  `\`${typed("start")}\` serves the manual at /docs.`,
].join("\n");

// Loading a command takes a while.
obeySignalsAsInit();
const [name = ""] = process.argv.splice(2, 1);
const command = NAMES.find((known) => known === name);
if (command !== undefined) await COMMANDS[command]();
else process.exitCode = await runCommand({ usage: USAGE, read: readVersion, run: emit }, [name]);

function readVersion([asked = ""]: readonly string[]): Result<string, string> {
  if (asked === "--version" || asked === "-v") return ok(VERSION);
  return err(`got ${asked === "" ? "no command" : asked}, want ${NAMES.join(", ")}`);
}

function emit(text: string): number {
  console.log(text);
  return 0;
}
