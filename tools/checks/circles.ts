/**
 * Finds folders that import each other, directly or through other folders. Biome finds such circles only among files.
 * Type imports, lazy imports and the scripts of workers count, and tests do not.
 */
import { posix } from "node:path";
import type { SourceFile } from "./citations";

const USED = /(?<=\b(?:from |import ?\(?)")[@.][^"]+|(?<=new URL\(")\.[^"]+\.ts(?=")/g;
const TEST_CODE = /\.(test|spec)\.tsx?$|\/testing(\/|\.ts$)/;
/** The folders of `lib` and of `extras` are one level, so that an entry point in `lib` may import an extra. */
const LEVELS = /^(?:(?:lib|extras)\/)?[^/]+\/|[^/]+\//g;
/** The folders at the top, and those in the larger parts. */
const CHECKED =
  /^(|(lib|extras|components)\/|lib\/(protocol|network|validator|page|page\/state)\/|extras\/(ethereum|bridge)\/)[^/]+\/$/;

/** Returns one description for each circle, with an import for each of its steps. */
export function findCircles(sources: readonly SourceFile[]): readonly string[] {
  /** For each folder, an example of an import from each of the folders beside it. */
  const steps = new Map<string, Map<string, string>>();
  for (const { path, text } of sources.filter((source) => !TEST_CODE.test(source.path)))
    for (const name of text.match(USED) ?? []) {
      const used = name.startsWith("@/") ? name.slice(2) : posix.join(posix.dirname(path), name);
      const [from, to] = name.startsWith(".") || name.startsWith("@/") ? partingFolders(path, used) : [];
      if (from && to && CHECKED.test(from))
        steps.set(from, (steps.get(from) ?? new Map()).set(to, `${path} imports ${used}`));
    }
  const reported = new Set<string>();
  return [...steps.keys()].flatMap((folder) => {
    const circle = reported.has(folder) ? undefined : shortestCircle(folder, steps);
    if (circle === undefined) return [];
    for (const each of circle) reported.add(each);
    const imports = circle.slice(1).map((to, at) => steps.get(circle[at] ?? "")?.get(to));
    return [circle.join(" → "), ...imports].join("\n  ");
  });
}

/** The two neighbouring folders that hold the two files. Empty if one file lies in a folder above the other. */
function partingFolders(...paths: readonly [string, string]): readonly string[] {
  const [from = [], to = []] = paths.map((path) => Array.from(path.match(LEVELS) ?? []));
  const depth = from.findIndex((folder, at) => folder !== to[at]);
  return depth === -1 || depth >= to.length ? [] : [from, to].map((folders) => folders.slice(0, depth + 1).join(""));
}

function shortestCircle(start: string, steps: ReadonlyMap<string, ReadonlyMap<string, string>>) {
  const paths = new Map([[start, [start]]]);
  for (const [last, path] of paths)
    for (const next of steps.get(last)?.keys() ?? []) {
      if (next === start) return [...path, next];
      if (!paths.has(next)) paths.set(next, [...path, next]);
    }
  return undefined;
}
