/**
 * The oracle of a run about signed states: S26 to S29, L13 and L14. Its reference uses the derivation, but no executor,
 * snapshot or opener. It has its own quorums and validator sets, and knows every key.
 */

import { type Certificate, type SignedState, stateDigest } from "@/extras/ethereum/certificates/format";
import type { Derived, EvmChain } from "@/extras/ethereum/chain/types";
import { type PeerMessage, peerMessageCodec } from "@/extras/ethereum/executor/messages";
import type { ExecutorStatus } from "@/extras/ethereum/executor/types";
import { readCertified } from "@/extras/ethereum/snapshot/store";
import { follows } from "@/extras/simulator/oracle/access";
import { hasEnvelopeTag } from "@/extras/simulator/oracle/envelopes";
import { faultyMax, quorumOf } from "@/extras/simulator/oracle/ownCodec";
import type { Demand } from "@/extras/simulator/oracle/progress";
import { payloadOf } from "@/extras/simulator/oracle/readers";
import { latestSet, paramsAt, setAt } from "@/extras/simulator/oracle/setBooks";
import { fail, type SetBook } from "@/extras/simulator/oracle/state";
import { signerOf } from "@/extras/simulator/world/keys";
import { count, mark } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import type { Bytes } from "@/lib/base/bytes";
import { FORGED_NUMBER } from "./lies";
import type { EvmNode, StateRun, Worker } from "./types";

/** Brings the reference up to date. It takes the payload of an envelope from the envelope's sender. */
export function replay({ world, reference, heads, exposed, genesis, bridge }: StateRun): void {
  for (const { header, blockId, txIds, body } of world.oracle.archive.slice(reference.tableHeight())) {
    const { height, timestampMs, seedAfter: seed } = header;
    const transactions = txIds.flatMap((id, at) => {
      const tx = present(body?.[at], "a final transaction");
      if (tx.namespace !== genesis.params.namespace) return [];
      if (!hasEnvelopeTag(tx) || !paramsAt(world, height).sealedMax) return [{ id, payload: tx.payload }];
      const payload = payloadOf(world, height, id);
      if (payload !== null) exposed.push(payload);
      return payload === null ? [] : [{ id, payload, isOpened: true as const }];
    });
    const next = setAt(world.oracle, height + 1);
    const amended = next.from > height && next.isAmended ? next.params.evm : undefined;
    const signingKeys = next.keys.map((key) => signerOf(key).publicKey);
    const seats = bridge && next.from > height ? { seats: { from: next.from, signingKeys } } : {};
    const source = { height, blockId, timestampMs, seed, isEmpty: txIds.length === 0, transactions, amended, ...seats };
    const { blocks } = reference.append([source]);
    // The reference shares the derivation with the nodes, so the oracle checks by itself when an amendment applies.
    for (const { gasUsed, gasLimit } of blocks)
      if (gasUsed > 0 && gasLimit !== paramsAt(world, height).evm?.gasLimit)
        fail("S27", `table block ${height} makes a block with the gas limit ${gasLimit} of another height`);
    heads.push(reference.head());
    bridge?.judgeReplayed(blocks);
  }
}

const isRight = ({ heads }: StateRun, chain: EvmChain): boolean =>
  chain.head().hash === heads[chain.tableHeight()]?.hash;

/** Unlike the certificate that the executor reports, this one may have fewer votes than a quorum (E18). */
const storedCertificate = ({ storage }: EvmNode): Certificate | undefined => readCertified(storage)?.certificate;

/** A chain has opened, from the disk or from a snapshot. */
export function judgeOpened(run: StateRun, node: EvmNode, chain: EvmChain): void {
  const { world } = run;
  const worker = present(node.worker, "a running executor");
  if (node.health === "wrong" && isRight(run, chain)) {
    node.health = "recovered";
    if (worker.isLoading) mark(world, "a diverged node recovered from a snapshot");
  }
  judgeChain(run, node, chain);
  worker.judged = worker.executor.certificate();
  const certificate = storedCertificate(node);
  if (certificate === undefined) return;
  judgeState(run, node, certificate.state);
  if (!world.oracle.sets.some((set) => votesOf(run, certificate, set) > faultyMax(set.keys.length)))
    fail("S26", `host ${node.host.index} starts from a state that at most f seats have signed`);
  if (!worker.isLoading) return;
  mark(world, "a node loaded a snapshot");
  if (run.genesis.params.rules === undefined) mark(world, "a node loaded a snapshot after the change of the rules");
  if (chain.settledHeight() < chain.tableHeight()) mark(world, "a snapshot had queued transactions");
  if (certificate.votes.length < quorumOf(setAt(world.oracle, worker.height).keys.length))
    mark(world, "a node loaded a state with fewer votes than a quorum");
}

