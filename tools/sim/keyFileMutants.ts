/** Planted bugs in the recovery of a key file with an empty store (P36), for mutantList.ts. */
import { edit, type Mutant } from "./mutant";

export const KEY_FILE_MUTANTS: readonly Mutant[] = [
  {
    name: "key file: a restored newcomer votes at once",
    edits: [
      edit("lib/validator/machine/boot", "node.seating.mayHaveVoted = true", "node.seating.mayHaveVoted = false"),
    ],
    hunt: "changes",
  },
  {
    name: "key file: a newcomer clears its mark without proof",
    edits: [
      edit(
        "lib/validator/machine/requests/standIn",
        ".length < table.q) return false;",
        ".length < 0 * table.q) return false;",
      ),
    ],
    hunt: "amendment",
  },
  {
    name: "key file: a newcomer skips heights although it has proof",
    edits: [edit("lib/validator/machine/requests/standIn", "  seating.mayHaveVoted = false;\n", "")],
    hunt: "amendment",
  },
];
