/** `npm run docs`: regenerates the marked blocks of docs/reference from the code (tools/docs/reference.ts). */
import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { register } from "tsx/esm/api";
import { ROOT, runTool } from "@/lib/cli/tools";
import { writeFences } from "@/tools/build/fences";
import { readPages } from "@/tools/docs/reference";
import { runWith } from "@/tools/help";

process.exitCode = await runWith("docs", {}, async () => {
  // The generator imports the TypeScript source of every command to read its help.
  register({ tsconfig: resolve(ROOT, "tsconfig.json") });
  const pages = await readPages();
  for (const { path, fresh } of pages) writeFileSync(resolve(ROOT, path), fresh);
  writeFences(ROOT);
  return runTool("@biomejs/biome", ["format", "--write", ...pages.map(({ path }) => path)]);
});
