/** Planted bugs in the rules for which transactions a link carries (P19, S38, S40), for mutantList.ts. */
import { edit, type Mutant } from "./mutant";

export const COPY_MUTANTS: readonly Mutant[] = [
  {
    name: "copies: every repeated request is answered",
    edits: [edit("lib/protocol/gossip/sentLog", "copy === undefined || nowMs >= copy.untilMs", "true")],
  },
  {
    name: "leak: a new observer is offered the pending transactions",
    edits: [edit("lib/validator/machine/peers", "if (peer.seat !== null) announceOwn(", "announceOwn(")],
  },
  {
    name: "leak: a validator without a link to another sends its transactions to observers",
    edits: [edit("lib/validator/machine/state/context", "seats.length > 0 || core.seat !== null", "seats.length > 0")],
  },
  {
    name: "leak: an observer gets the pending transactions that it requests",
    edits: [
      edit("lib/validator/machine/mempool/transactions", "getsPending = seat !== null ||", "getsPending = true ||"),
    ],
  },
];
