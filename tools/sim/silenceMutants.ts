/** Bugs in the skipping of silent leaders (P44), for mutantList.ts. */
import { edit, type Mutant } from "./mutant";

const SILENT = "lib/protocol/consensus/speed/silent";
const ORACLE = "extras/simulator/oracle/silence";

export const SILENCE_MUTANTS: readonly Mutant[] = [
  {
    name: "silent mark never cleared",
    edits: [edit(SILENT, "  changeBySeat(context, { silent: silent.filter((each) => each !== mark) });\n", "")],
  },
  {
    name: "silent mark cleared by a validator that may not vote",
    edits: [edit("lib/protocol/consensus/recovery/respondToStatus", " && !isRecovering(status)) noteLag", ") noteLag")],
  },
  {
    name: "returning validator's grace never ends",
    edits: [edit(SILENT, "?? -Infinity) <= LAG_TICKS_MAX", "?? -Infinity) < Infinity")],
  },
  // Only L20 can find the next three. A flaw in the rule that clears a mark is also planted in the oracle's marks.
  {
    name: "silent validator's lag measured only in heights",
    edits: [edit(SILENT, "if (isRecent || ", "if ("), edit(ORACLE, "if (isRecent || ", "if (")],
  },
  {
    name: "distant validator stays silent",
    edits: [
      edit(SILENT, "isRecent || isNear", "false"),
      edit(ORACLE, "if (seat === null || voteFloor > height) return;", "return;"),
    ],
  },
  {
    name: "silent validator gets no Status",
    edits: [
      edit(
        "lib/protocol/consensus/recovery/status",
        "if (seat === mark.seat) sendStatus",
        "if (seat === -1) sendStatus",
      ),
    ],
  },
  {
    name: "leader skipped without a silent mark",
    edits: [edit(SILENT, "silent.find(({ seat }) => seat === leader)", "leader === null ? undefined : silent[0]")],
  },
  {
    name: "silent leader skipped in round 0 of a table for teaching",
    edits: [edit(SILENT, "(round) > 0 || ", "(round) >= 0 || ")],
  },
  {
    name: "silent leader awaited in round 1 of a table for teaching",
    edits: [edit(SILENT, "(round) > 0 || ", "(round) > 1 || ")],
  },
  {
    name: "newly marked leader skipped in the clearing phase",
    edits: [edit(SILENT, "mark.markedMs >= enteredAtMs", "mark.markedMs > enteredAtMs")],
  },
  {
    name: "validator marked as absent beside an old mark",
    edits: [edit(SILENT, "height === current.height);", "height <= current.height);")],
  },
  {
    name: "validator marked as absent although it has voted",
    edits: [edit(SILENT, " || at.nullifications[seat] !== null,", ",")],
  },
  {
    name: "absent validator marked only at its turn",
    edits: [edit("lib/protocol/consensus/timers", "return markAbsent(context);", "return;")],
  },
  {
    name: "silent leader skipped in round 16",
    edits: [edit(SILENT, ">= SKIPPED_ROUNDS_MAX", "> SKIPPED_ROUNDS_MAX")],
  },
  {
    name: "round that makes a silent mark excused",
    edits: [
      edit(
        "lib/protocol/consensus/rounds",
        "    if (isLeaderless(context.table,",
        "    markSilent(context);\n    if (isLeaderless(context.table,",
      ),
    ],
  },
];
