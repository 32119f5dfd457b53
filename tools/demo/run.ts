/** Runs the demo for a benchmark, in a separate process as if it were started from the command line. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { endWithUs } from "@/lib/cli/children";
import { programArgs, ROOT } from "@/lib/cli/tools";
import type { PrintedFigures } from "./figures";

export interface DemoLoad {
  readonly validators: number;
  /** Transactions per second. */
  readonly rate: number;
  readonly seconds: number;
  readonly warmUpSeconds?: number;
  readonly bytes: number;
  /** True to make all tabs visible, false for only one. */
  readonly visible: boolean;
}

/**
 * Returns the results even if the demo fails because of a lost transaction.
 * @throws Error if the demo prints no results
 */
export async function runDemo({ visible, warmUpSeconds = 0, ...load }: DemoLoad): Promise<PrintedFigures> {
  const options = Object.entries({ ...load, "warm-up": warmUpSeconds }).flatMap(([name, value]) => [
    `--${name}`,
    String(value),
  ]);
  const args = [...programArgs("tools/commands/demo.ts"), ...options, "--json"];
  const demo = promisify(execFile)(process.execPath, visible ? args : [...args, "--hidden"], { cwd: ROOT });
  endWithUs(demo.child);
  const said = await demo.catch((failed: { readonly stdout: string; readonly stderr: string }) => failed);
  // If the build was out of date, the build's output precedes the JSON.
  const from = said.stdout.search(/^\{/m);
  if (from < 0) throw new Error(`The demo printed no results. Its error output:\n${said.stderr}`);
  return JSON.parse(said.stdout.slice(from)) as PrintedFigures;
}
