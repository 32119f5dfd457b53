/**
 * `npm run layers`: generates the linter's import rules from tools/layers/layers.ts, in a file that biome.json extends. With
 * `--check`, it writes nothing and fails if that file is out of date.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { ROOT, runTool } from "@/lib/cli/tools";
import { FENCES_FILE, fences } from "@/tools/build/fences";
import { runWith } from "@/tools/help";

const CONFIG = resolve(ROOT, FENCES_FILE);

const OPTIONS = {
  check: { type: "flag", what: `write nothing, and fail if ${FENCES_FILE} is out of date` },
} as const satisfies Record<string, OptionSpec>;

process.exitCode = await runWith("layers", OPTIONS, layers);

async function layers({ check }: Options<typeof OPTIONS>): Promise<number> {
  if (check) {
    const config = JSON.parse(readFileSync(CONFIG, "utf8")) as Record<string, unknown>;
    const stale = JSON.stringify(config.overrides) !== JSON.stringify(fences());
    if (stale)
      console.error(`${FENCES_FILE} does not match tools/layers/layers.ts. Run \`npm run layers\` and commit both.`);
    return stale ? 1 : 0;
  }
  writeFileSync(CONFIG, JSON.stringify({ overrides: fences() }));
  return runTool("@biomejs/biome", ["format", "--write", CONFIG]);
}
