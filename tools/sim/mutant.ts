/** A bug that is planted in a copy of the sources (overlay.ts). */
import type { Part } from "@/extras/simulator/campaigns/campaign";

export interface Mutant {
  readonly name: string;
  readonly edits: readonly Edit[];
  /** The kind of run that finds the bug. Default: swarm seeds. */
  readonly hunt?: Part["kind"];
}

interface Edit {
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

export const edit = (file: string, find: string, replace: string): Edit => ({ file: `${file}.ts`, find, replace });
