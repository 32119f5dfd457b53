/**
 * The promises of README.md and SECURITY.md. Each has a file of `npm test` that guards it, and a bug that must make that file
 * fail. The promises that need the build have the stories in e2e instead: four tabs finalize, and the Playwright fixture works.
 */
import { present } from "@/lib/base/assert";
import { edit, type Mutant } from "@/tools/sim/mutant";
import { MUTANTS } from "@/tools/sim/mutantList";

interface Guarded extends Mutant {
  readonly test: string;
}

/** @param bug an edit, or the name of one of the simulator's planted bugs */
function promise(name: string, test: string, bug: string | ReturnType<typeof edit>): Guarded {
  const known = MUTANTS.find((mutant) => mutant.name === bug);
  return { name, test: `${test}.test.ts`, edits: typeof bug === "string" ? present(known, bug).edits : [bug] };
}

const README: readonly Guarded[] = [
  promise(
    "a paused validator resumes",
    "lib/validator/runtime/pause",
    edit("lib/validator/runtime/runner", "for (const input of paused.waiting) dispatch(runtime, input);", ""),
  ),
  promise(
    "the edge cases make a round fail",
    "extras/sandbox/edgeCases",
    edit("lib/validator/faults/tamper", "if (isWithheld(tampering, effect))", "if (false)"),
  ),
  promise(
    "validators without a direct path link through the server",
    "lib/network/links/relayClient",
    edit("lib/network/links/transports", "...wired, SERVER,", "...wired,"),
  ),
  promise(
    "the lab makes validators fail",
    "lib/validator/faults/faultInjector",
    edit("lib/validator/faults/faultInjector", "pause(true);", ";"),
  ),
  promise(
    "friends join through a tunnel",
    "lib/server/front/tunnels.story",
    edit("lib/server/front/front", ' || name === "x-forwarded-host"', ""),
  ),
  promise(
    "the SDK verifies every block",
    "extras/sdk/client",
    edit("extras/sdk/prover", "await checkSignatures(certificate, set, verifier)", "form"),
  ),
  promise(
    "a devnet's keys are funded, for viem and ethers",
    "extras/devnet/cli/evm.story",
    edit("extras/devnet/ethereum/ethereum", "String(BALANCE_ETHER * 10n ** 18n)", '"1"'),
  ),
  promise(
    "an app can be tested against a sequencer that fails",
    "extras/devnet/cli/faults.story",
    edit("extras/gateway/devnet/failing", "outages.set(outage);", ""),
  ),
  promise(
    "a quorum signs the Ethereum state",
    "extras/ethereum/executor/executor",
    "state: a certificate needs a vote less",
  ),
  promise("a quorum certifies an output", "extras/bridge/chain/committee", "bridge: an output needs a vote less"),
  promise(
    "a quorum reports a forced transaction",
    "extras/bridge/chain/deposits",
    "bridge: a deposit needs a report less",
  ),
  promise(
    "users escape from a stalled bridge",
    "tools/checks/escape.story",
    edit("extras/bridge/user/actions", "[roots, accountProof]", "[roots, []]"),
  ),
  promise(
    "an envelope stays sealed until it is final",
    "lib/validator/machine/sealing/answering",
    "envelope: shares are released with the finality vote",
  ),
  promise(
    "the SDK opens a final envelope",
    "extras/sdk/sealed/waitForOpening",
    edit("extras/sdk/sealed/waitForOpening", "if (!opening) throw", "throw"),
  ),
  promise(
    "an amendment changes the parameters",
    "lib/protocol/chain/amendment",
    edit("lib/protocol/chain/seatChange", "params: amended.value", "params"),
  ),
  promise(
    "a revival keeps final blocks",
    "lib/validator/machine/requests/reviving",
    "revival: forgets a block that one survivor voted to finalize",
  ),
  promise(
    "slides can embed the sandbox",
    "lib/server/http/policy",
    edit("lib/server/http/policy", "path === FRAMED_PATH ? []", "false ? []"),
  ),
  promise(
    "duplicates are recognized",
    "lib/validator/machine/mempool/window",
    "window: a block may repeat the oldest entry",
  ),
  promise(
    "a gateway recognizes a duplicate in its archive",
    "extras/gateway/unbounded.story",
    edit("extras/gateway/tableSubmit", "known.has(id)", "false"),
  ),
];

