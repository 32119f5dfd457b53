/**
 * Reads a checkout's .env files, with the names, the order and the parser of Next.js. The installed command reads none,
 * because a project's PORT and DATABASE_URL belong to another app.
 */

import { readFileSync, statSync } from "node:fs";
import Module from "node:module";
import { hostname } from "node:os";
import { join } from "node:path";
import { describeFileError } from "@/lib/base/fileError";
import { err, ok, type Result } from "@/lib/base/result";
import { textOfFile } from "@/lib/base/savedText";
import { IS_PACKAGE, ROOT } from "@/lib/cli/tools";
import { isServiceLink, onOrOff, unquoted } from "@/lib/server/settings/kinds";
import type { Environment } from "@/lib/server/settings/read";

export interface EnvFiles {
  /** The environment, completed by the files. */
  readonly env: Environment;
  /** The files that were read. An earlier one takes precedence. */
  readonly names: readonly string[];
  /** The file of each variable that comes from a file. */
  readonly fileOf: Environment;
  /** The variables that both a file and the environment set. */
  readonly overridden: readonly string[];
  readonly warnings: readonly string[];
}

const SETS_HOSTNAME = /^\s*(export\s+)?HOSTNAME\s*[=:]/m;

export function readEnvFiles(
  given: Environment,
  mode: "production" | "development" = "production",
  folder = IS_PACKAGE ? null : ROOT,
): Result<EnvFiles, string> {
  const wanted = onOrOff(unquoted(given.ROUNDTABLE_ENV_FILES) || "1");
  if (!wanted.ok) return err(`got ROUNDTABLE_ENV_FILES ${given.ROUNDTABLE_ENV_FILES}, ${wanted.error}`);
  const env = { ...given };
  // Shells and containers set HOSTNAME to the machine's name. That is no choice, and must not override a file.
  if (["", hostname()].includes(unquoted(env.HOSTNAME))) delete env.HOSTNAME;
  const fileOf: Record<string, string> = {};
  const files = { env, fileOf, names: [] as string[], overridden: [] as string[], warnings: [] as string[] };
  if (folder === null || !wanted.value) return ok(files);
  for (const name of Object.keys(env)) if (isServiceLink(name, env[name])) delete env[name];
  for (const file of [`.env.${mode}.local`, ".env.local", `.env.${mode}`, ".env"]) {
    try {
      // A folder named .env is usually a virtual environment of Python.
      if (statSync(join(folder, file), { throwIfNoEntry: false })?.isDirectory() !== false) continue;
      const text = textOfFile(readFileSync(join(folder, file)));
      // The parser would skip the line, which may be meant to restrict the server. The line may also hold a secret.
      const stray = entriesOf(text).find(({ name }) => name === undefined);
      if (stray) return err(`${file}, ${stray.line}: want NAME=value or a # comment, in a file saved as UTF-8`);
      // A file that chooses no address can still refer to the machine's name.
      const known = !given.HOSTNAME || SETS_HOSTNAME.test(text) ? env : { HOSTNAME: given.HOSTNAME, ...env };
      const values = parse(text, known);
      for (const [name, value] of Object.entries(values)) {
        if (env[name] === undefined) [env[name], fileOf[name]] = [value, file];
        else if (fileOf[name] === undefined && !files.overridden.includes(name)) files.overridden.push(name);
      }
      files.names.push(file);
      files.warnings.push(...lostText(text, { ...known, ...env }).map((warning) => `${file}, ${warning}`));
    } catch (error) {
      return err(`${file} cannot be read: ${describeFileError(error)}`);
    }
  }
  return ok(files);
}

interface NextEnv {
  processEnv(files: readonly object[], folder: string, log: { error(): void }, isForced: boolean): void;
}

/** Next's loader writes to `process.env`, and remembers it for Next's server. So a private instance works on a copy. */
function parse(contents: string, env: Environment): Readonly<Record<string, string>> {
  const load = Module.createRequire(Module.createRequire(join(ROOT, "package.json")).resolve("next"));
  const loader: NextEnv = load("@next/env");
  delete load.cache[load.resolve("@next/env")];
  const [file, real] = [{ path: "", contents, env: {} }, process.env];
  function error(): never {
    throw new Error("a variable refers to itself");
  }
  try {
    process.env = { ...env } as NodeJS.ProcessEnv;
    loader.processEnv([file], "", { error }, true);
    return file.env;
  } finally {
    process.env = real;
  }
}

/** An assignment, or any other line that is not a comment. A quoted value begins and ends where Next's parser has it. */
const ENTRY =
  /^[^\S\r\n]*(?:(?:export\s+)?([\w.-]+)(?:\s*=|:[^\S\r\n])(?:\s*(["'`])((?:\\\2|(?!\2)[\s\S])*)\2(?=\s*(?:#|$))|[^\S\r\n]*(.*))|[^\s#].*)/gm;

const entriesOf = (text: string) =>
  Array.from(text.matchAll(ENTRY), ({ 1: name, 2: quote, 3: quoted, 4: bare = "", index }) => {
    return { line: `line ${text.slice(0, index).split(/\r\n?|\n/).length}`, name, quote, quoted, bare };
  });

/** Warns of what the parser drops from a value without a word. No warning quotes a value, which may be a secret. */
function lostText(text: string, env: Environment): readonly string[] {
  return entriesOf(text).flatMap(({ line, name, quote, quoted, bare }) => {
    const value = quoted ?? bare.replace(/#.*/, "");
    if (value.includes("\ufffd"))
      return `${line}: ${name} has a character that cannot be read. Save the file as UTF-8.`;
    if (/^[^#]*[^\s#]#/.test(bare)) return `${line}: ${name} ends at the #. To keep the rest, put the value in quotes.`;
    if ((quote ?? bare[0]) === '"' && /\\[nr]/.test(value))
      return `${line}: ${name} has \\n or \\r, which is a line break in double quotes. Put a path in single quotes.`;
    if (/^([a-z]:|\.{0,2})(?=\\)/i.test(value) && /.\\\$/.test(value))
      return `${line}: ${name} loses the backslash before its dollar sign. Write a path with forward slashes.`;
    const references = Array.from(value.matchAll(/(?<!\\)\$\{?(\w+)\b(?!:-)/g));
    return references.some(([, other = ""]) => env[other] === undefined)
      ? `${line}: ${name} refers to a variable that is not set. For a dollar sign, write \\$.`
      : [];
  });
}
