/** Builds the sandbox as one HTML file that requests nothing. It works at any address, from a disk, and in a frame without an origin. */
import { readFileSync } from "node:fs";
import { basename, resolve } from "node:path";
import { build } from "esbuild";
import { present } from "@/lib/base/assert";
import { ROOT } from "@/lib/cli/tools";
import { BROWSER_CHECK } from "@/lib/server/http/browserCheck";
import { bundleOptions, documentOf, FONT, fontRules, hashSource, PAGE, WORKERS } from "./sandboxParts";

const NEW_WORKER =
  'new Worker(scriptUrl ??= URL.createObjectURL(new Blob([document.getElementById("$1-worker").text], { type: "text/javascript" })), { name: "$1" })';

export async function sandboxFile(theme: string, licenses: string): Promise<string> {
  const { outputFiles } = await build({
    ...bundleOptions(NEW_WORKER),
    entryPoints: { page: PAGE, ...WORKERS },
    outdir: ".",
    write: false,
    // Classic scripts, because a page without an origin cannot start a module worker in every browser.
    format: "iife",
  });
  const output = (name: string) =>
    present(
      outputFiles.find(({ path }) => basename(path) === name),
      name,
    ).text;
  // esbuild escapes only "</script": https://html.spec.whatwg.org/#restrictions-for-contents-of-script-elements
  const script = (name: string) => output(`${name}.js`).replaceAll("<!--", "\\x3C!--");
  const hashes = [BROWSER_CHECK, script("page")].map(hashSource).join(" ");
  return documentOf({
    // The workers inherit this policy, and compile WebAssembly.
    policy: `default-src 'none'; script-src ${hashes} 'wasm-unsafe-eval'; worker-src blob:; style-src 'unsafe-inline'; img-src data:; font-src data:; base-uri 'none'`,
    head: `<link rel="icon" href="${dataUrl("image/svg+xml", "app/icon.svg")}">
    <style>${theme}${fontRules(dataUrl("font/woff2", FONT))}${output("page.css")}</style>`,
    hint: "If this text stays, the file is incomplete, or the browser, frame or site blocks its inline scripts.",
    tail: `
    <script>${BROWSER_CHECK}</script>
    <script type="text/plain" id="ring-worker">${script("ring")}</script>
    <script type="text/plain" id="sandbox-worker">${script("sandbox")}</script>
    <script>${script("page")}</script>
    <template id="licenses">${licenses.replaceAll("&", "&amp;").replaceAll("<", "&lt;")}</template>`,
  });
}

const dataUrl = (type: string, file: string): string =>
  `data:${type};base64,${readFileSync(resolve(ROOT, file), "base64")}`;
