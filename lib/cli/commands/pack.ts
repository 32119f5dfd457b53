/**
 * Makes the content of the package: `dist`, with the built page and the command `roundtable`. npm runs this as
 * `prepare` whenever it makes a package of these sources (`npm pack`, an installation from git), and also after
 * `npm ci` in this folder, where it does nothing.
 */
import { cpSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { relative, resolve } from "node:path";
import { build } from "esbuild";
import { buildBundle, isBundleFresh } from "@/lib/cli/build/bundle";
import { ownParts } from "@/lib/cli/build/parts";
import { WASM_FOLDER } from "@/lib/cli/build/wasm";
import { ROOT } from "@/lib/cli/tools";

const DIST = resolve(ROOT, "dist");
const COMMAND = "lib/cli/commands/roundtable.ts";
/** Files of the build that are needed only to build again and to debug. `static` also has the parts of earlier builds. */
const LEFT_OUT =
  /^(build|cache|diagnostics|static|types|turbopack|trace|trace-build|roundtable-sources|required-server-files\.js)$|\.(map|nft\.json)$/;
/** Here Next keeps its configuration, with the folder that the build was made in. */
const BUILD_CONFIG = ".next/required-server-files.json";

if (isPackageWanted(process.env)) process.exitCode = await pack();

/** False for `npm ci` and `npm install` in this folder; everything else that runs `prepare` makes a package. */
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
  rmSync(DIST, { recursive: true, force: true });
  const built = resolve(ROOT, ".next");
  for (const [from, to] of [
    [built, ".next"],
    [ownParts(built), ".next/static"],
  ] as const)
    cpSync(from, resolve(DIST, to), { recursive: true, filter: (path) => !LEFT_OUT.test(relative(from, path)) });
  const config = readFileSync(resolve(ROOT, BUILD_CONFIG), "utf8");
  writeFileSync(resolve(DIST, BUILD_CONFIG), config.replaceAll(JSON.stringify(ROOT).slice(1, -1), "."));
  cpSync(resolve(ROOT, "public"), resolve(DIST, "public"), { recursive: true });
  cpSync(resolve(WASM_FOLDER, "LICENSES.txt"), resolve(DIST, "LICENSES.txt"));
  // The nearest package.json marks the folder that is served.
  writeFileSync(resolve(DIST, "package.json"), `${JSON.stringify({ type: "module" })}\n`);
  await build({
    absWorkingDir: ROOT,
    entryPoints: { cli: COMMAND, "next.config": "next.config.ts" },
    outdir: relative(ROOT, DIST),
    outExtension: { ".js": ".mjs" },
    bundle: true,
    splitting: true,
    format: "esm",
    platform: "node",
    target: "node20.19",
    // Next must be the version that made the build; WebRTC and SQLite are native code. pg would use pg-native if it were
    // there.
    external: ["next", "@roamhq/wrtc", "libsql", "pg-native"],
    // Some of the packages inside are CommonJS and ask for Node's own modules by `require`.
    banner: { js: 'import { createRequire } from "node:module"; const require = createRequire(import.meta.url);' },
    logLevel: "warning",
  });
  return 0;
}
