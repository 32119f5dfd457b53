/** Planted bugs in outlines, backfill, missing certificates and repair (P22), for mutantList.ts. */
import { edit, type Mutant } from "./mutant";

const inSync = (name: string, file: string, find: string, replace: string): Mutant => ({
  name,
  edits: [edit(`lib/validator/machine/sync/${file}`, find, replace)],
  hunt: "history",
});

export const HISTORY_MUTANTS: readonly Mutant[] = [
  inSync(
    "outline: IDs not checked against the log root",
    "catchUp",
    "if (grown.root !== tip.logRoot)",
    "if (skipped === null && grown.root !== tip.logRoot)",
  ),
  inSync(
    "outline: skipped transactions stay in the mempool",
    "finalize",
    "    settleAll(node, skipped?.ids ?? []);\n",
    "",
  ),
  {
    name: "outline: served with the last block's IDs twice",
    edits: [edit("lib/validator/runtime/respond", "header.logSize - header.txCount", "header.logSize")],
    hunt: "history",
  },
  inSync("backfill: not started after an outline", "finalize", "    readMissing(context);\n", ""),
  inSync("backfill: not resumed after a restart", "history", "return readMissing(context);", "return;"),
  inSync(
    "backfill: bodies not checked against headers",
    "historyCheck",
    "    if (validateIds(header, txIds) !== undefined) return [];\n",
    "",
  ),
  inSync(
    "backfill: response not compared with the next stored block",
    "historyCheck",
    '  if (nextParentId !== null && nextParentId !== blockId) return "reject";\n',
    "",
  ),
  inSync(
    "backfill: truncated response closes the missing span",
    "historyJob",
    "whole !== null && blocks.length < whole.until - whole.from",
    "whole !== null && blocks.length < 1",
  ),
  inSync(
    "backfill: silent peer never times out",
    "historyJob",
    "RESPONSE_TIMEOUT_MS = 10_000",
    "RESPONSE_TIMEOUT_MS = 10_000_000",
  ),
  inSync(
    "certificates: long ranges never reviewed",
    "review",
    "  merge(review.waiting, { ...span, from });\n",
    "  if (span.from > 0) return;\n",
  ),
  inSync(
    "repair: certificate not verified",
    "historyJob",
    "if (!result.valid) return",
    'if (!result.valid && job.task.type !== "repair") return',
  ),
  inSync(
    "repair: only one attempt for each block",
    "historyJob",
    "now.monotonicMs - atMs < QUIET_MS",
    '(type === "repair" || now.monotonicMs - atMs < QUIET_MS)',
  ),
];
