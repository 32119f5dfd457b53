/** Minimises a failing run and writes it as a trace file that the page can show. Also replays such a file. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { relative, resolve } from "node:path";
import { configFor, type Failure } from "@/extras/simulator/campaigns/campaign";
import { type Replayed, replay, traceOfFailure } from "@/extras/simulator/traces/traceFile";
import { messageOf } from "@/lib/base/messageOf";
import { err, type Result } from "@/lib/base/result";
import { textOfFile } from "@/lib/base/savedText";
import { ROOT } from "@/lib/cli/tools";

/** Where traces go: a folder that git ignores. */
const FOLDER = resolve(ROOT, ".data/sim");

const MINIMISED: ReadonlySet<Failure["kind"]> = new Set(["swarm", "changes", "history", "envelope", "twins"]);

export interface WrittenTrace {
  readonly path: string;
  /** The faults without which the run does not fail. */
  readonly needed: readonly string[];
}

/** Returns null for a kind of run whose dials cannot be minimised. */
export function writeTrace({ kind, seed, seats, invariant }: Failure): WrittenTrace | null {
  if (!MINIMISED.has(kind) || invariant === "S12" || invariant === "page") return null;
  const { text, needed } = traceOfFailure(seed, configFor(kind, seed, seats), invariant);
  const path = resolve(FOLDER, `${kind}-${seed}-${invariant}.ndjson`);
  mkdirSync(FOLDER, { recursive: true });
  writeFileSync(path, text);
  return { path: relative(ROOT, path), needed };
}

/** Replays a trace file. Returns an error if the file cannot be read or is not a trace. */
export function replayFile(path: string): Result<Replayed, string> {
  let text: string;
  try {
    text = textOfFile(readFileSync(path));
  } catch (error) {
    return err(messageOf(error));
  }
  const replayed = replay(text);
  return replayed.ok ? replayed : err(`${path}, ${replayed.error}`);
}
