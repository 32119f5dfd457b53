/**
 * Faulty observers: peers without a seat that follow the chain and send whatever may delay the others. Unlike the faults of
 * the network, they do not stop when the network heals.
 */

import { dispatch } from "@/extras/simulator/hosts/host";
import { peerOf, send } from "@/extras/simulator/network/network";
import { quorumOf } from "@/extras/simulator/oracle/ownCodec";
import { latestSet, setAt } from "@/extras/simulator/oracle/setBooks";
import { put } from "@/extras/simulator/world/heap";
import { cryptoOf, identityOf, signerOf } from "@/extras/simulator/world/keys";
import { exponential, integer, pick, type Random } from "@/extras/simulator/world/random";
import { streamOf } from "@/extras/simulator/world/streams";
import { type Host, isCorrect, mark, type World } from "@/extras/simulator/world/world";
import type { Bytes } from "@/lib/base/bytes";
import type { FinalityCertificate } from "@/lib/protocol/chain/certificate";
import { idOf, type TxId } from "@/lib/protocol/chain/ids";
import { changeIdOf, changeTransaction, consentBytes, NO_CONSENT } from "@/lib/protocol/chain/seatChange";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { signedBytes } from "@/lib/protocol/chain/votes";
import { poolSize } from "@/lib/protocol/mempool/pool";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { unknownBlock } from "@/lib/validator/faults/behaviour";
import type { NodeState } from "@/lib/validator/machine/state/state";
import { injectFault } from "./draws";
import type { ObserverFault } from "./faultNames";

/** Attacks begin after this share of the time before healing. They are costly, and only a healed network must progress. */
const QUIET_SHARE = 0.75;
const FAR_HEIGHT = 1e9;
/** Keys from this index on belong to no host. */
const UNUSED_KEYS = { from: 32, count: 24 };
/** More requests for a seat than a validator keeps. */
const REQUESTS = 10;
/** More forged changes than a validator caches verdicts for. */
const FLOOD = 300;
/** No junk is sent to a mempool of this size. Without the limit, a table with tiny blocks would need very long runs. */
const BACKLOG_MAX = 32;

/** One attack of a faulty observer on one correct host. */
interface Attack {
  readonly world: World;
  readonly random: Random;
  /** The state of the observer and of its target. */
  readonly own: NodeState;
  readonly target: NodeState;
  /** Counts the attacks of a run, so that each one has other bytes. */
  readonly number: number;
}

const ATTACKS: Readonly<Partial<Record<ObserverFault, (attack: Attack) => readonly WireMessage[]>>> = {
  "forged seat changes": (attack) => junk(attack, () => forgedChange(attack.target, attack.random)),
  "junk transactions": (attack) => [
    ...junk(attack, () => ({ version: 1, namespace: 2, salt: noise(attack.random, 8), payload: new Uint8Array(4) })),
    { type: "announce", ids: [unknownTx(attack.number)] },
  ],
  "false predecessors": (attack) => [...falsePredecessors(attack), ...wantPending(attack)],
  "made-up seat requests": madeUpRequests,
  "false height claims": ({ target }) => [farClaim(target)],
  "false invitations": falseInvitation,
  "certificates of former validators": formerCertificate,
};

export function scheduleAttack(world: World, number: number): void {
  const { probe } = world.config;
  if (probe === undefined || probe.faultyObservers.length === 0) return;
  const afterMs = 1 + Math.floor(exponential(streamOf(world, "every attack"), probe.attackEveryMs));
  put(world.heap, Math.max(world.nowMs, Math.floor(QUIET_SHARE * world.config.chaosMs)) + afterMs, {
    type: "attack",
    number,
  });
}

/** A random faulty observer uses one of its faults against every correct host that it is linked to. */
export function attack(world: World, number: number): void {
  scheduleAttack(world, number + 1);
  const random = streamOf(world, "attack");
  const observers = world.hosts.filter(({ role }) => role === "faultyObserver");
  const observer = pick(random, observers);
  const fault = pick(random, observer.observerFaults);
  const [messagesOf, own] = [ATTACKS[fault], observer.node];
  if (messagesOf === undefined || own === null || !injectFault(world, fault, `${number}`)) return;
  for (const [index, { epoch }] of observer.links) {
    const host = world.hosts[index];
    if (!host?.node || !isCorrect(host)) continue;
    for (const message of messagesOf({ world, random, own, target: host.node, number }))
      send(world, observer, peerOf(index, epoch), message);
  }
}

/** A client submits many forged changes to a correct host, which accepts them like any other transaction (P29). */
export function floodWithChanges(world: World, host: Host): void {
  const isWanted = world.hosts.some(({ observerFaults }) => observerFaults.includes("flood of forged seat changes"));
  if (!isWanted || !host.node?.table.setHash || !injectFault(world, "flood of forged seat changes", "")) return;
  const random = streamOf(world, "flood");
  const count = Math.min(FLOOD, 4 * world.table.params.maxBlockTxs);
  for (let i = 0; i < count; i++) {
    const tx = forgedChange(host.node, random);
    if (tx !== null) dispatch(world, host, { type: "submit", request: host.nextRequest++, txs: [tx] });
  }
}

