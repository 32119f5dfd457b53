/** Reads the services of the Compose file. compose.system.test.ts compares the result with Compose's own. */

import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { parse } from "yaml";
import { ROOT } from "@/lib/cli/tools";

export const COMPOSE_FILE = resolve(ROOT, "examples/compose/compose.yaml");

export interface Service {
  /** As written, so `$$` stands for `$`. */
  readonly command: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** Each as `SOURCE:TARGET`, or with `:ro`. */
  readonly volumes: readonly string[];
}

export function readServices(): Record<string, Service> {
  const file: { services: Record<string, Service> } = parse(readFileSync(COMPOSE_FILE, "utf8"), { merge: true });
  return file.services;
}