export function judgeDerived(run: StateRun, node: EvmNode, { skipped }: Derived): void {
  judgeChain(run, node, present(node.worker?.chain, "an open chain"));
  if (node.hasLoaded && skipped.some(({ reason }) => reason === "opened-before"))
    mark(run.world, "a node with a snapshot skipped a transaction that was opened before");
}

function judgeChain(run: StateRun, node: EvmNode, chain: EvmChain): void {
  const { host, health } = node;
  if (health !== "wrong" && !isRight(run, chain))
    fail("S27", `host ${host.index} has another block than the reference at table height ${chain.tableHeight()}`);
  if (health !== "wrong") run.bridge?.judgeNode(node, chain);
  const certified = storedCertificate(node)?.state;
  if (certified !== undefined && chain.stateAt(certified.blockNumber) === null)
    fail("S28", `host ${host.index} lacks its certified state of table height ${certified.tableHeight}`);
}

/** Checks a message before lies.ts changes it. */
export function judgeSent(run: StateRun, node: EvmNode, bytes: Bytes): PeerMessage {
  const decoded = peerMessageCodec.decode(bytes);
  if (!decoded.ok) return fail("S26", `host ${node.host.index} sends an unreadable message: ${decoded.error.detail}`);
  if (decoded.value.type === "votes" && node.health !== "wrong") judgeState(run, node, decoded.value.certificate.state);
  return decoded.value;
}

/** The reference does not encode the remainder, so its hash must only be the same at all nodes. */
function judgeState({ world, heads, signed }: StateRun, { host }: EvmNode, state: SignedState): void {
  const { tableHeight } = state;
  const [block, head] = [world.oracle.chain.get(tableHeight), heads[tableHeight]];
  const wanted = {
    tableBlockId: `0x${block?.blockId}`,
    timestampMs: block?.timestampMs,
    blockNumber: head?.number,
    blockHash: head?.hash,
    stateRoot: head?.stateRoot,
    remainderHash: (signed.get(tableHeight) ?? state).remainderHash,
  };
  for (const [field, value] of Object.entries(wanted))
    if (state[field as keyof SignedState] !== value)
      fail("S26", `host ${host.index} signs or accepts a state of table height ${tableHeight} with another ${field}`);
  signed.set(tableHeight, state);
}

function votesOf({ keys, genesis }: StateRun, { state, votes }: Certificate, set: SetBook): number {
  const digest = stateDigest(genesis.networkId, state);
  const signers = votes.filter((vote) => keys.isGenuine(digest, vote)).map(({ signingKey }) => signingKey);
  return set.keys.filter((key) => signers.includes(signerOf(key).publicKey)).length;
}

export function judgeStatus(run: StateRun, node: EvmNode, worker: Worker, status: ExecutorStatus): void {
  const { index, role, node: validator } = node.host;
  worker.isLoading = status.snapshot !== null;
  node.hasLoaded ||= worker.isLoading;
  node.loadedBlock = Math.max(node.loadedBlock, status.snapshot?.blockNumber ?? 0);
  if (status.snapshot?.blockNumber === FORGED_NUMBER) fail("S26", `host ${index} downloads a forged state`);
  if (status.divergedAt !== null && node.health === "sound")
    fail("S29", `host ${index} has the right chain, but reports that it diverged at ${status.divergedAt}`);
  for (const { signingKey, tableHeight } of status.differing) {
    const named = run.nodes.find(({ host }) => signerOf(host.index).publicKey === signingKey);
    if (named === undefined || (named.lies.length === 0 && named.health === "sound"))
      fail("S29", `host ${index} names the honest host ${named?.host.index} as differing at ${tableHeight}`);
    mark(run.world, "a seat that signed another state was named");
  }
  const askedUnder = run.world.oracle.sets.find(({ hash }) => hash === validator?.seating.own?.before);
  // A member of that set asks to leave it.
  if (role === "newcomer" && askedUnder?.params.evm?.rules && !askedUnder.keys.includes(index) && !node.wasReady)
    fail("S28", `host ${index} asks for a seat before its executor is ready`);
  node.wasReady ||= status.isReady;
  const certificate = worker.executor.certificate();
  if (certificate !== null && certificate !== worker.judged) judgeCertificate(run, node, worker, certificate);
  worker.judged = certificate;
}

