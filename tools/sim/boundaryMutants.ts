/** Bugs that only a message with a boundary value exposes, for mutantList.ts. */
import { edit, type Mutant } from "./mutant";

const CHECKS = "lib/protocol/chain/checks";

export const BOUNDARY_MUTANTS: readonly Mutant[] = [
  {
    name: "boundary: validator set of height 0 looked up",
    edits: [
      edit("lib/validator/machine/state/sets", '  if (height < 1) return "unknown";\n', ""),
      edit(CHECKS, "    if (certificate.height < 1) return err(HEIGHT_ZERO);\n", ""),
      edit(CHECKS, "    if (message.height < 1) return err(HEIGHT_ZERO);\n", ""),
    ],
    hunt: "changes",
  },
  {
    name: "boundary: request for a seat that cannot exist admitted",
    edits: [edit("lib/validator/machine/admit", "  if (!namesSeat(table, change)) return NO_SUCH_SEAT;\n", "")],
    hunt: "changes",
  },
];
