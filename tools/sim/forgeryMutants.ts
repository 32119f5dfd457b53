/** Planted bugs in joining from a checkpoint (P34), for mutantList.ts. */
import { edit, type Mutant } from "./mutant";

const inSync = (file: string, find: string, replace = "") => edit(`lib/validator/machine/sync/${file}`, find, replace);

/** Without the assertion, the oracle itself must notice the forged block. */
const UNASSERTED = inSync("finalize", "isAboveCheckpoint || ancestorAt(", "true || ancestorAt(");

const bug = (name: string, ...edits: Mutant["edits"]): Mutant => ({
  name: `checkpoint: ${name}`,
  edits: [...edits, UNASSERTED],
  hunt: "forgery",
});

export const FORGERY_MUTANTS: readonly Mutant[] = [
  bug(
    "a late anchor replaces final blocks",
    inSync("join", "attempt.setFrom !== node.table.from", "false"),
    inSync("anchorCheck", "first <= core.tip.height", "first < 0"),
  ),
  bug("blocks are requested before the headers are known", inSync("catchUp", "openAncestry(node) !== null", "false")),
  bug("a range is not compared with the headers", inSync("catchUp", "foreign !== undefined", "false")),
  bug("an outline skips it", inSync("catchUp", "from <= landmark && ", "false && ")),
  bug(
    "a header need not lead to it",
    edit("lib/protocol/sync/ancestry", "blockIdOf(header) !== lowest.blockId || ", ""),
  ),
  bug(
    "a certificate decides a height below it",
    edit("lib/validator/machine/dispatch", "if (!isBelowCheckpoint(node)) feed", "if (node) feed"),
    inSync("finalize", "if (isBelowCheckpoint(node)) return;"),
  ),
  bug(
    "an anchor below it is adopted on its certificate",
    inSync("anchorCheck", "ancestorAt(ancestry, certificate.height) === null", "false"),
    inSync("anchorCheck", "step.certificate), certificate, head]", "step.certificate), head]"),
  ),
  bug(
    "an anchor above it is adopted under any validator set",
    inSync("anchorCheck", "steps.some(({ header }) => header.height === height)", "head.height > height"),
  ),
  bug("the set change before it is not compared with the headers", inSync("join", " || needsHeaders")),
  bug(
    "a skipped block is fetched on the certificate of former validators",
    inSync("historyCheck", "!isAuthentic(node, lastOf(blocks))", "false"),
  ),
];
