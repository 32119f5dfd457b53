/** Keeps downloads and builds outside the checkout, so that a fresh clone finds them. `.ci/cache` uses the same folder. */
import { existsSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { renameWithRetrySync } from "@/lib/base/files/rename";
import { atExit } from "./cleanup";

/** @param name contains a version or a hash of everything that the content depends on */
export const cacheFolder = (name: string): string =>
  join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "roundtable", name);

/**
 * Creates the folder unless it exists. `fill` works in another folder, which is renamed when it is complete, so an interrupted or
 * concurrent call leaves no partial content. The content must not depend on its path.
 */
export async function fillOnce(folder: string, what: string, fill: (draft: string) => Promise<unknown>): Promise<void> {
  if (existsSync(folder)) return;
  console.warn(`Installing ${what} in ${folder}.`);
  mkdirSync(join(folder, ".."), { recursive: true });
  const draft = mkdtempSync(`${folder}.draft-`);
  const discard = (): void => rmSync(draft, { recursive: true, force: true, maxRetries: 10 });
  const forget = atExit(discard);
  try {
    await fill(draft);
    renameWithRetrySync(draft, folder);
  } catch (failure) {
    // A concurrent call may have finished first.
    if (!existsSync(folder)) throw failure;
  } finally {
    forget();
    discard();
  }
}
