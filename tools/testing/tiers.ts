/** Finds Vitest's files and their tiers. `x.slow.test.ts` is in the tier `slow`, and a name without a tier is in `fast`. */
import { readdirSync } from "node:fs";
import { resolve } from "node:path";

export const TIERS = ["fast", "slow", "story", "system"] as const;
export type Tier = (typeof TIERS)[number];

export const tierOf = (path: string): Tier => TIERS.find((tier) => path.includes(`.${tier}.test.`)) ?? "fast";

/** Returns paths relative to `root`, with forward slashes. */
export const testFiles = (root: string): string[] =>
  ["lib", "components", "tools"].flatMap((folder) =>
    readdirSync(resolve(root, folder), { recursive: true, encoding: "utf8" })
      .filter((path) => /\.test\.tsx?$/.test(path))
      .map((path) => `${folder}/${path.replaceAll("\\", "/")}`),
  );
