/** Temporary folders for tests. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, onTestFinished } from "vitest";

/** Is removed when the test ends. Call it in a test or in `beforeEach`. */
export const testFolder = (): string => folderUntil(onTestFinished);

/** Is removed after the last test. Call it at the top of a file or in `describe`. */
export const suiteFolder = (): string => folderUntil(afterAll);

function folderUntil(onEnd: (remove: () => void) => void): string {
  const folder = mkdtempSync(join(tmpdir(), "roundtable-"));
  onEnd(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
  return folder;
}
