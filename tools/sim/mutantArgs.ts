/** Parses the arguments of `npm run sim -- mutants`. */
import { err, ok, type Result } from "@/lib/base/result";
import type { Mutant } from "./mutant";
import { MUTANTS } from "./mutantList";

export interface Hunt {
  readonly chosen: readonly Mutant[];
  readonly json: boolean;
}

/**
 * Selects the bugs whose names contain one of the words. Default: all bugs. A word that matches no name is an error.
 */
export function parseMutantArgs(args: readonly string[]): Result<Hunt, string> {
  const at = args.indexOf("--slice");
  const slice = at < 0 ? "1/1" : (args[at + 1] ?? "");
  const [first = 0, every = 0] = /^\d+\/\d+$/.test(slice) ? slice.split("/").map(Number) : [];
  if (first < 1 || first > every) return err(`got --slice ${slice}, want k/n with k from 1 to n`);
  const words = args.filter((arg, i) => arg !== "--json" && (at < 0 || (i !== at && i !== at + 1)));
  const unknown = words.filter((word) => word === "" || !MUTANTS.some(({ name }) => name.includes(word)));
  if (unknown.length > 0) {
    const names = MUTANTS.map(({ name }) => `  ${name}`).join("\n");
    return err(`got ${unknown.join(", ")}, want --json or words of these names:\n${names}`);
  }
  const named = MUTANTS.filter(({ name }) => words.length === 0 || words.some((word) => name.includes(word)));
  const chosen = named.filter((_, i) => i % every === first - 1);
  return ok({ chosen, json: args.includes("--json") });
}
