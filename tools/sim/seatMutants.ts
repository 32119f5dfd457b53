/** Bugs in validator set changes (P27 – P33), for mutantList.ts. */
import { edit, type Mutant } from "./mutant";

export const SEAT_MUTANTS: readonly Mutant[] = [
  {
    name: "hash of a set without its first height",
    edits: [
      edit(
        "lib/protocol/chain/validatorSet",
        "validatorSetCodec.encode(set)",
        "validatorSetCodec.encode({ ...set, from: 1 })",
      ),
    ],
    hunt: "changes",
  },
  {
    name: "range read past a change of the set",
    edits: [
      edit(
        "lib/validator/machine/sync/proof",
        "next === undefined ? Number.POSITIVE_INFINITY",
        "next === undefined || next.from > 0 ? Number.POSITIVE_INFINITY",
      ),
      edit("lib/validator/machine/sync/catchUp", "    if (set !== null)\n", "    if (set !== null && table.n < 0)\n"),
    ],
    hunt: "changes",
  },
  {
    name: "vote from ahead judged by the old set",
    edits: [
      edit(
        "lib/validator/machine/verdict",
        "return spoken !== null && spoken > height ?",
        "return spoken !== null && spoken < 0 * height ?",
      ),
    ],
    hunt: "changes",
  },
  {
    name: "namespace dropped from the root",
    edits: [
      edit(
        "lib/protocol/chain/namespaces",
        "return [...ids].sort(([a], [b]) => a - b).map(",
        "return [...ids].sort(([a], [b]) => a - b).slice(0, 1).map(",
      ),
    ],
    hunt: "changes",
  },
  {
    name: "seat handed to a newcomer that its owner did not name",
    edits: [
      edit(
        "lib/validator/machine/requests/seating",
        "seating.leaving?.successor === signingKey :",
        "seating.leaving !== null :",
      ),
    ],
    hunt: "changes",
  },
  {
    name: "vouch for a handover counted for an absent seat",
    edits: [
      edit("lib/validator/machine/requests/seating", '(scope === "handover" && isAsked)', 'scope === "handover"'),
    ],
    hunt: "changes",
  },
  {
    name: "vouch for one seat counted for another",
    edits: [
      edit(
        "lib/validator/machine/requests/seating",
        'return scope === "any" ||',
        'return scope === "any" || typeof scope === "number" ||',
      ),
    ],
    hunt: "changes",
  },
  {
    name: "silence counted while asleep",
    edits: [
      edit(
        "lib/validator/machine/requests/absence",
        "if (nowMs - seating.awakeMs > ASLEEP_MS &&",
        "if (nowMs < 0 * ASLEEP_MS &&",
      ),
    ],
    hunt: "changes",
  },
  {
    name: "evidence checked by a guessed set",
    edits: [
      edit("lib/validator/machine/state/sets", "return isKnown ?", "return isKnown || height > 0 ?"),
      // The tolerance for messages that their sender checked by a former set would hide the blame.
      edit("lib/validator/machine/verdict", "node.sets[1]?.from ?? Infinity", "Infinity"),
    ],
    hunt: "changes",
  },
  {
    name: "evidence reported against the next owner of a seat",
    edits: [
      edit(
        "lib/validator/machine/evidence",
        "finalTableAt(node, height).validators[",
        "finalTableAt(node, Infinity).validators[",
      ),
    ],
    hunt: "changes",
  },
  {
    name: "evidence never forwarded",
    edits: [edit("lib/validator/machine/evidence", "sendTo(context, neighbours(context),", "sendTo(context, [],")],
    hunt: "changes",
  },
  {
    name: "newcomer overlooks a silent seat",
    edits: [edit("lib/validator/machine/requests/standIn", "[...invited, ...silentSeats(node, nowMs)]", "invited")],
    hunt: "changes",
  },
];
