/** Replaces a file so that a kill or a power cut leaves either the old or the new content. */
import { renameSync, writeFileSync } from "node:fs";

export function writeAtomically(path: string, text: string): void {
  // Without the flush, the rename could reach the disk before the content does.
  writeFileSync(`${path}.new`, text, { flush: true });
  renameSync(`${path}.new`, path);
}
