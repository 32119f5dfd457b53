/** P24: writes the evidence of a fork into the data folder, at the halt and at every later start. */
import { join } from "node:path";
import { describeFileError } from "@/lib/base/fileError";
import { writeDurablySync } from "@/lib/base/files/durable";
import { FILE_MODE } from "@/lib/base/files/privateFiles";
import type { View } from "@/lib/trace/view";
import type { Session } from "@/lib/validator/session/session";

export const FORK_FILE = "fork.json";

export function exportForks(session: Session, folder: string, warn?: (code: string, detail: string) => void): void {
  const path = join(folder, FORK_FILE);
  session.store.subscribe(({ view }, before) => {
    if (view.halt === null || before.view.halt !== null) return;
    try {
      writeDurablySync(path, forkText(view, view.halt), FILE_MODE);
    } catch (error) {
      warn?.("storage", `cannot write ${path}: ${describeFileError(error)}`);
    }
  });
}

function forkText(
  { table, past, seatedFrom }: View,
  { height, liars, certificates }: NonNullable<View["halt"]>,
): string {
  const set = height >= seatedFrom ? table : past.findLast(({ from }) => from <= height);
  const validators = set?.validators.map(({ name, signingKey }) => ({ name, signingKey })) ?? null;
  const file = {
    format: "roundtable fork",
    version: 1,
    networkId: table?.networkId,
    height,
    validators,
    liars,
    certificates,
  };
  return `${JSON.stringify(file, null, 1)}\n`;
}
