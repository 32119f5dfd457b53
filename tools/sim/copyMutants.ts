/** Planted bugs in the rules against copies on a link (P19, S38), for mutantList.ts. */
import { edit, type Mutant } from "./mutant";

export const COPY_MUTANTS: readonly Mutant[] = [
  {
    name: "copies: every repeated request is answered",
    edits: [edit("lib/protocol/gossip/sentLog", "copy === undefined || nowMs >= copy.untilMs", "true")],
  },
];
