/**
 * Puts `sodium-native` into the package, with its builds for Node on Linux, macOS and Windows. As a dependency it would also
 * install its builds for phones and for another runtime, which are three quarters of its size.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { copyTree } from "@/lib/cli/copyTree";
import { ROOT } from "@/lib/cli/tools";
import { bundledIn } from "./licenses";

const FOLDER = "node_modules/sodium-native";
const PLATFORMS = /^(linux|darwin|win32)-/;

/** Resolves to the bundled files. @param dist receives `node_modules` */
export async function copySodium(dist: string): Promise<readonly string[]> {
  const { metafile } = await build({
    metafile: true,
    absWorkingDir: ROOT,
    entryPoints: [`./${FOLDER}/index.js`],
    outdir: join(dist, FOLDER),
    bundle: true,
    platform: "node",
    target: "node20.19",
    logLevel: "warning",
  });
  const builds = readdirSync(join(ROOT, FOLDER, "prebuilds"))
    .filter((platform) => PLATFORMS.test(platform))
    .map((platform) => `prebuilds/${platform}/sodium-native.node`);
  // The loader finds a build by the name in package.json.
  for (const path of ["package.json", ...builds]) copyTree(join(ROOT, FOLDER, path), join(dist, FOLDER, path));
  return bundledIn(metafile);
}
