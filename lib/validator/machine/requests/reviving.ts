/** P43: finds that a table is stuck, and agrees with the other participants on the round in which it continues. */

import { type Bytes, fromHex } from "@/lib/base/bytes";
import { u32, u64 } from "@/lib/protocol/chain/codec";
import { ERAS_MAX, eraAt, eraOf, roundInEra } from "@/lib/protocol/chain/era";
import { seatOf } from "@/lib/protocol/chain/genesis";
import { type BlockId, type Height, idOf, type PublicKey, type Round, type Seat } from "@/lib/protocol/chain/ids";
import { pack } from "@/lib/protocol/chain/packing";
import {
  type Revival,
  type RevivalReport,
  type RevivalStanding,
  reportPart,
  type Standing,
  type Stuck,
} from "@/lib/protocol/chain/standing";
import { ROUNDS_MAX } from "@/lib/protocol/chain/status";
import { revivalAt } from "@/lib/protocol/consensus/recovery/revival";
import { highestAttested } from "@/lib/protocol/consensus/state";
import { assembled } from "@/lib/protocol/gossip/assembly";
import { hasSource, noteEra } from "@/lib/protocol/sync/sync";
import { type Context, feed } from "@/lib/validator/machine/state/context";
import { hasWindow, isBelowCheckpoint } from "@/lib/validator/machine/state/joinState";
import { noteRequests } from "@/lib/validator/machine/state/requestState";
import type { NodeState } from "@/lib/validator/machine/state/state";
import type { WriteBatch } from "@/lib/validator/records/writes";

/** This node's seat, also if it has stopped voting at a small table because it has lost memory. */
export const heldSeat = ({ core, table, signingKey }: NodeState): Seat | null =>
  core.seat ?? (core.hasLostSeat && signingKey !== null ? seatOf(table, signingKey) : null);

/** P17: the first height at which this validator may vote after lost memory; 0 if nothing keeps it from voting. */
export function lostUntilOf(node: NodeState): Height {
  if (heldSeat(node) === null) return 0;
  if (node.core.seat === null || node.core.mode.type === "amnesiac") return Number.MAX_SAFE_INTEGER;
  return node.core.voteFloor > node.core.current.height ? node.core.voteFloor : 0;
}

/** A peer that is a height behind still needs to know this validator's revival. */
export const boundOf = ({ core: { revival, tip } }: NodeState): Revival | null =>
  revival !== undefined && tip.height <= revival.height + 1 ? revival : null;

/**
 * Null unless lost memory or an earlier revival keeps the linked validators from being a quorum.
 * @param without count as absent even if they are linked, because a liar can claim that it votes, and so hide that the table is stuck
 */
export const stuckOf = (node: NodeState, without: readonly PublicKey[] = []): Stuck | null =>
  lackOf(node, without, node.table.n - node.table.q);

/** Null unless some validator has lost memory or is apart. Operators may then find the table stuck without another one. */
export const weakenedOf = (node: NodeState): Stuck | null => lackOf(node, [], 0);

/** Null if at most `tolerated` validators cannot vote, or if all of those are only absent. */
function lackOf(node: NodeState, without: readonly PublicKey[], tolerated: number): Stuck | null {
  const { table, core, peers } = node;
  if (expectsBlocks(node) || isBelowCheckpoint(node) || !hasWindow(node)) return null;
  const own = heldSeat(node);
  const linked = new Map<Seat, Partial<Pick<Standing, "lostUntil" | "bound">>>();
  for (const { seat, key, network, standing = {} } of peers.values())
    if (seat !== null && network === "ours" && !without.some((named) => named === key)) linked.set(seat, standing);
  if (own !== null) linked.set(own, { lostUntil: lostUntilOf(node), bound: boundOf(node) });
  const seats = [...table.validators.keys()];
  const lost = seats.filter((seat) => (linked.get(seat)?.lostUntil ?? 0) > core.current.height);
  const absent = seats.filter((seat) => !linked.has(seat));
  const others = seats.filter((seat) => linked.has(seat) && !lost.includes(seat));
  // Validators vote together only if they start this height in the same round.
  const revivalOf = (seat: Seat) => revivalAt({ revival: linked.get(seat)?.bound ?? undefined }, core.current.height);
  const starts = others.map((seat) => {
    const revival = revivalOf(seat);
    return revival === undefined ? 0 : revival.isOpen && !lacksKeptBlock(node) ? revival.round : null;
  });
  const sizeOf = (start: Round): number => starts.filter((each) => each === start).length;
  const [common] = starts.filter((start) => start !== null).sort((a, b) => sizeOf(b) - sizeOf(a) || b - a);
  const apart = others.filter((_, at) => starts[at] !== common);
  const [unable, spare] = [lost.length + apart.length, table.n - table.q];
  if (unable === 0 || unable + absent.length <= tolerated) return null;
  // A revived validator may vote again, but it is no survivor of the next revival at this height.
  const isLost = (seat: Seat): boolean => lost.includes(seat) || revivalOf(seat)?.wasLost === true;
  return {
    lost: seats.filter(isLost),
    apart: apart.filter((seat) => !isLost(seat)),
    absent,
    isCertain: unable > spare,
  };
}

