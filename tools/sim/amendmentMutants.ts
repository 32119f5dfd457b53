/** Planted bugs in amendments, requests, readers and the revival (P40 to P43), for mutantList.ts. */
import { edit, type Mutant } from "./mutant";

const inMachine = (file: string, find: string, replace = "") => edit(`lib/validator/machine/${file}`, find, replace);
const inProtocol = (file: string, find: string, replace = "") => edit(`lib/protocol/${file}`, find, replace);
const inReviving = (find: string, replace = "") => inMachine("requests/reviving", find, replace);

const bug = (name: string, ...edits: Mutant["edits"]): Mutant => ({ name, edits, hunt: "amendment" });

export const AMENDMENT_MUTANTS: readonly Mutant[] = [
  bug(
    "amendment: applied one height early",
    inProtocol("chain/seatChange", "return { from, seats: validators,", "return { from: height, seats: validators,"),
  ),
  bug(
    "amendment: an approval is replayed under a later set",
    inProtocol(
      "chain/seatChange",
      "if (change.before !== setHash)",
      'if (change.type !== "amend" && change.before !== setHash)',
    ),
  ),
  bug("amendment: hidden in an anchor", inProtocol("chain/seatStep", " && provesParams(header.seedAfter, set.params)")),
  bug(
    "amendment: omitted before an anchor that changes the set",
    inMachine("sync/anchorCheck", "changeIn(body[0])?.change.before !== table.setHash", "header.height < 0"),
  ),
  bug(
    "amendment: a false stamp is attested",
    inMachine("blocks/blocks", "provesParams(seedAfter, judged.change.set.params)", 'seedAfter !== ""'),
  ),
  bug(
    "amendment: a later change forgets the parameters",
    inProtocol(
      "chain/seatChange",
      "...(isAmended && { params })",
      "...(isAmended && { params: table.genesis.params })",
    ),
  ),
  bug(
    "old request: outlasts a later one of its operator",
    inMachine("requests/requests", "  endReplaced(node, request);"),
  ),
  bug(
    "old request: outlasts a final amendment",
    inMachine("requests/ending", "sharesSubject(seen.amendment, motion.amendment)", "false"),
  ),
  bug(
    "old request: outlasts an amendment that its validator has skipped",
    inMachine("requests/ending", "newer.length > 0 && table.isAmended === true", "false"),
  ),
  bug(
    "request: ended by an amendment on another subject",
    inMachine("requests/ending", "sharesSubject(seen.amendment, motion.amendment)", "true"),
  ),
  bug(
    "request: ended by the amendment that it corrects",
    inMachine("requests/requests", "corrects, open: motions", "corrects: [], open: motions"),
  ),
  bug(
    "request: signed before a quorum has asked",
    inMachine("requests/motions", ".length >= node.table.q;", ".length >= node.table.q - 1;"),
  ),
  bug(
    "request: lost in a restart",
    inMachine("boot", "restoreRequests(node, image.requests)", "restoreRequests(node, { setFrom: 1, items: [] })"),
  ),
  bug(
    "readers: ranges are not checked",
    inMachine(
      "state/readers",
      "if (isReader(effect.to)) return [effect];",
      'if (effect.type === "serveRange" || isReader(effect.to)) return [effect];',
    ),
  ),
  bug(
    "readers: an observer that is turned away still serves its peers",
    inMachine("state/readers", "isTurnedAway(node) ? [] : undefined", "undefined"),
  ),
  bug("readers: any proven key may read", inMachine("state/readers", "listed === provenKey", "provenKey !== null")),
  bug(
    "revival: forgets a block that one survivor voted to finalize",
    inReviving(
      "vote: votes.sort((a, b) => b.round - a.round)[0] ?? null",
      "vote: votes.sort((a, b) => b.round - a.round)[1] ?? null",
    ),
  ),
  bug(
    "revival: ignores height h + 1",
    inProtocol("consensus/recovery/revival", " || (height === revival.height + 1 && revival.finalRound !== null)"),
  ),
  bug(
    "revival: continues in a round with forgotten votes",
    inReviving("roundInEra(round))) + 2", "roundInEra(round))) + 0"),
  ),
  bug(
    "revival: needs no request of a silent validator",
    inReviving(
      "[...participantsOf(node, own).values()];",
      "[...participantsOf(node, own).values()].filter((each) => each !== null);",
    ),
  ),
  bug(
    "revival: no second recovery after a change of the set",
    inProtocol("consensus/recovery/memory", "(isRevived || (voteFloor", "((isRevived && false) || (voteFloor"),
  ),
  bug(
    "revival: a liar that claims to vote prevents the revival without it",
    inReviving(" && !without.some((named) => named === key)"),
  ),
  bug(
    "revival: repeated requests let a liar use up the rounds",
    inReviving(" - ROUNDS_PER_REQUEST * (seats - table.q)"),
  ),
  bug("revival: an unfinished one is not reported as stuck", inReviving("lost.length + apart.length", "lost.length")),
  bug(
    "revival: lost validators count each other's heights",
    inProtocol("consensus/recovery/memory", "=> voteFloor > height;", "=> voteFloor < 0 && height > 0;"),
  ),
  bug(
    "sealing: the wait for blocks below an anchor never ends",
    inMachine("sealing/answering", "(node.answering.lostHeight ?? from) < from", "from < 0"),
  ),
];