function judgeCertificate(run: StateRun, node: EvmNode, worker: Worker, certificate: Certificate): void {
  const { world, nodes } = run;
  const set = setAt(world.oracle, worker.height);
  judgeState(run, node, certificate.state);
  const votes = votesOf(run, certificate, set);
  if (votes < quorumOf(set.keys.length) || votes < certificate.votes.length)
    fail("S26", `host ${node.host.index} has a certificate with ${votes} valid votes of ${set.keys.length} seats`);
  if (set.from === 1) return;
  mark(world, "a new validator set certified a state");
  const hasDeadLeaver = setAt(world.oracle, set.from - 1).keys.some(
    (key) => !set.keys.includes(key) && world.hosts[key]?.gone,
  );
  if (hasDeadLeaver && set.keys.some((key) => nodes[key]?.lies.includes("withheld vote")))
    mark(world, "a handover was certified without the leaver, beside a withholding seat");
}

/** Called when all writes to the node's storage are durable. */
export function noteDurable(node: EvmNode): void {
  node.durableHeight = Math.max(node.durableHeight, storedCertificate(node)?.state.tableHeight ?? 0);
}

export function judgePruning({ world }: StateRun, { host, durableHeight }: EvmNode, before: number): void {
  if (before - 1 > durableHeight)
    fail(
      "S28",
      `host ${host.index} prunes block ${before - 1}, but its durable certified state is at ${durableHeight}`,
    );
  mark(world, "a host pruned up to a certified state");
}

/** Time for a node to give up on a skipped block (30 s), and for several timeouts of faulty peers. */
const BOUND = { ms: 120_000, blocks: 16 };

/** A node that has executed wrongly learns of it only from a quorum. A joiner needs more than f votes. */
export function* progressDemands(run: StateRun): Generator<Demand> {
  const { world, nodes } = run;
  const goal = world.oracle.chain.size;
  // P42: a host that the list of readers leaves out gets no blocks.
  const honest = () => nodes.filter(({ host, lies }) => host.present && lies.length === 0 && follows(world, host));
  const seats = () => latestSet(world.oracle).keys;
  const signers = () =>
    honest().filter(({ host, health }) => health !== "wrong" && seats().includes(host.index)).length;
  const demand = (invariant: "L13" | "L14", what: string, isLate: (node: EvmNode) => boolean): Demand => ({
    invariant,
    ...BOUND,
    isMet: () => !honest().some(isLate),
    describe: () =>
      `host ${honest().find(isLate)?.host.index} has ${what} past height ${goal}; seats ${seats()}; ${nodes.map(lineOf).join("; ")}`,
  });
  const hasCertificates = () => latestSet(world.oracle).params.evm?.rules !== undefined;
  // Under the first rules every node keeps and executes all blocks, so it needs no vote.
  const canJoin = () => !hasCertificates() || signers() > faultyMax(seats().length);
  const canCertify = () => hasCertificates() && signers() >= quorumOf(seats().length);
  // A headless validator executes nothing under the first rules.
  const executes = ({ policy }: EvmNode) => hasCertificates() || policy.history !== "none";
  yield demand("L14", "no right chain", (node) =>
    node.health === "wrong"
      ? canCertify()
      : executes(node) && canJoin() && (node.worker?.chain?.tableHeight() ?? 0) <= goal,
  );
  yield demand("L13", "no certificate", ({ durableHeight }) => canCertify() && durableHeight <= goal);
  if (!canCertify()) count(world, "probes without a quorum of honest executors");
}

function lineOf({ host, worker, lies, health, durableHeight }: EvmNode): string {
  if (worker === null) return `${host.index} is down`;
  const chain = worker.executor.status().waiting ?? `at ${worker.chain?.tableHeight()}`;
  return `${host.index} (${lies.join(", ") || health}) has blocks from ${host.disk.kept.height}, certified ${durableHeight}, ${chain}`;
}
