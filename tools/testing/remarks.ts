/** The tests that failed, or were skipped or retried. The test runners append them to a file, and `npm test` lists them at its end. */
import { appendFileSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { ROOT } from "@/lib/cli/tools";

export interface Remark {
  readonly type: "failed" | "skipped" | "retried";
  readonly file: string;
  readonly test: string;
  /** The message of the failure, or of a retried test's first attempt. */
  readonly error?: string | undefined;
}

const FILE = resolve(ROOT, ".cache/test-remarks.ndjson");
/** `.ci/run` calls several commands, so it collects the retried tests in this file and lists them again at its end. */
const RETRIED = process.env.RETRIED_TESTS;

export const lineOf = ({ type, file, test, error }: Remark): string =>
  `${type}: ${file}: ${test}${error ? `\n    ${error.split("\n")[0]}` : ""}`;

export function addRemarks(remarks: readonly Remark[]): void {
  mkdirSync(dirname(FILE), { recursive: true });
  appendFileSync(FILE, "");
  for (const remark of remarks) {
    if (RETRIED && remark.type === "retried") appendFileSync(RETRIED, `${lineOf(remark)}\n`);
    appendFileSync(FILE, `${JSON.stringify(remark)}\n`);
  }
}

/** Returns the remarks that were added since the last call. */
export function takeRemarks(): readonly Remark[] {
  addRemarks([]);
  const lines = readFileSync(FILE, "utf8").split("\n").slice(0, -1);
  rmSync(FILE);
  return lines.map((line) => JSON.parse(line) as Remark);
}
