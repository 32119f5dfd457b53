/** Planted bugs in the recovery of a key file with an empty store (P36), for mutantList.ts. */
import { edit, type Mutant } from "./mutant";

export const KEY_FILE_MUTANTS: readonly Mutant[] = [
  {
    name: "key file: a restored newcomer votes at once",
    edits: [edit("validator/machine/boot", "node.seating.mayHaveVoted = true", "node.seating.mayHaveVoted = false")],
    hunt: "changes",
  },
];
