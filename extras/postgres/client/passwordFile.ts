/**
 * Reads the file that PGPASSFILE names (https://www.postgresql.org/docs/current/libpq-pgpass.html). The driver would
 * ignore that file unless only its owner can read it, which is not how systemd and Kubernetes mount a secret.
 */

import { readFileSync } from "node:fs";
import type { ClientConfig } from "pg";
import { textOfFile } from "@/lib/base/savedText";

const FIELD = String.raw`((?:[^:\\]|\\.)*)`;
const ENTRY = new RegExp(`^${Array(4).fill(FIELD).join(":")}:(.+)`);

/** The driver's option `password`. The driver calls it for each connection, so a rotated secret needs no restart. */
export function passwordFromFile(path: string): () => string {
  return ({ host, port, database, user }: ClientConfig = {}) => {
    const wanted = [host, String(port), database, user];
    for (const line of textOfFile(readFileSync(path)).split(/\r\n?|\n/)) {
      const [, ...fields] = ENTRY.exec(line) ?? [];
      const values = fields.map((field) => field.replace(/\\([:\\])/g, "$1"));
      if (values[4] && wanted.every((value, at) => fields[at] === "*" || values[at] === value)) return values[4];
    }
    throw new Error(`the password file ${path} has no entry for ${wanted.join(":")}`);
  };
}
