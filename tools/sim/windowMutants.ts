/** Planted bugs in the deduplication window, anchors, pruning and `submitters` (P19, P20, P22), for mutantList.ts. */
import { edit, type Mutant } from "./mutant";

const inMachine = (name: string, file: string, find: string, replace: string): Mutant => ({
  name,
  edits: [edit(`lib/validator/machine/${file}`, find, replace)],
  hunt: "window",
});

export const WINDOW_MUTANTS: readonly Mutant[] = [
  inMachine(
    "window: a block may repeat the oldest entry",
    "blocks/blocks",
    "place.index >= start",
    "place.index > start",
  ),
  inMachine(
    "window: a block must not repeat the entry before it",
    "blocks/blocks",
    "place.index >= start",
    "place.index >= start - 1",
  ),
  inMachine(
    "window: the mempool takes the oldest entry again",
    "mempool/window",
    "place.index >= start",
    "place.index > start",
  ),
  inMachine(
    "window: the entry before it counts as a duplicate submission",
    "mempool/window",
    "place.index >= start",
    "place.index >= start - 1",
  ),
  inMachine(
    "window: stale gossip enters the mempool",
    "mempool/window",
    "return pendingAt < ",
    "return pendingAt < 0 * ",
  ),
  inMachine("anchor: pending transactions are proposed again", "sync/finalize", "    expirePending(context);\n", ""),
  inMachine(
    "anchor: expired transactions are not reported",
    "mempool/window",
    '"nothing" } });\n  if (ids.length > 0) trace(',
    '"nothing" } });\n  if (ids.length < 0) trace(',
  ),
  inMachine(
    "anchor: tiles not checked against the log root",
    "sync/anchorCheck",
    "grown?.root !== header.logRoot",
    "grown === undefined",
  ),
  inMachine("anchor: a liar's too recent one is adopted", "sync/anchorCheck", "age < window", "age < 0"),
  {
    name: "anchor: the node votes before its window is complete",
    edits: [
      edit("lib/validator/runtime/anchor", "windowStart(sets.table.params, ", "windowStart({ dedupWindow: 1 }, "),
      edit("lib/validator/machine/sync/anchorCheck", "age < window", "age < 0"),
      edit("lib/validator/machine/state/joinState", "kept.logIndex <= ", "0 * kept.logIndex <= "),
    ],
    hunt: "window",
  },
  inMachine(
    "pruning: reaches into the window",
    "sync/prune",
    "Math.max(entries, window + Math.ceil(SLACK * window))",
    "entries",
  ),
  inMachine("pruning: ignores the minimum age", "sync/prune", "timestampMs - retention.ageMs", "timestampMs"),
  inMachine("anchor: adopted by a node that keeps everything", "sync/join", "!retention.maySkip || ", ""),
  inMachine("pruning: only once", "sync/prune", "Math.ceil(STEP * window)", "1_000_000 * window"),
  {
    name: "pruning: drops the blocks that change the set",
    edits: [edit("lib/validator/storage/tables", "if (!changesSet(tables, height)) delete", "delete")],
    hunt: "window",
  },
  inMachine(
    "submitters: not enforced",
    "state/submitters",
    "peer.seat !== null || isListed",
    "peer.seat !== -1 || isListed",
  ),
  inMachine(
    "submitters: a copied proof is accepted",
    "admit",
    "message.session === peer.session ?",
    "peer.session !== null ?",
  ),
];
