/**
 * Assembles the package's content. npm runs this file as `prepare` for `npm pack` and for an installation from git. npm
 * also runs it after `npm ci` in the checkout, where it only copies the manual.
 */

import { buildBundle, isBundleFresh } from "@/lib/cli/build/bundle";
import { copyReleasedManual } from "@/lib/cli/build/releasedManual";
import { giveUp } from "@/lib/cli/command";
import { ROOT } from "@/lib/cli/tools";
import { assemblePackage } from "@/tools/build/assemble";
import { prepareTask } from "@/tools/build/prepareTask";

const task = prepareTask(ROOT, process.env);
if (task === "install") copyReleasedManual(ROOT);
if (task === "pack") process.exitCode = await pack();
if (task === "refuse") process.exitCode = giveUp("A checkout of Roundtable uses npm, not pnpm or Yarn. Run `npm ci`.");

/** Resolves to the exit code. */
async function pack(): Promise<number> {
  const code = isBundleFresh() ? 0 : await buildBundle();
  if (code !== 0) return code;
  await assemblePackage(ROOT);
  return 0;
}
