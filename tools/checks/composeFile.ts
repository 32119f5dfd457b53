/**
 * Reads the services of the Compose file without a YAML parser, so each `command`, `environment` and `volumes` must be written
 * as JSON. compose.system.test.ts compares the result with Compose's own.
 */
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { ROOT } from "@/lib/cli/tools";

export const COMPOSE_FILE = resolve(ROOT, "examples/compose/compose.yaml");

export interface Service {
  /** As written, so `$$` stands for `$`. */
  readonly command: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** Each as `SOURCE:TARGET`, or with `:ro`. */
  readonly volumes: readonly string[];
}

export function readServices(): Record<string, Service> {
  const [, section = ""] = readFileSync(COMPOSE_FILE, "utf8").split(/^(?:services|volumes):$/m);
  const services = Array.from(section.matchAll(/^ {2}(\w+):\n((?: {4}.*\n)+)/gm), ([, name, body = ""]) => {
    const field = (key: string) => {
      const text = new RegExp(`^ {4}${key}:([^]*?)(?=^ {4}\\w|(?![^]))`, "m").exec(body)?.[1] ?? "{}";
      // The formatter adds a trailing comma, which JSON does not allow.
      return JSON.parse(text.replace(/,(?=\s*[\]}]\s*$)/, ""));
    };
    return [name, { command: field("command"), environment: field("environment"), volumes: field("volumes") }];
  });
  return Object.fromEntries(services);
}