/** A certificate alone does not count. Every old receipt has one, and its blocks may be lost. */
function expectsBlocks({ sync, core, joining, catchUp, finalized }: NodeState): boolean {
  if (sync.goal <= core.tip.height) return false;
  return hasSource(sync) || catchUp.applying !== null || finalized.writing !== null || joining.attempt !== null;
}

/** The plan's finality vote was false, or its voter has gone. Without that vote's certificate and block, no round can succeed. */
function lacksKeptBlock({ core: { revival, current } }: NodeState): boolean {
  if (revival?.height !== current.height || revival.finalRound === null || current.round <= revival.round) return false;
  const attested = current.rounds.get(revival.finalRound)?.attestCertificate;
  return !attested || current.blocks.get(attested.blockId)?.verdict !== "valid";
}

/** Why this validator refuses its operator's request for a revival after this block, or undefined. */
export function validateRevival(node: NodeState, tipId: BlockId, without: readonly PublicKey[]): string | undefined {
  const { table, core, signingKey } = node;
  const stuck = stuckOf(node, without);
  if (stuck === null) return "got a table that is not stuck, want one that lost stores keep from a quorum";
  if (tipId !== core.tip.id) return `got block ${tipId}, want this validator's newest block, ${core.tip.id}`;
  if (without.some((key) => key === signingKey || seatOf(table, key) === null))
    return "got an absent key that is not another validator's, want a current validator";
  const spare = table.n - table.q;
  if (new Set(without).size > spare) return `got ${without.length} absent validators, want at most ${spare}`;
  const survivors = table.validators.filter(
    ({ signingKey: key }, seat) => !without.includes(key) && !stuck.lost.includes(seat),
  );
  return survivors.length > spare ? undefined : validateReleases(node, without);
}

/** Releases before 3.0.0 can vote only in era 0. A revival must not stay there for them, because a liar can claim any release. */
function validateReleases({ table, peers }: NodeState, without: readonly PublicKey[]): string | undefined {
  for (const { seat, standing } of peers.values()) {
    if (seat === null || without.some((key) => seatOf(table, key) === seat)) continue;
    if (standing && /^[012]\./.test(standing.release))
      return `got release ${standing.release} in seat ${seat}, want 3.0.0 or later for a revival that may lose blocks: upgrade that validator, or name it as absent`;
  }
}

export function requestRevival({ node, now }: Context, without: readonly PublicKey[]): void {
  const { requests } = node.seating;
  const sorted = [...new Set(without)].sort();
  const held = requests.revival?.report;
  extendReach(node);
  if (held?.without.join() === sorted.join() && !isOpened(node)) return;
  const nonce = Math.max(Math.floor(now.wallMs), (held?.nonce ?? 0) + 1);
  requests.revival = { report: reportOf(node, { nonce, without: sorted }), promised: null };
  requests.isPromising = false;
  noteRequests(node.seating, { type: "revive", ...requests.revival });
}

