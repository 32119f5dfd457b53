/** Parses command-line options. Each command declares its options; anything else is refused with an explanation. */
import { parseArgs } from "node:util";
import { withoutSecrets } from "@/lib/base/address";
import { messageOf } from "@/lib/base/messageOf";
import { numberIn } from "@/lib/base/pasted";
import { err, ok, type Result } from "@/lib/base/result";
import { pathWarnings } from "@/lib/server/settings/kinds";
import { type CommandTitle, type HelpRow, helpText } from "./help";

export type OptionSpec =
  | { readonly type: "flag"; readonly what: string }
  | {
      readonly type: "integer";
      readonly what: string;
      readonly min: number;
      readonly max: number;
      readonly default: number;
    }
  | { readonly type: "choice"; readonly what: string; readonly of: readonly string[]; readonly default: string }
  /** Any number of texts: the option may be repeated, and each value may be a comma-separated list. */
  | { readonly type: "list"; readonly what: string }
  /** Any text. The option is required if it has no default. */
  | { readonly type: "text"; readonly what: string; readonly default?: string };

export type Options<S extends Record<string, OptionSpec>> = {
  readonly [K in keyof S]: S[K] extends { type: "flag" }
    ? boolean
    : S[K] extends { type: "integer" }
      ? number
      : S[K] extends { type: "list" }
        ? readonly string[]
        : string;
};

type Value = boolean | number | string | readonly string[];

/** Returns the parsed options, or an error message. */
export function parseOptions<S extends Record<string, OptionSpec>>(
  spec: S,
  args: readonly string[],
): Result<Options<S>, string> {
  const options = Object.fromEntries(
    Object.entries(spec).map(([name, { type }]) => [
      name,
      { type: type === "flag" ? ("boolean" as const) : ("string" as const), multiple: type === "list" },
    ]),
  );
  try {
    const { values } = parseArgs({ args: withNumbers(spec, args), options, strict: true });
    const parsed: Record<string, Value> = {};
    for (const [name, each] of Object.entries(spec)) {
      const value = readOption(name, each, values[name]);
      if (!value.ok) return value;
      parsed[name] = value.value;
    }
    return ok(parsed as Options<S>);
  } catch (error) {
    return refusalOf(error);
  }
}

/** Rewrites `--namespace -1` as `--namespace=-1`, because Node would take `-1` for another option. */
function withNumbers(spec: Record<string, OptionSpec>, args: readonly string[]): string[] {
  const isNumber = (at: number): boolean =>
    /^-\d/.test(args[at] ?? "") && spec[(args[at - 1] ?? "").slice(2)]?.type === "integer";
  return args.flatMap((arg, at) => (isNumber(at) ? [] : [isNumber(at + 1) ? `${arg}=${args[at + 1]}` : arg]));
}

const isPathFlag = (arg = ""): boolean => ["--data", "--checkpoint"].includes(arg);

/** Checks the flags that name a place to write, and any other argument that begins like an unexpanded path. */
export const argumentWarnings = (args: readonly string[]): readonly string[] =>
  args.flatMap((arg, at) => {
    const [, flag = "", path = args[at + 1]] = /^(--\w+)(?:=(.*))?$/s.exec(arg) ?? [];
    if (isPathFlag(flag)) return pathWarnings(flag, path);
    return /^(~|%\w+%)[\\/]/.test(arg) && !isPathFlag(args[at - 1]) ? pathWarnings(arg, arg) : [];
  });

/** The help text for a command that has only these options and environment variables. */
export function usage(
  command: CommandTitle,
  spec: Record<string, OptionSpec>,
  environment: readonly HelpRow[] = [],
): string {
  const rows = optionRows(spec);
  return helpText(command, rows.length === 0 ? "" : "[options]", [...rows, ...environment]);
}

export const optionRows = (spec: Record<string, OptionSpec>): readonly HelpRow[] =>
  Object.entries(spec).map(([name, option]) => rowOf(name, option));

function rowOf(name: string, option: OptionSpec): HelpRow {
  const { what } = option;
  switch (option.type) {
    case "flag":
      return [`--${name}`, what];
    case "integer":
      return [`--${name} <n>`, `${what} (${option.min} to ${option.max}; default ${option.default})`];
    case "choice":
      return [`--${name} <name>`, `${what} (${option.of.join(", ")}; default ${option.default})`];
    case "list":
      return [`--${name} <text>`, what];
    case "text":
      return [`--${name} <text>`, `${what}${defaultOf(option.default)}`];
  }
}

/** An empty default is not shown, because the option's description explains what it means. */
function defaultOf(text: string | undefined): string {
  if (text === undefined) return " (required)";
  return text === "" ? "" : ` (default ${text})`;
}

function readOption(
  name: string,
  option: OptionSpec,
  given: string | boolean | readonly (string | boolean)[] | undefined,
): Result<Value, string> {
  if (option.type === "flag") return ok(given === true);
  if (option.type === "list")
    return ok(
      String(given ?? "")
        .split(",")
        .map((text) => text.trim())
        .filter((text) => text !== ""),
    );
  if (given === undefined)
    return option.default === undefined ? err(`missing required option --${name}: ${option.what}`) : ok(option.default);
  if (option.type === "text") return ok(String(given));
  if (option.type === "choice")
    return option.of.includes(String(given))
      ? ok(String(given))
      : err(`got --${name} ${given}, want one of ${option.of.join(", ")}`);
  const value = integerIn(String(given));
  const fits = Number.isSafeInteger(value) && value >= option.min && value <= option.max;
  return fits ? ok(value) : err(`got --${name} ${given}, want an integer from ${option.min} to ${option.max}`);
}

/**
 * Parses a number as users paste it, or in JavaScript notation (`1e6`, `0x10`). `Number` would read an empty string as
 * 0 and `2.000` as 2, so both give NaN here.
 */
const integerIn = (text: string): number =>
  numberIn(text) ?? (/^\s*(\d{1,3}\.\d{3})?\s*$/.test(text) ? Number.NaN : Number(text));

/** Runs Node's `parseArgs`, for a command with positional or repeated arguments. Its error becomes a message. */
export function attemptParse<T>(parse: () => T): Result<T, string> {
  try {
    return ok(parse());
  } catch (error) {
    return refusalOf(error);
  }
}

/** Node repeats a misplaced argument, which may be a provider's URL with a key. */
const refusalOf = (error: unknown) => err(withoutSecrets(messageOf(error)));
