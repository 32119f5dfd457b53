/** Where a result comes from: the machine, the commit and the release with which it was measured. */
import { availableParallelism, cpus, totalmem } from "node:os";
import { VERSION } from "@/lib/base/version";
import { RULES_VERSION } from "@/lib/trace/rules";
import { commitNow } from "@/tools/build/commit";
import { typedCommand } from "./suite";

/** The code that was measured. */
export interface Source {
  readonly commit: string;
  /** The package's version at that commit, which may precede the release itself. */
  readonly release: string;
  readonly rulesVersion: number;
}

export interface Machine {
  readonly machine: string;
  readonly node: string;
}

export interface Origin extends Machine, Source {}

export const sourceNow = (): Source => ({ commit: commitNow(), release: VERSION, rulesVersion: RULES_VERSION });

export const machineNow = (): Machine => ({
  machine: `${cpus()[0]?.model.trim() ?? "unknown model"}, ${availableParallelism()} CPUs, ${Math.round(totalmem() / 2 ** 30)} GiB`,
  node: process.versions.node,
});

export const originNow = (): Origin => ({ ...machineNow(), ...sourceNow() });

/** The stored runs that may share a table with a new run: those of this release, on this kind of machine. */
export function comparableRuns<R extends Source>(stored: Machine & { readonly runs: readonly R[] }): readonly R[] {
  const { machine, node } = machineNow();
  return stored.machine === machine && stored.node === node
    ? stored.runs.filter(({ release }) => release === VERSION)
    : [];
}

/** The current command line, without the options that do not affect the result. `--keep` takes a value. */
export function commandNow(name: string): string {
  const typed = process.argv.slice(2);
  const args = typed.filter((arg, i) => !["--json", "--save", "--keep"].includes(arg) && typed[i - 1] !== "--keep");
  return typedCommand([name, ...args].join(" "));
}