/**
 * A promised round is never taken back, and a height has a last round. So each request allows only this many more, and as many
 * stay reserved for each validator that may still be named as absent. Otherwise a liar could rule out a revival without it.
 * A request allows as many eras, counted from the validator's own era or clock.
 */
const ROUNDS_PER_REQUEST = 256;

export function extendReach({ core, seating: { requests } }: NodeState): void {
  requests.reach =
    Math.max(requests.reach, roundInEra(revivalAt(core, core.current.height)?.round ?? 0)) + ROUNDS_PER_REQUEST;
}

function reportOf(node: NodeState, { nonce, without }: Pick<RevivalReport, "nonce" | "without">): RevivalReport {
  const { core } = node;
  const { height, round, rounds, blocks } = core.current;
  const earlier = revivalAt(core, height);
  let vote: RevivalReport["vote"] = null;
  for (const [at, { mine, attestCertificate, finalities }] of rounds) {
    const blockId = attestCertificate?.blockId ?? finalities[core.seat ?? -1]?.blockId;
    if (mine.resolved === "finality" && blockId !== undefined && at >= (vote?.round ?? 0))
      vote = { round: at, blockId, hasBlock: blocks.get(blockId)?.verdict === "valid" };
  }
  const isLost = lostUntilOf(node) > 0 || earlier?.wasLost === true;
  return { nonce, tipId: core.tip.id, without, round: Math.max(round, earlier?.round ?? 0), vote, isLost };
}

const isOpened = ({ core, seating }: NodeState): boolean =>
  (seating.requests.revival?.promised ?? null) !== null && core.revival?.isOpen === true;

/** The standing of each participant in seat order; null for one that has not asked for the same revival. */
export function participantsOf(node: NodeState, own: RevivalStanding): ReadonlyMap<Seat, RevivalStanding | null> {
  const { tipId, without } = own.report;
  const participants = new Map<Seat, RevivalStanding | null>();
  for (const [seat, { signingKey }] of node.table.validators.entries())
    if (!without.includes(signingKey)) participants.set(seat, signingKey === node.signingKey ? own : null);
  for (const { seat, standing, key } of node.peers.values()) {
    const theirs = standing?.revival;
    const isSame = theirs?.report.tipId === tipId && theirs.report.without.join() === without.join();
    if (isSame && seat !== null && participants.has(seat) && key !== node.signingKey) participants.set(seat, theirs);
  }
  return participants;
}

export interface Plan {
  readonly id: string;
  readonly round: Round;
  /** The finality vote whose block the table finalizes again, unless its round was nullified. */
  readonly vote: RevivalReport["vote"];
  readonly survivors: number;
}

export function planOf(node: NodeState, standings: readonly RevivalStanding[]): Plan {
  const { table } = node;
  const reports = standings.map(({ report }) => report);
  const survivors = reports.filter(({ isLost }) => !isLost).length;
  const mayLose = survivors <= table.n - table.q;
  const votes = reports.flatMap(({ vote }) => (vote && (!mayLose || vote.hasBlock) ? [vote] : []));
  const newest = Math.max(...reports.map(({ round }) => eraOf(round)));
  const era = mayLose ? Math.max(newest + 1, eraByClocks(reports)) : newest;
  const content = [...reports.map((report) => pack(reportPart, report)), ...(era > 0 ? [pack(u32, era)] : [])];
  const half = (parts: Bytes[]): string => idOf("rt/revival/v1", fromHex(table.networkId), ...parts).slice(0, HALF);
  return {
    id: half(reports.map(({ nonce }) => pack(u64, nonce))) + half(content),
    round: era * ROUNDS_MAX + Math.max(...reports.map(({ round }) => roundInEra(round))) + 2,
    vote: votes.sort((a, b) => b.round - a.round)[0] ?? null,
    survivors,
  };
}

/** An earlier revival may be lost with every store that knew its era, so the clocks choose the era too. A nonce is a time. */
function eraByClocks(reports: readonly RevivalReport[]): number {
  const times = reports.map(({ nonce }) => nonce).sort((a, b) => a - b);
  return eraAt(times[(times.length - 1) >> 1] ?? 0);
}

