/**
 * P24: the file `halted` in a validator's folder. A validator exits when it first sees a fork. After a restart it stays up, halted
 * by its store, so that its readiness and its metrics report the fork.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { HeadlessEvent } from "@/extras/headless/events";
import { FORK_FILE } from "@/extras/headless/forkFile";
import { FILE_MODE } from "@/lib/base/files/privateFiles";

type Emit = (event: HeadlessEvent) => void;

const HALTED_FILE = "halted";

/** Passes events on. Notes a new halt in the folder, and turns a known one into a warning. */
export const notingHalt =
  (folder: string, emit: Emit): Emit =>
  (event) => {
    if (event.event !== "failed" || event.code !== "halted") return emit(event);
    const path = join(folder, HALTED_FILE);
    const detail = `${event.detail}; the evidence is in ${join(folder, FORK_FILE)}`;
    if (existsSync(path)) return emit({ event: "warning", code: "halted", detail });
    try {
      writeFileSync(path, `${detail}\n`, { mode: FILE_MODE });
    } catch (error) {
      emit({ event: "warning", code: "storage", detail: String(error) });
    }
    emit({ ...event, detail });
  };

/** Releases before 2.0.0 stored no certificates, so only their file, which names no evidence, tells of the halt. Null otherwise. */
export function haltRefusal(folder: string): string | null {
  const path = join(folder, HALTED_FILE);
  if (!existsSync(path) || readFileSync(path, "utf8").includes(FORK_FILE)) return null;
  return `This validator has seen two final blocks at one height, as ${path} records, and must not vote again. Create a new table without the faulty validators.`;
}
