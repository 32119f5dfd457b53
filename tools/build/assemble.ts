/**
 * Assembles `dist`, the content of the package: the built page, the `roundtable` command, the modules for tests, the
 * static sandbox, the SDK, the library for browsers, the deployment templates, and the file list from which an installed package can
 * repack itself (offers.ts). A server offers these packages for download.
 */

import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, resolve, sep } from "node:path";
import { removeTreeSync } from "@/lib/base/files/rename";
import { ownParts, sourcesFingerprint } from "@/lib/cli/build/bundle";
import { type Contents, digestOf, fileName, LIST, SDK_FOLDER } from "@/lib/cli/build/offers";
import { releasedManual } from "@/lib/cli/build/releasedManual";
import { copyTree } from "@/lib/cli/copyTree";
import { ROOT } from "@/lib/cli/tools";
import { type ManualFiles, PUBLIC_PATHS } from "@/lib/server/published/files";
import { buildBrowser } from "./browserPackage";
import { bundleCommand } from "./command";
import { licensesOf, pageFiles } from "./licenses";
import { stripManifest } from "./manifest";
import { copyNext } from "./nextRuntime";
import { buildSdk } from "./sdkPackage";
import { copySodium } from "./sodium";
import { buildStaticSandbox } from "./staticSandbox";
import { writeTemplates } from "./templates";
import { buildTestModules } from "./testModules";

const BUILT = resolve(ROOT, ".next");
/** For those who read the manual as files. The server takes its pictures from `dist`. */
const PICTURES = ["auction.webp", "first-minute.webp", "start-dark.webp", "start-light.webp", "comparison.svg"].map(
  (name) => `public/shots/${name}`,
);
/** The files that npm packs in addition to `dist` and the manual. */
const BESIDE = ["package.json", "LICENSE", ...PICTURES];
/**
 * The entries of `.next` that a server needs. `static` is copied separately, because it also holds files of earlier
 * builds.
 */
const NEEDED = /^(BUILD_ID|server|.+\.json)$/;
/** Files for debugging, and those that npm would drop. */
const LEFT_OUT = /\.(map|nft\.json|orig)$|[\\/]\.[^\\/]+$/;

/**
 * Requires an up-to-date build.
 * @param folder receives `dist` and, unless it is the checkout itself, the manual and the files in {@link BESIDE}
 */
export async function assemblePackage(folder: string): Promise<void> {
  const dist = join(folder, "dist");
  removeTreeSync(dist);
  for (const name of readdirSync(BUILT)) if (NEEDED.test(name)) copy(join(BUILT, name), join(dist, ".next", name));
  copy(ownParts(BUILT), join(dist, ".next", "static"));
  for (const path of PUBLIC_PATHS) copy(resolve(ROOT, path), join(dist, path));
  const manual = releasedManual(ROOT);
  if (folder !== ROOT) copyBeside(folder, manual);
  for (const warning of writeTemplates(ROOT, join(dist, "templates"))) console.warn(warning);
  removePrivate(join(dist, ".next"));
  // The nearest package.json marks the folder that is served.
  writeFileSync(join(dist, "package.json"), `${JSON.stringify({ type: "module" })}\n`);
  const [tarball, ...bundled] = await Promise.all([
    buildSdk(join(folder, SDK_FOLDER)),
    buildBrowser(join(dist, "browser")),
    bundleCommand(dist),
    pageFiles(),
    copyNext(dist),
    copySodium(dist),
    buildTestModules(dist),
    buildStaticSandbox(join(dist, "sandbox")),
  ]);
  writeFileSync(join(dist, "LICENSES.txt"), licensesOf(bundled.flat()));
  const sdkFile = fileName("roundtable-sdk", createHash("sha256").update(tarball).digest("hex"));
  // The name depends on the sources and not on the built bytes, so that load-balanced servers with the same sources
  // offer the same name.
  const file = fileName("roundtable", sourcesFingerprint(ROOT));
  const files = [...BESIDE, ...manual.keys(), LIST, ...filesIn(dist).map((path) => `dist/${path}`)];
  const digests = Object.fromEntries(Array.from(manual, ([path, text]) => [path, digestOf(text)]));
  for (const path of files.filter((name) => name.startsWith("dist/templates/")))
    digests[path] = digestOf(readFileSync(join(folder, path), "utf8"));
  writeFileSync(join(folder, LIST), JSON.stringify({ file, sdkFile, files, digests } satisfies Contents));
}

const copy = (from: string, to: string): void => copyTree(from, to, (path) => !LEFT_OUT.test(path));

function copyBeside(folder: string, manual: ManualFiles): void {
  for (const [path, text] of manual) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  for (const name of BESIDE) copy(resolve(ROOT, name), join(folder, name));
  stripManifest(folder);
}

const filesIn = (folder: string): readonly string[] =>
  readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((path) => statSync(join(folder, path)).isFile())
    .map((path) => path.replaceAll(sep, "/"))
    .toSorted();

/**
 * Next.js writes the build folder's path and random keys into its manifests. The keys protect draft mode, revalidation
 * and server actions. The page uses none of these features, so the package replaces the keys with zeros.
 */
function removePrivate(next: string): void {
  const read = (path: string): string => readFileSync(join(next, path), "utf8");
  const { preview } = JSON.parse(read("prerender-manifest.json")) as { preview: Readonly<Record<string, string>> };
  const { encryptionKey } = JSON.parse(read("server/server-reference-manifest.json")) as { encryptionKey: string };
  const keys = [...Object.values(preview), encryptionKey];
  for (const path of filesIn(next).filter((name) => /\.json$|manifest\.js$/.test(name))) {
    const text = keys.reduce((rest, key) => rest.replaceAll(key, key.replace(/[^=]/g, "0")), read(path));
    const isConfig = path === "required-server-files.json";
    writeFileSync(join(next, path), isConfig ? text.replaceAll(JSON.stringify(ROOT).slice(1, -1), ".") : text);
  }
}
