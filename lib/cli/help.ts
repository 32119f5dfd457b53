/**
 * Builds the `--help` text of every command: its usage, a summary, and one line per option. `roundtable --help` lists
 * the same summaries.
 */
import { typed } from "./tools";

export const SUMMARIES = {
  start: "Starts the web server, building the app first if necessary.",
  devnet: "Starts a local network for development: the web server, validators and a gateway.",
  validator: "Runs a validator or an observer without a browser.",
  keys: "Creates a key file for a validator or a submitter, prints its public identity, or encrypts it.",
  genesis: "Writes the genesis file of a table with known validators.",
  seats: "Lists and changes the validator set through a running validator.",
  amend: "Changes a table's parameters, submitters or readers through a running validator.",
  revive: "Restarts a table that lost stores keep from a quorum, through a running validator.",
  gateway: "Runs the HTTP API of a table: transaction submission, blocks and proofs.",
  relay: "Submits a table's outputs to its portal on the Layer 1. This is a committee bridge for test networks.",
  tables: "Lists or deletes the tables that a gateway stores, also while the gateway runs.",
  backup: "Copies the data folder of a gateway, also while the gateway runs.",
  snapshot:
    "Saves the certified state of an Ethereum chain in a file, verifies the file, or restores a gateway from it. Also copies a validator's chain for a gateway.",
  submit: "Submits each line of standard input to a table as a transaction.",
  follow: "Prints a table's transactions as they become final.",
  verify: "Verifies a transaction's receipt or proof file, normally without a server.",
  health: "Checks the web server, gateway or validator that runs on this machine.",
  "export-sandbox": "Writes the sandbox as static files, for slides and other sites.",
} as const;

/** The name of a product command, or the name and summary of any other command (see tools/help.ts). */
export type CommandTitle = keyof typeof SUMMARIES | { readonly name: string; readonly summary: string };

/** An argument, option or environment variable, and its description. */
export type HelpRow = readonly [string, string];

/** @param takes what follows the command's name, e.g. `FILE [options]` */
export function helpText(command: CommandTitle, takes: string, rows: readonly HelpRow[], note?: string): string {
  const { name, summary } = typeof command === "string" ? { name: command, summary: SUMMARIES[command] } : command;
  const lines = [`Usage: ${typed(name, takes)}`, summary];
  if (rows.length > 0) lines.push("", ...alignedRows(rows));
  if (note !== undefined) lines.push("", note);
  return lines.join("\n");
}

export function alignedRows(rows: readonly HelpRow[]): readonly string[] {
  const width = Math.max(...rows.map(([name]) => name.length));
  return rows.map(([name, what]) => `  ${name.padEnd(width)}  ${what}`);
}
