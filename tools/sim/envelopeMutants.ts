/** Planted bugs in sealed transactions (P37 to P39), for mutantList.ts. */
import { edit, type Mutant } from "./mutant";

const ANSWERING = "lib/validator/machine/sealing/answering";
const LANES = "lib/validator/machine/sealing/rules/answerLanes";
const SEALED = "lib/validator/machine/sealing/rules/proposing";

const BUGS: readonly Mutant[] = [
  {
    name: "envelope: a reader does not seal again",
    edits: [
      edit(
        "lib/protocol/envelope/envelope",
        "return equalBytes(envelopePayload(again), envelopePayload(envelope)) ? payload : null;",
        "return payload;",
      ),
    ],
  },
  {
    name: "envelope: the signature is not checked",
    edits: [
      edit(
        "lib/protocol/envelope/envelope",
        'unverified.ifValid : "bad-signature";',
        "unverified.ifValid : unverified.ifValid;",
      ),
    ],
  },
  {
    name: "envelope: shares are released with the finality vote",
    edits: [
      edit(
        ANSWERING,
        "  if (hasAdvanced) age(context);\n",
        `  if (hasAdvanced) age(context);
  for (const own of node.core.current.own) {
    const block = own.type === "finality" ? node.blocks.assembly.blocks.get(own.blockId) : undefined;
    if (block?.header && block.lacking === 0 && !block.isReleased) owe(node, Object.assign(block, { isReleased: true }));
  }
`,
      ),
    ],
  },
  {
    name: "envelope: no answer after a restart",
    edits: [edit("lib/validator/machine/boot", "  restoreAnswering(context);\n", "")],
  },
  {
    name: "envelope: a change is attested without answering",
    edits: [edit(SEALED, "return hasAnswered(answering, txIds);", "return true;")],
  },
  {
    name: "envelope: a change is not attested directly after the last answers",
    edits: [
      edit(
        SEALED,
        "return hasAnswered(answering, txIds);",
        "return hasAnswered(answering, txIds) && !node.finalized.last?.body.some((tx) => isAnswer(table.params, tx));",
      ),
    ],
  },
  {
    name: "envelope: the table does not wait for overdue answers",
    edits: [edit(SEALED, "> OVERDUE_HEIGHTS) return false;", "> OVERDUE_HEIGHTS) return true;")],
  },
  {
    name: "envelope: a reader waits only 128 heights",
    edits: [edit("lib/protocol/envelope/opener", "at + ANSWER_HEIGHTS_MAX;", "at + ANSWER_HEIGHTS_MAX / 2;")],
  },
  {
    name: "envelope: a backfilled block is not answered",
    edits: [
      edit(
        ANSWERING,
        "unseen.delete(block.header.height)) owe(node, block);",
        "unseen.delete(block.header.height)) continue;",
      ),
    ],
  },
  {
    name: "envelope: a block is pruned while its signed answer is not final",
    edits: [
      edit(
        "lib/validator/machine/state/answeringState",
        ", ...[...signed.values()].map(({ height }) => height));",
        ");",
      ),
    ],
  },
  {
    name: "envelope: a block is pruned before a quorum has answered",
    edits: [
      edit("lib/validator/machine/sealing/feature", "isShort ? own : Math.min(own, firstUnresolved(node))", "own"),
    ],
  },
  {
    name: "envelope: a skipped block holds back pruning although it has been backfilled",
    edits: [
      edit(
        "lib/validator/machine/sealing/answering",
        "unseen.delete(block.header.height)) owe(node, block);",
        "unseen.delete(block.header.height)) { owe(node, block); recentBlock(node, block.header.height).envelopes ||= 1; }",
      ),
    ],
  },
  {
    name: "envelope: a block is kept although a quorum has answered",
    edits: [
      edit("lib/validator/machine/sealing/rules/answerLanes", "whole.length < finalTableAt(node, height).q", "whole"),
    ],
  },
  {
    name: "envelope: an anchor discards a block that needs an answer",
    edits: [edit("lib/validator/machine/sync/join", " || mayOweAnswers(node, head.height)", "")],
  },
  {
    name: "envelope: an answer below the window is sent again after a restart",
    edits: [
      edit(
        "lib/validator/machine/dispatch",
        "onAnswersLookedUp(context, ids, places)",
        "onAnswersLookedUp(context, ids, withinWindow(context.node, places))",
      ),
    ],
  },
  {
    name: "envelope: a former validator's answers need no signature",
    edits: [
      edit(
        "lib/validator/machine/mempool/arrivals",
        "  if (valid) return void",
        "  if (valid || node.peers.get(purpose.from)?.seat === null) return void",
      ),
    ],
  },
  {
    name: "envelope: a former validator's answers have no limit",
    edits: [
      edit(
        LANES,
        "  if (entries.length > envelopes) return false;\n",
        "  if (seatAt(node, signer, node.table.from) === null) return true;\n  if (entries.length > envelopes) return false;\n",
      ),
    ],
  },
  {
    name: "envelope: answers to future blocks are taken",
    edits: [edit("lib/validator/machine/sealing/rules/peerAnswers", "= tableAt(node, answer.height)", "= node.table")],
  },
  {
    name: "envelope: other transactions wait behind a flood of envelopes",
    edits: [
      edit(
        "lib/validator/machine/blocks/blocks",
        "capped }, height);",
        `capped }, height).filter(({ tx }) => tx.namespace !== 3 || !isFlooded());
  function isFlooded() {
    return [...node.pool.lanes.values()].some(({ queue }) => [...queue.values()].some(({ tx }) => capped?.has(tx)));
  }`,
      ),
    ],
  },
  {
    name: "envelope: a client writes into the answers' namespace",
    edits: [
      edit("lib/protocol/chain/reserved", "(isReserved(params, tx) ? RESERVED", "(isAnswer(params, tx) ? RESERVED"),
    ],
  },
  {
    name: "envelope: an observer gossips into the answers' namespace",
    edits: [
      edit(
        "lib/validator/machine/mempool/arrivals",
        "if (isReserved(node.table.params, tx)) {",
        "if (isReserved(node.table.params, tx) && tx.payload[0] === 0xff) {",
      ),
      // The check after the lookup, which would stop the transaction too.
      edit("lib/validator/machine/mempool/arrivals", "    if (isReserved(node.table.params, tx)) continue;\n", ""),
    ],
  },
];

export const ENVELOPE_MUTANTS: readonly Mutant[] = BUGS.map((bug) => ({ ...bug, hunt: "envelope" }));
