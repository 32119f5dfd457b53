/** Planted bugs in the eras that separate a revived table from its lost branch (P43), for mutantList.ts. */
import { edit, type Mutant } from "./mutant";

const inCore = (file: string, find: string, replace: string) => edit(`lib/protocol/consensus/${file}`, find, replace);
const OVERRULED = "eraOf(theirs.round) !== eraOf(held.round) && theirs.round < firstRoundOf(state)";

const bug = (name: string, ...edits: Mutant["edits"]): Mutant => ({
  name: `lost branch: ${name}`,
  edits,
  hunt: "revival",
});

export const REVIVAL_MUTANTS: readonly Mutant[] = [
  bug("a real fork after the revival is dismissed", inCore("recovery/fork", OVERRULED, "firstRoundOf(state) > 0")),
  bug("its certificate halts the table", inCore("recovery/fork", OVERRULED, "false")),
  bug(
    "its messages count at the current height",
    inCore("recovery/revival", "height >= state.current.height &&", "height > state.current.height &&"),
  ),
  bug("the era ends with the revival's height", inCore("rounds", "eraStart(certificate?.round ?? 0)", "0")),
  bug("its nodes are not told", inCore("recovery/respondToStatus", "< eraStart(tipCertificate?.round ?? 0)", "< 0")),
];
