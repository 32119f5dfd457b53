/** Planted bugs in the bridge (B1 to B4), for mutantList.ts. */
import { edit, type Mutant } from "./mutant";

const bug = (name: string, file: string, find: string, replace = ""): Mutant => ({
  name: `bridge: ${name}`,
  edits: [edit(file, find, replace)],
  hunt: "bridge",
});

const REPORTS = "extras/bridge/chain/reports";
const OUTPUTS = "extras/bridge/chain/settlement";

export const BRIDGE_MUTANTS: readonly Mutant[] = [
  bug("a deposit needs a report less", REPORTS, ".length < quorum(seats.length)", ".length + 1 < quorum(seats.length)"),
  bug(
    "a freeze needs a report less",
    REPORTS,
    "values[quorum(values.length) - 1]",
    "values[quorum(values.length) - 2]",
  ),
  bug("a replayed report counts", REPORTS, " || reportedAt <= seat.reportedAt"),
  bug(
    "a deposit that does not fit is skipped",
    "extras/ethereum/chain/secondRules",
    "onIncluded(included)",
    "onIncluded(offered)",
  ),
  bug("the former committee signs after its handover", OUTPUTS, "committee: open.nextMembers, "),
  bug("any key's vote counts", OUTPUTS, "!members.includes(signer) || "),
  bug("an output needs a vote less", OUTPUTS, "votes.length < quorum(", "votes.length + 1 < quorum("),
  bug("a handover is dropped before the L1 has it", OUTPUTS, "[...handovers, ", "["),
  bug(
    "a seat signs beside an output of another chain",
    "extras/bridge/seat/seat",
    "if (!isPortalsChain) return payloads;",
  ),
  bug("a seat never repeats a message", "extras/bridge/seat/seat", " && nowMs < last.atMs + last.pauseMs"),
  // The progress checks exempt a host that the list of readers leaves out, but not the whole table.
  bug(
    "a list of readers keeps state votes from the validators",
    "lib/validator/runtime/tableFacts",
    "mayRead(node, peer)",
    "mayRead(node, { ...peer, seat: null })",
  ),
];
