/** Bugs in the skipping of silent leaders (P44), for mutantList.ts. */
import { edit, type Mutant } from "./mutant";

const SILENT = "protocol/consensus/silent";
const ORACLE = "lab/simulator/oracle/silence";

export const SILENCE_MUTANTS: readonly Mutant[] = [
  {
    name: "silent mark never cleared",
    edits: [edit(SILENT, "  changeBySeat(context, { silent: silent.filter((each) => each !== mark) });\n", "")],
  },
  {
    name: "silent mark cleared by a validator that may not vote",
    edits: [edit("protocol/consensus/answerStatus", "if (!isRecovering(status)) noteLag", "noteLag")],
  },
  // The next two are flaws in the rule, so they are also planted in the oracle's marks. Only L20 can find them.
  {
    name: "distant validator stays silent",
    edits: [
      edit(SILENT, "if (peer.seat === null) return;", "return;"),
      edit(ORACLE, "if (seat === null || voteFloor > height) return;", "return;"),
    ],
  },
  {
    name: "slow validator is marked as silent again",
    edits: [edit(SILENT, "max: 120", "max: 0"), edit(ORACLE, "WAITED_ROUNDS_MAX = 120", "WAITED_ROUNDS_MAX = 0")],
  },
  {
    name: "leader skipped without a silent mark",
    edits: [edit(SILENT, "silent.find(({ seat }) => seat === leader)", "leader === null ? undefined : silent[0]")],
  },
  {
    name: "silent leader skipped in round 16",
    edits: [edit(SILENT, "current.round >= SKIPPED_ROUNDS_MAX", "current.round > SKIPPED_ROUNDS_MAX")],
  },
  {
    name: "round that makes a silent mark excused",
    edits: [
      edit("protocol/consensus/rounds", "    // In this order:", "    markSilent(context);\n    // In this order:"),
    ],
  },
];
