/** Finds Vitest's files and their tiers. `x.slow.test.ts` is in the tier `slow`, and a name without a tier is in `fast`. */
import { readdirSync } from "node:fs";
import { resolve } from "node:path";

export const TIERS = ["fast", "slow", "story", "system"] as const;
export type Tier = (typeof TIERS)[number];

/** Returns null for a file that is not a test. */
export const tierOf = (path: string): Tier | null =>
  /\.test\.tsx?$/.test(path) ? (TIERS.find((tier) => path.includes(`.${tier}.test.`)) ?? "fast") : null;

/** Lists the folders that have tests. Returns paths relative to `root`, with forward slashes. */
export const sourcePaths = (root: string): string[] =>
  ["lib", "extras", "components", "tools", "e2e"].flatMap((folder) =>
    readdirSync(resolve(root, folder), { recursive: true, encoding: "utf8" }).map(
      (path) => `${folder}/${path.replaceAll("\\", "/")}`,
    ),
  );
