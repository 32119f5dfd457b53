/**
 * What both forms of the exported sandbox are made of: the components of `/sandbox`, without Next.js. The build fails if one
 * of them imports Next.js, because its router could take a framed sandbox to a page that must not be framed.
 */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import tailwind from "@tailwindcss/postcss";
import type { BuildOptions, Plugin } from "esbuild";
import postcss, { type AcceptedPlugin } from "postcss";
import { SANDBOX_MARK } from "@/extras/sandbox/cli/sandboxExport";
import { ROOT } from "@/lib/cli/tools";

export const PAGE = "extras/sandbox/ui/staticPage.tsx";
/** The workers that a sandbox starts, by their option `name`. */
export const WORKERS = { sandbox: "extras/sandbox/worker.ts", ring: "components/live/animation/worker.ts" };
export const FONT = "node_modules/geist/dist/fonts/geist-sans/Geist-Variable.woff2";

const WITHOUT_NEXT: Plugin = {
  name: "without-next",
  setup({ onResolve }) {
    onResolve({ filter: /^next(\/|$)/ }, () => ({ errors: [{ text: "The sandbox must not import Next.js." }] }));
  },
};

/**
 * Next.js bundles the script of a `new Worker(new URL(…))` by itself, and esbuild does not.
 * @param newWorker the expression that replaces it. `$1` is the worker's name, and `scriptUrl` is a variable of its module.
 */
export function bundleOptions(newWorker: string) {
  const workers: Plugin = {
    name: "worker-scripts",
    setup({ onLoad }) {
      onLoad({ filter: /(sandboxTab|ringThread)\.ts$/ }, ({ path }) => {
        const text = readFileSync(path, "utf8").replace(/new Worker\(new URL\(.*?name: "(\w+)",?\s*\}\)/s, newWorker);
        return { loader: "ts", contents: `let scriptUrl;${text}` };
      });
    },
  };
  return {
    absWorkingDir: ROOT,
    bundle: true,
    minify: true,
    // Both forms have the whole license of every bundled package.
    legalComments: "none",
    target: "es2022",
    define: { "process.env.NODE_ENV": '"production"' },
    plugins: [WITHOUT_NEXT, workers],
    logLevel: "warning",
  } satisfies BuildOptions;
}

export async function styles(): Promise<string> {
  const from = resolve(ROOT, "app/globals.css");
  const tailwindOptions = { base: resolve(ROOT, "components"), optimize: { minify: true } };
  // Tailwind has its own copy of PostCSS, and so of its types.
  const { css } = await postcss(tailwind(tailwindOptions) as AcceptedPlugin).process(
    `${readFileSync(from, "utf8")}\n@source "../extras/sandbox/ui";`,
    {
      from,
    },
  );
  return css;
}

/** Hashes and numbers use the system's monospace font, because ours would be a tenth of the download. */
export const fontRules = (
  url: string,
): string => `@font-face{font-family:Geist;src:url(${url});font-weight:100 900;font-display:swap}
:root{--font-geist-sans:Geist,ui-sans-serif,system-ui,sans-serif;--font-geist-mono:ui-monospace,Menlo,Consolas,monospace}`;

/** Allows one inline script in a content security policy. */
export const hashSource = (script: string): string =>
  `'sha256-${createHash("sha256").update(script).digest("base64")}'`;

export const documentOf = (parts: {
  policy: string;
  head: string;
  hint: string;
  tail?: string;
}): string => `<!doctype html>
<html lang="en" translate="no" class="upright:scroll-pb-30 flat:scroll-pb-12">
  <head>
    <meta charset="utf-8">
    ${SANDBOX_MARK}
    <meta http-equiv="content-security-policy" content="${parts.policy}">
    <meta name="viewport" content="width=device-width, initial-scale=1">
    <title>Sandbox</title>
    ${parts.head}
  </head>
  <body class="text-pretty font-sans antialiased">
    <div id="page">
      <p class="p-8 text-center text-muted">Loading the sandbox … ${parts.hint}</p>
    </div>${parts.tail ?? ""}
  </body>
</html>
`;
