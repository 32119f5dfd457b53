/**
 * Assembles the package's content. npm runs this file as `prepare` for `npm pack` and for an installation from git. npm
 * also runs it after `npm ci` in the checkout, where it does nothing.
 */
import { realpathSync } from "node:fs";
import { buildBundle, isBundleFresh } from "@/lib/cli/build/bundle";
import { ROOT } from "@/lib/cli/tools";
import { assemblePackage } from "@/tools/build/assemble";

if (isPackageWanted(process.env)) process.exitCode = await pack();

/** False for `npm ci` and `npm install` in the checkout. Every other command that runs `prepare` needs a package. */
function isPackageWanted({
  npm_command,
  npm_config_global,
  npm_config_local_prefix = "/",
}: NodeJS.ProcessEnv): boolean {
  if (npm_config_global === "true" || realpathSync(npm_config_local_prefix) !== realpathSync(ROOT)) return true;
  return npm_command === "pack" || npm_command === "publish" || npm_command === "link";
}

/** Resolves to the exit code. */
async function pack(): Promise<number> {
  const code = isBundleFresh() ? 0 : await buildBundle();
  if (code !== 0) return code;
  await assemblePackage(ROOT);
  return 0;
}
