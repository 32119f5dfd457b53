/** Keeps the outcome of each step in a file of its own, and identifies the code that an outcome belongs to. */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { writeDurablySync } from "@/lib/base/files/durable";
import { removeFileSync } from "@/lib/base/files/rename";
import { gitOutput } from "@/tools/build/git";
import type { Outcome } from "./campaign";
import type { Step } from "./plan";

export function openProgress(folder: string) {
  mkdirSync(folder, { recursive: true });
  const pathOf = ({ id }: Step): string => join(folder, `${id}.json`);
  return {
    read(step: Step): Outcome | null {
      try {
        return JSON.parse(readFileSync(pathOf(step), "utf8")) as Outcome;
      } catch {
        // The file is missing or damaged, so the step runs again.
        return null;
      }
    },
    save: (step: Step, outcome: Outcome): void => writeDurablySync(pathOf(step), JSON.stringify(outcome)),
    forget: (step: Step): void => removeFileSync(pathOf(step)),
  };
}

/** The campaign writes to the first two, and runs none of these files. */
const IGNORED = [":!tools/bench/results", ":!docs", ":!*.md", ":!*.test.ts", ":!*.test.tsx"];
/** An untracked file counts only in these folders, so that a log in the root folder does not. */
const SOURCES = ["app", "components", "e2e", "extras", "lib", "public", "tools"];

/**
 * SHA-256 of the names and contents of a checkout's code, committed or not. Unlike the fingerprint of a build, it covers the
 * tools and the browser tests.
 */
export function codeFingerprint(root: string, ignored: readonly string[] = IGNORED): string {
  const list = (...args: readonly string[]): readonly string[] =>
    gitOutput(root, "ls-files", "-z", ...args, ...ignored).split("\0");
  const names = [...list("--"), ...list("--others", "--exclude-standard", "--", ...SOURCES)];
  const hash = createHash("sha256");
  for (const name of names.filter((each) => each !== "" && existsSync(join(root, each))).sort()) {
    const content = readFileSync(join(root, name));
    hash.update(`${name}\0${content.length}\0`).update(content);
  }
  return hash.digest("hex");
}
