/** The oracle of a run about the bridge: S35, S36 and L18. It compares the reference with the modelled Layer 1, and each node with the reference. */
import { keccak256 } from "ox/Hash";
import { concat } from "ox/Hex";
import { encodeDeposit } from "@/extras/bridge/format/deposit";
import { decodeMessage } from "@/extras/bridge/format/messages";
import type { BridgeView } from "@/extras/bridge/format/view";
import { PASSER } from "@/extras/bridge/portal/passer";
import type { EvmBlock, EvmChain } from "@/extras/ethereum/chain/types";
import { isDeposit } from "@/extras/ethereum/engine/deposit";
import type { EvmNode } from "@/extras/simulator/ethereum/types";
import type { Demand } from "@/extras/simulator/oracle/progress";
import { latestSet, setAt } from "@/extras/simulator/oracle/setBooks";
import { fail } from "@/extras/simulator/oracle/state";
import { signerOf } from "@/extras/simulator/world/keys";
import { mark } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import { equalBytes } from "@/lib/base/bytes";
import { refusalOf, word } from "./l1";
import { keyOf } from "./seats";
import type { BridgeRun } from "./types";

export const viewOf = ({ reference }: BridgeRun): BridgeView => present(reference.bridge(), "the reference's bridge");

/** The reference has derived these blocks from one table block. */
export function judgeReplayed(run: BridgeRun, blocks: readonly EvmBlock[]): void {
  const { world, books, l1 } = run;
  const view = viewOf(run);
  const before: BridgeView = JSON.parse(present(books.views.at(-1), "the previous view"));
  books.views.push(JSON.stringify(view));
  judgeDeposits(run, view, blocks);
  judgeReports(run, before, view);
  if (view.l1OutputNumber > (l1.portal.newest?.number ?? 0) || (view.isFrozen && !l1.portal.isFrozen))
    fail("S35", `at table height ${view.tableHeight}, the chain believes in an output or a freeze that the L1 lacks`);
  if (before.isFrozen && blocks.length > 0)
    fail("S35", `table block ${view.tableHeight} makes a block after the freeze`);
  if (view.isFrozen && !before.isFrozen) mark(world, "a chain ended after a freeze");
  if (view.open?.output.number !== before.open?.output.number) judgeOpenOutput(run, view);
  judgeCertified(run, view);
}

function judgeDeposits({ world, books, l1 }: BridgeRun, view: BridgeView, blocks: readonly EvmBlock[]): void {
  for (const { raw, success } of blocks.flatMap(({ transactions }) => transactions)) {
    if (!isDeposit(raw)) continue;
    const due = l1.inbox[books.executed++];
    if (due === undefined || !equalBytes(raw, encodeDeposit(due.deposit)))
      fail(
        "S35",
        `table block ${view.tableHeight} executes another deposit than the L1's number ${books.executed - 1}`,
      );
    if (!success) mark(world, "a deposit failed and minted");
  }
  if (view.executed !== books.executed)
    fail("S35", `the chain counts ${view.executed} deposits, but its blocks have ${books.executed}`);
  if (view.accepted > view.executed) mark(world, "an accepted deposit waited for a later table block");
}

/** A seat's record can fall back only through a report with a greater table height, and so never through a replay. */
function judgeReports({ sent, genesis }: BridgeRun, before: BridgeView, view: BridgeView): void {
  for (const { signingKey, outputNumber } of view.seats) {
    const earlier = before.seats.find((seat) => seat.signingKey === signingKey)?.outputNumber ?? 0;
    if (outputNumber >= earlier) continue;
    const heightsOf = (number: number) =>
      sent.flatMap(({ host, payload }) => {
        const body = signerOf(host.index).publicKey === signingKey && decodeMessage(genesis.networkId, payload)?.body;
        return body && body.type === "report" && body.outputNumber === number ? [body.tableHeight] : [];
      });
    if (Math.max(...heightsOf(outputNumber)) <= Math.min(...heightsOf(earlier)))
      fail("S35", `table block ${view.tableHeight} counts an old report of the seat ${signingKey}`);
  }
}

function judgeOpenOutput({ reference, engine, books }: BridgeRun, { open }: BridgeView): void {
  if (open === null) return;
  const { number, stateRoot, hash } = reference.head();
  const { storageRoot } = engine.account(present(reference.stateAt(number), "the newest state"), PASSER.address);
  const { l2BlockNumber, outputRoot, deposits } = open.output;
  const root = keccak256(concat(word(0), stateRoot, storageRoot, hash));
  if (l2BlockNumber !== number || outputRoot !== root || deposits !== books.executed)
    fail("S36", `output ${open.output.number} does not describe block ${number}`);
}

function judgeCertified(run: BridgeRun, view: BridgeView): void {
  const { world, books } = run;
  const certified = view.certified.at(-1);
  if (certified !== undefined && certified.output.number !== books.portal.newest?.number) {
    const { output, signers } = certified;
    const refusal = refusalOf(run, books.portal, view, certified);
    if (refusal !== null) fail("S36", `the portal refuses the certified output ${output.number}, for ${refusal}`);
    books.portal = { newest: output, isFrozen: false };
    const seats = setAt(world.oracle, view.tableHeight).keys.map((key) => keyOf(key).address);
    if (signers.some((signer) => !seats.includes(signer))) mark(world, "a former validator signed a handover");
  }
  const { from, keys } = setAt(world.oracle, view.tableHeight + 1);
  const isOfSeats = view.committee.every(
    (member, at) => BigInt(member) === 0n || member === keyOf(keys[at] ?? 0).address,
  );
  if (view.settledFrom === from && view.portal !== null && !(isOfSeats && view.committee.length === keys.length))
    fail("S36", `the set from height ${from} counts as settled, but has another committee`);
}

export function judgeNode({ books, l1, world }: BridgeRun, node: EvmNode, chain: EvmChain): void {
  const { host, hasLoaded, loadedBlock } = node;
  const view = chain.bridge();
  if (JSON.stringify(view) !== books.views[chain.tableHeight()])
    fail("S36", `host ${host.index} has another bridge than the reference at table height ${chain.tableHeight()}`);
  if (hasLoaded && view?.executed) mark(world, "a node with a snapshot followed the bridge");
  const proved = l1.portal.newest?.l2BlockNumber ?? Number.POSITIVE_INFINITY;
  if (proved >= loadedBlock && proved <= chain.head().number && chain.stateAt(proved) === null)
    fail("S36", `host ${host.index} lacks the state of block ${proved}, which the L1's newest output describes`);
}

/** A seat repeats a message after at most 30 s, and a committee waits as long for a binding. */
export function settlementDemand(run: BridgeRun): Demand {
  const { world, l1 } = run;
  return {
    invariant: "L18",
    ms: 120_000,
    blocks: 16,
    isMet() {
      const { isFrozen, settledFrom, portal } = viewOf(run);
      const isSettled = portal !== null && settledFrom === latestSet(world.oracle).from;
      return l1.portal.isFrozen ? isFrozen : isSettled && (l1.portal.newest?.deposits ?? 0) === l1.inbox.length;
    },
    describe: () =>
      `the L1 has ${l1.inbox.length} deposits and ${JSON.stringify(l1.portal)}, but the chain ${JSON.stringify({ ...viewOf(run), certified: undefined })}`,
  };
}
