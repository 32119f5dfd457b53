/** Bugs in the skipping of silent leaders (P44), for mutantList.ts. */
import { edit, type Mutant } from "./mutant";

const SILENT = "protocol/consensus/silent";

export const SILENCE_MUTANTS: readonly Mutant[] = [
  {
    name: "silent mark never cleared",
    edits: [edit(SILENT, "if (!silent.includes(seat)) return;", "if (seat >= 0) return;")],
  },
  {
    name: "silent mark cleared by a Status",
    edits: [
      edit(
        "protocol/consensus/answerStatus",
        "  learnIdleFrom(context, status);\n",
        `  learnIdleFrom(context, status);
  const heard = context.state.peers.get(from)?.seat;
  draftState(context).silent = context.state.silent.filter((seat) => seat !== heard);\n`,
      ),
    ],
  },
  {
    name: "leader skipped without a silent mark",
    edits: [edit(SILENT, "leader !== null && silent.includes(leader) ? leader : null", "leader")],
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