const SECURITY: readonly Guarded[] = [
  promise("no final block is reverted", "lib/protocol/consensus/resolve", "nullify after finality vote"),
  promise("no invalid block is final", "lib/protocol/chain/validity", "parent unchecked"),
  promise(
    "no vote can be forged",
    "lib/validator/runtime/messageVerifier",
    edit("lib/validator/runtime/messageVerifier", "if (!(await verifyAll(signatures))) return null;", ""),
  ),
  promise("no snapshot can be forged", "extras/ethereum/executor/executor", "state: a piece is not checked"),
  promise(
    "only a quorum changes seats or parameters",
    "lib/protocol/chain/seatChange",
    edit("lib/protocol/chain/seatChange", "if (approvals.length !== q) return false;", ""),
  ),
  promise(
    "f validators cannot open an envelope",
    "lib/protocol/envelope/envelope",
    edit("lib/protocol/envelope/envelope", "{ length: f }", "{ length: f - 1 }"),
  ),
  promise(
    "maxDriftMs bounds a timestamp",
    "lib/protocol/consensus/timestamps",
    edit("lib/protocol/consensus/objections", "now.wallMs + table.params.maxDriftMs", "Infinity"),
  ),
  promise(
    "peers store evidence",
    "lib/protocol/consensus/evidence",
    edit("lib/protocol/consensus/tally", 'emit(context, { type: "evidence", evidence });', ""),
  ),
  promise(
    "a validator halts at a fork",
    "lib/protocol/consensus/evidence",
    edit("lib/protocol/consensus/recovery/fork", "held.blockId === certificate.blockId", "true"),
  ),
  promise(
    "a checkpoint defeats former validators",
    "lib/validator/machine/state/checkpoint",
    "checkpoint: a header need not lead to it",
  ),
  promise(
    "an observer's CPU time is limited",
    "lib/validator/runtime/allowance",
    edit("lib/validator/runtime/allowance", "allowance.owedMs <= 0", "true"),
  ),
  promise("a peer's use of memory is limited", "lib/protocol/consensus/bounds", "unbounded future map"),
  promise(
    "only listed readers join",
    "lib/network/links/readers",
    edit("lib/network/links/peerSet", "set.readers === null ||", "true ||"),
  ),
  promise(
    "a relay cannot modify traffic",
    "lib/network/links/encryptedLink",
    edit("lib/protocol/crypto/encryptedChannel", "decipher.final();", ""),
  ),
  promise(
    "the SDK refuses a forged receipt",
    "extras/sdk/client",
    edit("extras/sdk/receipt", "known))) throw notProven(found);", "known)));"),
  ),
  promise(
    "the SDK refuses an incomplete namespace",
    "extras/sdk/client",
    edit("extras/sdk/blocks", "validateNamespaceProof(header, namespace, txIds, proof)", "undefined"),
  ),
  promise(
    "the verifying transport checks reads",
    "extras/sdk/ethereum/verifying/verifying",
    edit("extras/sdk/ethereum/verifying/proofs", "keccak256(header) !== hash", "false"),
  ),
  promise(
    "the server cannot intercept a connection",
    "lib/network/signaling/dialMessage",
    edit("lib/network/signaling/dialMessage", "if (await verifier", "if (true || await verifier"),
  ),
  promise(
    "founders sign only their file's genesis",
    "lib/validator/worker/founding",
    edit("lib/validator/worker/founding", "networkId !== wanted", "false"),
  ),
  promise(
    "the server cannot read a shared replay",
    "lib/page/state/actions/moment",
    edit("lib/page/state/actions/momentLink", "await encryptOnce(platform.subtle, key, packed)", "packed"),
  ),
  promise(
    "API_WRITE=keys guards a gateway",
    "extras/gateway/server/requests.story",
    edit("extras/gateway/settings", 'writesNeedKey: values.API_WRITE === "keys"', "writesNeedKey: false"),
  ),
  promise(
    "a gateway gives a table with readers only to clients with an API key",
    "extras/gateway/server/access.story",
    edit("extras/gateway/server/access", 'toRead = () => unlessKeyed("readers")', "toRead = () => undefined"),
  ),
  promise("submitters guards the table", "lib/validator/machine/mempool/submitters", "submitters: not enforced"),
  promise(
    "invitations guard the lobby",
    "lib/server/rooms/invitation",
    edit("lib/server/rooms/signal", "timingSafeEqual(Buffer.from(starter), Buffer.from(secret))", "true"),
  ),
  promise(
    "a passphrase encrypts a key file",
    "extras/headless/keys/files",
    edit("extras/headless/keys/keyFile", "if (passphrase === null) return ok({", "return ok({"),
  ),
  promise(
    "a restored key does not vote twice",
    "lib/protocol/consensus/recovery/lostMemory",
    edit("lib/protocol/consensus/recovery/memory", "FORGOTTEN_HEIGHTS = 3", "FORGOTTEN_HEIGHTS = 0"),
  ),
  promise(
    "the web UI contacts no other site",
    "lib/server/http/policy",
    edit("lib/server/http/policy", `"connect-src 'self'"`, '"connect-src *"'),
  ),
  promise(
    "a trace has no private key",
    "lib/validator/worker/recorded",
    edit(
      "lib/validator/worker/responses",
      "lines, until:",
      'lines, key: Buffer.from((await store.boot()).identity.vrfSecret).toString("hex"), until:',
    ),
  ),
];

export const PROMISES = [...README, ...SECURITY];
