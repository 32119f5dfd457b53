/** Planted bugs in signed states and snapshots (E16 to E20), for mutantList.ts. */
import { edit, type Mutant } from "./mutant";

const bug = (name: string, file: string, find: string, replace = ""): Mutant => ({
  name: `state: ${name}`,
  edits: [edit(file, find, replace)],
  hunt: "state",
});

const alsoEdit = (mutant: Mutant, ...more: Mutant["edits"]): Mutant => ({
  ...mutant,
  edits: [...mutant.edits, ...more],
});

const CERTIFIER = "extras/ethereum/executor/certifier";
const DOWNLOAD = "extras/ethereum/executor/download";
const JOINING = "extras/ethereum/executor/joining";

export const STATE_MUTANTS: readonly Mutant[] = [
  bug("a certificate needs a vote less", CERTIFIER, "votes.length < quorum(", "votes.length + 1 < quorum("),
  bug("a wrong node names the other seats", CERTIFIER, " || votes.length <= faultyMax(seats.length)"),
  bug("a node never notices that it has diverged", CERTIFIER, "divergedAt ??= tableHeight", "divergedAt ??= null"),
  bug("a joiner believes f seats", JOINING, "votes.length <= faultyMax(", "votes.length < faultyMax("),
  bug(
    "a joiner counts the votes of any keys",
    JOINING,
    "votesOfSeats(offer, seats)",
    "votesOfSeats(offer, [...new Set(offer.votes.map((it) => it.signingKey))])",
  ),
  bug(
    "a known binding holds for any key",
    "extras/ethereum/certificates/signatures",
    "address + toHex(binding)",
    "toHex(binding)",
  ),
  bug("a binding holds on any network", "lib/protocol/chain/stateBinding", "fromHex(networkId), "),
  // Hedging alone would get past a silent peer, so the bug removes it too.
  alsoEdit(
    bug("a request for pieces never times out", DOWNLOAD, " || context.nowMs - atMs >= delayOf(TIMEOUT_MS, source)"),
    edit(DOWNLOAD, "request.isHedged || nowMs - request.atMs < lateMs", "nowMs >= 0"),
  ),
  bug("a piece is not checked", "extras/ethereum/snapshot/traversal", "!isPieceOf(wanted.key, value)", "false"),
  bug("a snapshot has no code", "extras/ethereum/snapshot/pieces", "equalBytes(codeHash, NO_CODE)", "true"),
  bug(
    "a snapshot forgets the opened transactions",
    "extras/ethereum/snapshot/store",
    "markOpened(rest.opened.recent);",
  ),
  bug(
    "a resumed snapshot loses its earlier pieces",
    DOWNLOAD,
    "accept(wanted, value)) keep(context, download, wanted, value);",
    "accept(wanted, value)) continue;",
  ),
  bug("a certificate is not stored durably", "extras/ethereum/chain/chain", "...changes], true)", "...changes])"),
  bug(
    "a restart forgets an amendment",
    "extras/ethereum/chain/storedTip",
    "after.amended !== before.amended",
    "before.amended === null",
  ),
  bug("a snapshot lacks the amendments", "extras/ethereum/snapshot/remainder", "    ...tip,", "...tip, amended: null,"),
  bug(
    "an amendment applies one table block early",
    "extras/ethereum/chain/rules",
    "const { rules } = draft.params;",
    "const { rules } = draft.params; draft.params = source.amended ?? draft.params;",
  ),
  bug("a newcomer never becomes ready", "extras/ethereum/executor/executor", "node.hasCaughtUp || "),
  bug("the certified state is pruned", "extras/ethereum/chain/pruning", ", retention.pinnedFrom"),
  bug(
    "the validator prunes regardless of its executor",
    "lib/validator/machine/execution/feature",
    "from: execution.keepFrom",
    "from: Number.POSITIVE_INFINITY",
  ),
  bug(
    "a newcomer does not wait for its executor",
    "lib/validator/machine/requests/standIn",
    "!isReadyForSeat(node.execution, now.monotonicMs)",
    "false",
  ),
  bug(
    "a joiner trusts the seats of the genesis",
    JOINING,
    "[joining, facts];",
    "[joining, { seats: facts.seats && context.deps.genesis.signingKeys }];",
  ),
];