function junk({ target }: Attack, create: () => Transaction | null): readonly WireMessage[] {
  const tx = poolSize(target.pool) < BACKLOG_MAX ? create() : null;
  return tx === null ? [] : [{ type: "transactions", txs: [tx], after: ["none"] }];
}

/** A change that is valid except for its signatures. Null if the validator set is fixed. */
function forgedChange({ table }: NodeState, random: Random): Transaction | null {
  if (table.setHash === null) return null;
  const newcomer = identityOf(UNUSED_KEYS.from, "forged");
  return changeTransaction({
    change: { type: "replace", before: table.setHash, until: FAR_HEIGHT, seat: 0, newcomer },
    consent: noise(random, 64),
    approvals: Array.from({ length: table.q }, (_, seat) => ({ seat, vouched: true, signature: noise(random, 64) })),
  });
}

/** Forwards pending transactions with a predecessor that does not exist (P19). */
function falsePredecessors({ own, number }: Attack): readonly WireMessage[] {
  const txs = [...own.pool.lanes.values()].flatMap(({ queue }) => [...queue.values()].slice(-2)).map(({ tx }) => tx);
  return txs.length === 0 ? [] : [{ type: "transactions", txs, after: txs.map(() => unknownTx(number)) }];
}

/** S40: requests the target's newest pending transactions, as if the observer had learned their IDs. */
function wantPending({ target }: Attack): readonly WireMessage[] {
  const ids = [...target.pool.laneOf.keys()].slice(-2);
  return ids.length === 0 ? [] : [{ type: "want", ids }];
}

/** Correctly signed requests of keys that no host has, and an unsigned request to remove a seat (P31). */
function madeUpRequests({ world, target: { table, core }, number }: Attack): readonly WireMessage[] {
  if (table.setHash === null) return [];
  const about = { before: table.setHash, until: core.tip.height + 200, seat: number % table.n };
  const requests = Array.from({ length: REQUESTS }, (_, i): WireMessage => {
    const key = UNUSED_KEYS.from + ((number * REQUESTS + i) % UNUSED_KEYS.count);
    const change = { type: "replace", ...about, newcomer: identityOf(key, "made up") } as const;
    const consent = cryptoOf(world.config.tier).sign(signerOf(key), consentBytes(changeIdOf(table.networkId, change)));
    return { type: "ask", change, consent };
  });
  return [{ type: "ask", change: { type: "remove", ...about }, consent: NO_CONSENT }, ...requests];
}

/** The receiver cannot refute this certificate, because a later validator set may have signed it (P33). */
function farClaim({ table }: NodeState): WireMessage {
  const signers = Array.from({ length: table.q }, (_, seat) => seat);
  const signatures = signers.map(() => new Uint8Array(64));
  const block = { height: FAR_HEIGHT, round: 0, blockId: unknownBlock(0) };
  return { type: "certificate", certificate: { type: "finality", ...block, signers, signatures } };
}

/** Invites a newcomer to a seat whose validator is running. */
function falseInvitation({ world, target }: Attack): readonly WireMessage[] {
  const seat = latestSet(world.oracle).keys.findIndex((key) => world.hosts[key]?.gone === false);
  return seat < 0 || target.newcomer === null || target.core.seat !== null ? [] : [{ type: "invite", seat }];
}

/**
 * P34: a false height claim, and then a valid certificate for a second block 1, signed with the keys of validators that
 * have left. A host that is still catching up cannot tell which block came first, so only settled hosts get it.
 */
function formerCertificate({ world, target }: Attack): readonly WireMessage[] {
  const { oracle, table, config } = world;
  const [first, latest] = [setAt(oracle, 1), latestSet(oracle)];
  const quorum = quorumOf(first.keys.length);
  const former = [...first.keys.entries()].filter(([, key]) => !latest.keys.includes(key)).slice(0, quorum);
  if (former.length < quorum || target.table.from !== latest.from || target.finalized.settledHeight < 2) return [];
  const vote = { type: "finality", height: 1, round: 0, blockId: unknownBlock(1) } as const;
  const { sign } = cryptoOf(config.tier);
  const certificate: FinalityCertificate = {
    ...vote,
    signers: former.map(([seat]) => seat),
    signatures: former.map(([seat, key]) => sign(signerOf(key), signedBytes(table.networkId, { ...vote, seat }))),
  };
  mark(world, "former validators signed a second block");
  return [farClaim(target), { type: "certificate", certificate }];
}

const unknownTx = (number: number): TxId => idOf<TxId>("rt/fault/v1", Uint8Array.of(number >>> 8, number));

const noise = (random: Random, length: number): Bytes => Uint8Array.from({ length }, () => integer(random, 0, 255));
