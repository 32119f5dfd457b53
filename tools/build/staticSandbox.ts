/** Builds the sandbox as static files that load on demand under any path of a file server, and as one file beside them. */
import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import { COMPRESSED, SINGLE_FILE } from "@/extras/sandbox/cli/sandboxExport";
import { sourcesFingerprint } from "@/lib/cli/build/bundle";
import { ROOT } from "@/lib/cli/tools";
import { BROWSER_CHECK } from "@/lib/server/http/browserCheck";
import { bundledIn, licensesOf } from "./licenses";
import { sandboxFile } from "./sandboxFile";
import { bundleOptions, documentOf, FONT, fontRules, hashSource, PAGE, styles, WORKERS } from "./sandboxParts";

/**
 * Opens the single file where modules and workers cannot load: from a disk, without an origin, and at a folder's address
 * without its slash. Adding the slash would loop on servers that remove it. The page needs this script nowhere else, so a
 * site may forbid inline scripts.
 */
const FALLBACK = `(function () {
  var url = new URL(location.href);
  var lacksSlash = !/([/]|[/]index|[.]html?)$/i.test(url.pathname);
  url.pathname = url.pathname.replace(lacksSlash ? /$/ : /[/][^/]*$/, "/${SINGLE_FILE}");
  function leave() { if (url.href !== location.href) location.replace(url.href); }
  if (url.protocol === "file:" || self.origin === "null") leave();
  else if (lacksSlash) addEventListener("error", function (event) { if (event.target.id === "modules") leave(); }, true);
})()`;
/** Libraries insert style sheets, and a static page has no nonce for them. */
const POLICY = `default-src 'none'; script-src 'self' ${hashSource(FALLBACK)}; style-src 'self' 'unsafe-inline'; img-src 'self' data:; font-src 'self'; base-uri 'none'`;

/** Resolves to the bundled files. */
export async function buildStaticSandbox(folder: string): Promise<readonly string[]> {
  // Each build has its own folder, so that no cache mixes the files of two builds.
  const assets = `sandbox-${sourcesFingerprint(ROOT).slice(0, 12)}`;
  const outdir = join(folder, assets);
  mkdirSync(outdir, { recursive: true });
  // Apart, because chunks that the page shared with a worker would be many, and compress badly.
  const built = await Promise.all([{ page: PAGE }, WORKERS].map((entries) => bundle(entries, outdir)));
  const theme = await styles();
  writeFileSync(join(outdir, "theme.css"), theme + fontRules("Geist.woff2"));
  writeFileSync(join(outdir, "check.js"), BROWSER_CHECK);
  copyFileSync(resolve(ROOT, FONT), join(outdir, "Geist.woff2"));
  copyFileSync(resolve(ROOT, "app/icon.svg"), join(outdir, "icon.svg"));
  const files = [...built.flat(), FONT, "node_modules/tailwindcss"];
  const licenses = `${readFileSync(resolve(ROOT, "LICENSE"))}\n${licensesOf(files)}`;
  writeFileSync(join(outdir, "LICENSES.txt"), licenses);
  writeFileSync(join(folder, SINGLE_FILE), await sandboxFile(theme, licenses));
  writeFileSync(join(folder, "index.html"), indexOf(assets));
  compress(folder);
  return files;
}

/** Only `export-sandbox` reads these files, and compressed they take a third of the space. */
function compress(folder: string): void {
  for (const name of readdirSync(folder, { recursive: true, encoding: "utf8" })) {
    const path = join(folder, name);
    if (statSync(path).isDirectory()) continue;
    writeFileSync(path + COMPRESSED, gzipSync(readFileSync(path)));
    rmSync(path);
  }
}

async function bundle(entryPoints: Record<string, string>, outdir: string): Promise<readonly string[]> {
  const { metafile } = await build({
    ...bundleOptions('new Worker(new URL("./$1.js", import.meta.url), { type: "module", name: "$1" })'),
    metafile: true,
    entryPoints,
    outdir,
    splitting: true,
    format: "esm",
  });
  return bundledIn(metafile);
}

const indexOf = (assets: string): string =>
  documentOf({
    policy: POLICY,
    head: `<script>${FALLBACK}</script>
    <link rel="icon" href="${assets}/icon.svg">
    <link rel="stylesheet" href="${assets}/theme.css">
    <link rel="stylesheet" href="${assets}/page.css">
    <script type="module" id="modules" src="${assets}/page.js"></script>`,
    hint: "It needs JavaScript and the whole exported folder. On some sites its address must end in a slash, and its frame needs allow-same-origin.",
    tail: `<script src="${assets}/check.js"></script>`,
  });
