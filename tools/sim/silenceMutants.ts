/** Bugs in the skipping of silent leaders (P44), for mutantList.ts. */
import { edit, type Mutant } from "./mutant";

const SILENT = "protocol/consensus/silent";

export const SILENCE_MUTANTS: readonly Mutant[] = [
  {
    name: "silent mark never cleared",
    edits: [edit(SILENT, "  draftState(context).silent = silent.filter((each) => each !== mark);\n", "")],
  },
  {
    name: "young silent mark cleared by a Status",
    edits: [edit(SILENT, " && mark.atMs <= sinceMs)", ")")],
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
