/**
 * Copies the files of Next.js and React that a server loads, and adds their licenses. With its compiler and its image library,
 * Next.js would be three quarters of an installation. Next's standalone output collects the same files, but makes every build a
 * tenth slower, and a first start waits for the build.
 */
import { copyFileSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import Module from "node:module";
import { dirname, join, relative, resolve, sep } from "node:path";
import { ROOT } from "@/lib/cli/tools";

const NEXT = resolve(ROOT, ".next");
/** The image optimiser, which is off, a tracing API that Next only uses if a project has it, and the compiler's font metrics. */
const UNUSED =
  /^node_modules\/(sharp|@img|detect-libc|semver|@opentelemetry|@next\/safe-image[^/]*)\/|\.map$|\/(capsize-font-metrics\.json|font-utils\.js)$/;
/** What Next's entry point imports only to build, to test, or for its development server. */
const BUILD_ONLY = [
  /node_modules\/(@next\/swc[^/]*|typescript|webpack|sass|critters|@playwright|playwright[^/]*|postcss)\//,
  /node_modules\/(caniuse-lite|baseline-browser-mapping)\//,
  /next\/dist\/compiled\/(webpack|babel|next-devtools|next-server|terser|postcss|browserslist|@ampproject|edge-runtime)/,
  /next\/dist\/(server\/dev|next-devtools|pages|cli\/(?!next-test)|bin|docs|build\/(webpack|babel|turbopack-build|index\.js))/,
  /setup-dev-bundler|\.d\.ts$|\.(dev|development)\.js$/,
];
const LICENSE = /^(licen[cs]e|notice)|\.(LICENSE|LEGAL)\.txt$/i;

interface Tracer {
  nodeFileTrace(
    entries: readonly string[],
    options: { readonly base: string; ignore(path: string): boolean },
  ): Promise<{ readonly fileList: ReadonlySet<string> }>;
}

const withSlashes = (path: string): string => path.replaceAll(sep, "/");

/** The files that `import("next")` loads in a server, found by the tracer that Next brings. */
async function serverFiles(): Promise<readonly string[]> {
  const load = Module.createRequire(join(ROOT, "package.json"));
  const tracer: Tracer = load("next/dist/compiled/@vercel/nft");
  const ignore = (path: string): boolean => [UNUSED, ...BUILD_ONLY].some((it) => it.test(withSlashes(path)));
  return [...(await tracer.nodeFileTrace([load.resolve("next")], { base: ROOT, ignore })).fileList];
}

/** The files that the build has traced for its routes. */
const routeFiles = (): readonly string[] =>
  [
    join(NEXT, "next-server.js.nft.json"),
    ...readdirSync(join(NEXT, "server"), { recursive: true, encoding: "utf8" })
      .filter((name) => name.endsWith(".nft.json"))
      .map((name) => join(NEXT, "server", name)),
  ].flatMap((list) => {
    const { files }: { files: string[] } = JSON.parse(readFileSync(list, "utf8"));
    return files.map((file) => relative(ROOT, resolve(dirname(list), file)));
  });

/** Returns the copied files, relative to the repository's root. @param dist receives `node_modules` */
export async function copyNext(dist: string): Promise<readonly string[]> {
  const needed = [...new Set([...(await serverFiles()), ...routeFiles()].map(withSlashes))].filter(
    (path) => path.startsWith("node_modules/") && !UNUSED.test(path),
  );
  const licenses = [...new Set(needed.flatMap(foldersAbove))].flatMap((folder) =>
    readdirSync(join(ROOT, folder), { withFileTypes: true })
      .filter((entry) => entry.isFile() && LICENSE.test(entry.name))
      .map(({ name }) => `${folder}/${name}`),
  );
  const files = [...new Set([...needed, ...licenses])];
  for (const path of files) {
    mkdirSync(dirname(join(dist, path)), { recursive: true });
    copyFileSync(join(ROOT, path), join(dist, path));
  }
  return files;
}

function foldersAbove(path: string): readonly string[] {
  const folder = dirname(path);
  return folder === "node_modules" ? [] : [folder, ...foldersAbove(folder)];
}
