/** Assembles the package that a checkout's server offers for download (lib/cli/build/offers.ts). */
import { existsSync, readdirSync } from "node:fs";
import { constants, setPriority } from "node:os";
import { dirname } from "node:path";
import { PROCESSES } from "@/lib/base/files/processes";
import { removeTreeSync, renameWithRetrySync } from "@/lib/base/files/rename";
import { isBundleFresh } from "@/lib/cli/build/bundle";
import { IN_BACKGROUND, OFFERED } from "@/lib/cli/build/offers";
import { assemblePackage } from "@/tools/build/assemble";

// The server's first visitors come first.
if (process.argv.includes(IN_BACKGROUND)) setPriority(constants.priority.PRIORITY_LOW);
// Several servers may share the checkout, and none may see half a package.
const draft = `${OFFERED}-${process.pid}`;
// An assembly that was interrupted has left its draft.
for (const name of readdirSync(dirname(OFFERED))) {
  const pid = /^offered-(\d+)$/.exec(name)?.[1];
  if (pid !== undefined && !PROCESSES.isRunning(Number(pid))) removeTreeSync(`${OFFERED}-${pid}`);
}
try {
  await assemblePackage(draft);
  if (!isBundleFresh()) throw new Error("The sources have changed since the build. Restart the server.");
  renameWithRetrySync(draft, OFFERED);
} catch (error) {
  if (!existsSync(OFFERED)) throw error;
} finally {
  removeTreeSync(draft);
}
