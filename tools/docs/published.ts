/** Derives the list of the files that a server publishes (lib/server/published/files.ts) from the files that Git tracks. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { gitOutput } from "@/tools/build/git";

export const PUBLISHED_LIST = "lib/server/published/published.json";

/** `files` in package.json must match these too. The deployment templates are packed by tools/build/templates.ts. */
const KINDS = [
  /^(README|SECURITY|CONTRIBUTING|CHANGELOG)\.md$/,
  /^docs\/.*\.(md|yml|json)$/,
  /^examples\/(?!compose|systemd).*\/(\w[\w.-]*\.(md|mjs|ts|jsx|sol|html|css|py)|package\.json|foundry\.toml)$/,
  /^public\//,
];

export const trackedForPublishing = (root: string): readonly string[] =>
  gitOutput(root, "ls-files", "-z")
    .split("\0")
    .filter((path) => KINDS.some((kind) => kind.test(path)) && existsSync(join(root, path)));
