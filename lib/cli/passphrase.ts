/**
 * The passphrase of a key file comes from a file, an environment variable or a terminal prompt. It is never an argument,
 * because other users of the machine can read the arguments of a process.
 */

import { readFile } from "node:fs/promises";
import { createInterface } from "node:readline";
import { Writable } from "node:stream";
import { describeFileError } from "@/lib/base/fileError";
import { err, ok, type Result } from "@/lib/base/result";
import { textOfFile } from "@/lib/base/savedText";

export const PASSPHRASE_VARIABLES = [
  ["ROUNDTABLE_PASSPHRASE_FILE", "environment variable: file whose first line is the passphrase of the key file"],
  ["ROUNDTABLE_PASSPHRASE", "environment variable: the passphrase itself (default: ask at the terminal)"],
] as const;

/**
 * Decoders replace every byte that is not UTF-8 with U+FFFD, so different passphrases in a Windows code page become the
 * same text. UTF-16 without a byte order mark leaves control characters.
 */
export const MISREAD = /\uFFFD|[^\P{Cc}\t\r\n]/u;
export const NOT_UTF8 = "is not UTF-8 text";

/** A secret store often passes on the line end of the file from which a secret was made. */
export const withoutLineEnd = (passphrase: string): string => passphrase.replace(/[\r\n]+$/, "");

/** The environment variable with a passphrase. The same name with `_FILE` names a file instead, and takes precedence. */
type Variable = "ROUNDTABLE_PASSPHRASE" | "ROUNDTABLE_NEW_PASSPHRASE";

export const readPassphraseOf = (path: string): Promise<Result<string, string>> =>
  readPassphrase("ROUNDTABLE_PASSPHRASE", [`Passphrase of ${path}: `]);

/** A typed passphrase must be typed twice. */
export const readNewPassphrase = (path: string, variable: Variable): Promise<Result<string, string>> =>
  readPassphrase(variable, [`New passphrase of ${path}: `, "Repeat the passphrase: "]);

export const isConfigured = (variable: Variable): boolean =>
  Boolean(process.env[`${variable}_FILE`] || process.env[variable]);

async function readPassphrase(variable: Variable, prompts: readonly string[]): Promise<Result<string, string>> {
  const { [`${variable}_FILE`]: file = "", [variable]: given = "" } = process.env;
  if (file !== "") return firstLineOf(file);
  if (given !== "") return ok(given);
  if (!process.stdin.isTTY)
    return err(`a passphrase is needed. Set ${variable}_FILE or ${variable}, or use a terminal`);
  const [typed = "", again] = await ask(prompts);
  if (typed === "") return err("no passphrase was entered");
  return prompts.length > 1 && again !== typed ? err("the two passphrases differ") : ok(typed);
}

async function firstLineOf(file: string): Promise<Result<string, string>> {
  try {
    // A key may have been encrypted with a misread line, so the line is checked only where it is used (MISREAD).
    const [line = ""] = textOfFile(await readFile(file)).split(/\r?\n/);
    return line === "" ? err(`the first line of the passphrase file ${file} is empty`) : ok(line);
  } catch (error) {
    return err(`the passphrase file ${file} cannot be read: ${describeFileError(error)}`);
  }
}

/** Reads one line for each prompt without echoing it. Ctrl+C and Ctrl+D end the input early. */
async function ask(prompts: readonly string[]): Promise<readonly string[]> {
  const output = new Writable({ write: (_chunk, _encoding, done) => done() });
  const terminal = createInterface({ input: process.stdin, output, terminal: true, historySize: 0 });
  const lines = terminal[Symbol.asyncIterator]();
  const responses: string[] = [];
  for (const prompt of prompts) {
    process.stderr.write(prompt);
    const line = await lines.next();
    process.stderr.write("\n");
    if (line.done) break;
    responses.push(line.value);
  }
  terminal.close();
  return responses;
}
