/** Compiles the probe to JavaScript, because worker threads also load it and not all of them support TypeScript. */
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { build } from "esbuild";
import { ROOT } from "@/lib/cli/tools";

/** Writes the probe and its imports to one file in `folder`, and resolves to the file's URL. */
export async function buildProbe(folder: string): Promise<URL> {
  const outfile = join(folder, "probe.mjs");
  const entryPoints = [resolve(ROOT, "tools/chaos/probe.ts")];
  await build({ entryPoints, outfile, bundle: true, format: "esm", platform: "node" });
  return pathToFileURL(outfile);
}