/** The hexadecimal digits of each half of a plan's ID. The first half names the requests, and the second the reports. */
const HALF = 32;
const hasOtherRequests = ({ promised }: RevivalStanding, { id }: Plan): boolean =>
  promised !== null && !promised.startsWith(id.slice(0, HALF));

/** Runs after every input. Returns what must be stored with the requests, and so before every vote that it allows. */
export function pumpRevival(context: Context): WriteBatch | undefined {
  const { node } = context;
  const { requests } = node.seating;
  if (requests.revival === null || node.finalized.writing !== null) return;
  const seat = heldSeat(node);
  if (seat === null || requests.revival.report.tipId !== node.core.tip.id) return retractRevival(node);
  if (requests.isPromising || isOpened(node)) return;
  if (requests.revival.promised === null) refresh(node, requests.revival);
  const own = requests.revival;
  const standings = [...participantsOf(node, own).values()];
  if (!standings.every((each) => each !== null)) return;
  const plan = planOf(node, standings);
  // Only a plan of other requests can have been opened. If every new plan changed the reports, they could change for ever.
  if (hasOtherRequests(own, plan)) return refresh(node, own);
  if (!isPossible(node, plan, standings.length) || !isEraPossible(context, own.report, plan, standings)) return;
  if (standings.some((each) => hasOtherRequests(each, plan))) return;
  const isOpen = standings.every(({ promised }) => promised === plan.id);
  if (own.promised === plan.id && !isOpen) return;
  const { vote, isLost: wasLost } = own.report;
  const { height } = node.core.current;
  const revival: Revival = { height, round: plan.round, finalRound: plan.vote?.round ?? null, isOpen, wasLost };
  feed(context, { type: "revival", revival, seat });
  if (isOpen) noteEra(node.sync, eraOf(plan.round), node.core.tip.height);
  else Object.assign(requests, { revival: { report: own.report, promised: plan.id }, isPromising: true });
  noteRequests(node.seating);
  // A finality vote is stored without its block, and the plan may rely on this copy.
  const block =
    vote?.hasBlock && !node.blocks.durable.has(vote.blockId) ? assembled(node.blocks.assembly, vote.blockId) : null;
  if (block !== null) node.blocks.durable.add(block.blockId);
  return { revival, ...(block && { candidates: [block] }) };
}

/** A finality vote follows an attestation certificate, which its voter passes on. Without one, no block could follow the vote. */
function isPossible({ core: { current }, seating, table }: NodeState, { round, vote }: Plan, seats: number): boolean {
  const reach = Math.max(seating.requests.reach, roundInEra(current.round) + ROUNDS_PER_REQUEST);
  const isInReach = roundInEra(round) < Math.min(reach, ROUNDS_MAX - ROUNDS_PER_REQUEST * (seats - table.q));
  return isInReach && (vote === null || vote.round <= (highestAttested(current)?.round ?? -1));
}

/** With enough survivors, only an earlier revival leads to another era, so an honest participant must have reported that era. */
function isEraPossible(
  { node, now }: Context,
  own: RevivalReport,
  plan: Plan,
  all: readonly RevivalStanding[],
): boolean {
  const { table, core, seating } = node;
  const era = eraOf(plan.round);
  if (era <= eraOf(own.round)) return true;
  if (plan.survivors > table.n - table.q)
    return all.filter(({ report }) => eraOf(report.round) === era).length > table.f;
  // A promised era does not count, or a liar could move the limit with every new report.
  return era < Math.min(Math.max(eraOf(core.current.round), eraAt(now.wallMs)) + seating.requests.reach, ERAS_MAX);
}

export function retractRevival({ seating }: NodeState): undefined {
  Object.assign(seating.requests, { revival: null, isPromising: false, reach: 0 });
  noteRequests(seating);
}

/** Until its promise, a participant still votes, so its report can change. A new report covers the round of an earlier promise. */
function refresh(node: NodeState, held: RevivalStanding): undefined {
  const report = reportOf(node, held.report);
  if (held.promised === null && JSON.stringify(report) === JSON.stringify(held.report)) return;
  node.seating.requests.revival = { report, promised: null };
  noteRequests(node.seating);
}
