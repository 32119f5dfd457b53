/** Runs a command or an HTTP request to its end. Both fail unless they succeed, so that no refusal is timed. */
import { randomBytes } from "node:crypto";
import { scriptArgs } from "@/lib/cli/tools";
import { startProcess } from "@/tools/harness/process";

/** Without an API key, the rate limit of one address would set the times. */
export const KEY = randomBytes(16).toString("hex");
export const SERVER_ENV = { API_KEYS: `bench=${KEY}`, LOG_LEVEL: "warn" };

/** Resolves to the lines of the standard output. */
export async function command(name: string, args: readonly string[], input = ""): Promise<readonly string[]> {
  const program = [...scriptArgs(name), ...args];
  const env = { ROUNDTABLE_KEY: KEY, DATABASE_URL: "" };
  const { child, ended, out, err } = startProcess(process.execPath, program, { env, stderr: "keep" });
  child.stdin?.end(input);
  if ((await ended) !== 0) throw new Error(`${name} has failed:\n${err.join("\n")}`);
  return out;
}

/** The first start of a command bundles its sources, which a user's package has done already. */
export async function prepareCommands(...names: readonly string[]): Promise<void> {
  for (const name of names) await command(name, ["--help"]);
}

/** A body makes the request a POST. */
export async function request(url: string, body?: unknown): Promise<string> {
  const post = body === undefined ? {} : { method: "POST", body: JSON.stringify(body) };
  const response = await fetch(url, { ...post, headers: { authorization: `Bearer ${KEY}` } });
  const text = await response.text();
  if (!response.ok) throw new Error(`${url} responded with ${response.status}: ${text}`);
  return text;
}

export const textsOf = (label: string, length: number): string[] =>
  Array.from({ length }, (_, at) => `${label} ${at} `.padEnd(100, "x"));
