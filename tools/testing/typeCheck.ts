/** Runs the type checker on the repository's independent TypeScript projects. */
import { readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { ROOT, toolEntry } from "@/lib/cli/tools";
import { reachedBy } from "./affected";
import { readSources } from "./sources";
import type { StepLog } from "./stepLog";

const MAIN = "tsconfig.json";
export const PROJECTS = ["lib/tsconfig.core.json", "lib/tsconfig.worker.json", MAIN];
const SETTINGS = /^(package(-lock)?|(lib\/)?tsconfig.*)\.json$|\.d\.ts$/;
/** The checker is a Go program, which by default spends a third of its time on collecting garbage. */
const COLLECTOR = { GOGC: "400", GOMEMLIMIT: "2GiB" };

/** Generates the route types, and then checks the projects in parallel. Resolves to an exit code. */
export async function checkTypes(log: StepLog, projects: readonly string[]): Promise<number> {
  const generated = await log.node([toolEntry("next"), "typegen"]);
  if (generated !== 0) return generated;
  // Each checker resolves the shared types again, so the default of four wastes time on two CPUs.
  const check = (project: string) => log.node([toolEntry("typescript"), "-p", project, "--checkers", "2"], COLLECTOR);
  return Math.max(...(await Promise.all(projects.map(check))));
}

/** Returns the main project, and each other project in which a file has changed or imports a changed file. */
export function projectsAffectedBy(changed: readonly string[], sources = readSources()): readonly string[] {
  if (changed.some((path) => SETTINGS.test(path))) return PROJECTS;
  const reached = [...reachedBy(changed, sources)];
  const isReached = (folder: string) => reached.some((path) => path.startsWith(folder));
  return PROJECTS.filter((project) => project === MAIN || foldersOf(project).some(isReached));
}

function foldersOf(project: string): readonly string[] {
  const { include }: { include: string[] } = JSON.parse(readFileSync(join(ROOT, project), "utf8"));
  return include.map((pattern) => posix.join(posix.dirname(project), pattern.replace(/\*.*/, "")));
}
