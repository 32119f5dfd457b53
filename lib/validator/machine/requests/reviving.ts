/**
 * P43: revives a stuck table, which is a table where too many validators have lost memory (their stored votes) to form
 * a quorum. The participants, all validators that the operators have not named as absent, agree on the round in which
 * the table continues. Each participant publishes a report, and the reports together form a plan. A participant first
 * promises the plan durably, and opens it (resumes voting) once all participants have promised it.
 *
 * A survivor is a participant that has not lost memory. With too few survivors, a revival may lose final blocks. Such a
 * revival starts a new era: a later range of round numbers, which tells new votes apart from those for the lost blocks.
 */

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

/** Returns this node's seat, even if the node has stopped voting at a small table because it has lost memory. */
export const heldSeat = ({ core, table, signingKey }: NodeState): Seat | null =>
  core.seat ?? (core.hasLostSeat && signingKey !== null ? seatOf(table, signingKey) : null);

/**
 * P17: returns the first height at which this validator may vote again after it has lost memory. Returns 0 if nothing
 * keeps the validator from voting.
 */
export function lostUntilOf(node: NodeState): Height {
  if (heldSeat(node) === null) return 0;
  if (node.core.seat === null || node.core.mode.type === "amnesiac") return Number.MAX_SAFE_INTEGER;
  return node.core.voteFloor > node.core.current.height ? node.core.voteFloor : 0;
}

/**
 * Returns the revival that this validator has promised or opened, or null. The validator reports the revival until its
 * tip is two blocks above the revival's height, because a peer that is one height behind still needs to know of it.
 */
export const boundOf = ({ core: { revival, tip } }: NodeState): Revival | null =>
  revival !== undefined && tip.height <= revival.height + 1 ? revival : null;

/**
 * Returns the validators that make the table stuck. Returns null unless lost memory or an earlier revival keeps the
 * connected validators from forming a quorum.
 * @param without the keys of validators that count as absent even if they are connected. Operators need this option
 * because a faulty validator can falsely claim to be voting, and so hide that the table is stuck.
 */
export const stuckOf = (node: NodeState, without: readonly PublicKey[] = []): Stuck | null =>
  lackOf(node, without, node.table.n - node.table.q);

/**
 * Like {@link stuckOf}, but also returns a result if the table still seems to have a quorum. Returns null only if no
 * validator has lost memory or is apart (unable to vote with the others because of a revival). A table that is weakened
 * in this way may turn out to be stuck once the operators name another validator as absent.
 */
export const weakenedOf = (node: NodeState): Stuck | null => lackOf(node, [], 0);

/**
 * Returns the validators that cannot vote, grouped by cause. Returns null if there are at most `tolerated` of them, or
 * if all of them are merely absent.
 */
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
  // A validator that had lost memory may vote again after a revival, but it does not count as a survivor in the next
  // revival at this height.
  const isLost = (seat: Seat): boolean => lost.includes(seat) || revivalOf(seat)?.wasLost === true;
  return {
    lost: seats.filter(isLost),
    apart: apart.filter((seat) => !isLost(seat)),
    absent,
    isCertain: unable > spare,
  };
}

/**
 * True if this node is behind and can expect to receive blocks. A certificate for a higher block is not enough: every
 * old receipt contains a certificate, and the blocks that lead to it may be lost.
 */
function expectsBlocks({ sync, core, joining, catchUp, finalized }: NodeState): boolean {
  if (sync.goal <= core.tip.height) return false;
  return hasSource(sync) || catchUp.applying !== null || finalized.writing !== null || joining.attempt !== null;
}

/**
 * True if the revival's round has failed, and this node still lacks the block that the plan must finalize again
 * (`Plan.vote`), or that block's attestation certificate. In that case, the participant that reported the finality vote
 * for the block has lied or has gone. No round can succeed without the block and its certificate.
 */
function lacksKeptBlock({ core: { revival, current } }: NodeState): boolean {
  if (revival?.height !== current.height || revival.finalRound === null || current.round <= revival.round) return false;
  const attested = current.rounds.get(revival.finalRound)?.attestCertificate;
  return !attested || current.blocks.get(attested.blockId)?.verdict !== "valid";
}

/**
 * Returns the reason why this validator refuses its operator's request for a revival after block `tipId`, or undefined.
 */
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

/**
 * Returns an error if a participant runs a release before 3.0.0. Call for a revival that may lose blocks: such a
 * revival starts a new era, and older releases can vote only in era 0. Staying in era 0 for such a participant would be
 * unsafe, because a faulty validator can claim any release.
 */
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
 * The number of rounds by which each revival request of the operator raises the highest round that this validator may
 * promise. A limit is needed because a height has a finite number of rounds, and a validator never takes back a
 * promise.
 *
 * The same number of rounds stays reserved for each validator that the operators may still name as absent. Otherwise a
 * faulty validator could use up the rounds, and so prevent a later revival that excludes it.
 *
 * Each request also raises the highest era that the validator may promise by this number, counted from the validator's
 * own era or clock.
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

/**
 * Returns the revival standing (the report and the promise) of each participant, in seat order. The standing is null
 * for a participant that has not asked for the same revival.
 */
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
  /**
   * The newest finality vote that `planOf` accepts from the reports. The table finalizes this vote's block again,
   * unless the vote's round was nullified.
   */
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

/**
 * Returns the era that corresponds to the median of the participants' clocks. Each report's nonce is the time of the
 * operator's request. The era depends on the clocks because the reports may not reveal an earlier revival: every store
 * that knew the era of that revival may have been lost.
 */
function eraByClocks(reports: readonly RevivalReport[]): number {
  const times = reports.map(({ nonce }) => nonce).sort((a, b) => a - b);
  return eraAt(times[(times.length - 1) >> 1] ?? 0);
}

/**
 * The number of hexadecimal digits in each half of a plan's ID. The first half identifies the operators' requests, and
 * the second half identifies the participants' reports.
 */
const HALF = 32;
const hasOtherRequests = ({ promised }: RevivalStanding, { id }: Plan): boolean =>
  promised !== null && !promised.startsWith(id.slice(0, HALF));

/**
 * Runs after every input, and promises or opens the plan when that is due. Returns the data that the caller must store
 * together with the requests, so that the data is durable before any vote that the revival allows.
 */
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
  // The plan that this validator promised was based on different operator requests, so peers may have opened that plan,
  // and the report must be rebuilt. If only the reports have changed, the promised plan cannot have been opened, and
  // the report stays. Rebuilding the report for every new plan could make the reports change forever.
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
  // Store the block of this validator's finality vote too. The vote was stored without the block, and the plan may rely
  // on this validator's copy.
  const block =
    vote?.hasBlock && !node.blocks.durable.has(vote.blockId) ? assembled(node.blocks.assembly, vote.blockId) : null;
  if (block !== null) node.blocks.durable.add(block.blockId);
  return { revival, ...(block && { candidates: [block] }) };
}

/**
 * True if this validator may promise the plan. The plan's round must be within the limits of `ROUNDS_PER_REQUEST`. If
 * the plan has a finality vote, this validator also needs an attestation certificate from the vote's round or a later
 * round, because the table could not continue without that certificate. An honest voter has such a certificate and
 * sends it to its peers.
 */
function isPossible({ core: { current }, seating, table }: NodeState, { round, vote }: Plan, seats: number): boolean {
  const reach = Math.max(seating.requests.reach, roundInEra(current.round) + ROUNDS_PER_REQUEST);
  const isInReach = roundInEra(round) < Math.min(reach, ROUNDS_MAX - ROUNDS_PER_REQUEST * (seats - table.q));
  return isInReach && (vote === null || vote.round <= (highestAttested(current)?.round ?? -1));
}

/**
 * True if this validator may enter the plan's era. A revival with enough survivors starts no new era, so its era can be
 * later than this validator's only because of an earlier revival. In that case, more than f participants must have
 * reported the era, so that at least one of them is honest.
 */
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
  // Limit how far ahead the new era may be, counting from this validator's clock or from the era that it has entered.
  // If the limit counted from an era that the validator has only promised, a faulty validator could raise the limit
  // with every new report.
  return era < Math.min(Math.max(eraOf(core.current.round), eraAt(now.wallMs)) + seating.requests.reach, ERAS_MAX);
}

export function retractRevival({ seating }: NodeState): undefined {
  Object.assign(seating.requests, { revival: null, isPromising: false, reach: 0 });
  noteRequests(seating);
}

/**
 * Rebuilds this validator's report. A participant still votes until it has promised a plan, so its report can change.
 * The round in a new report is at least the round of any earlier promise.
 */
function refresh(node: NodeState, held: RevivalStanding): undefined {
  const report = reportOf(node, held.report);
  if (held.promised === null && JSON.stringify(report) === JSON.stringify(held.report)) return;
  node.seating.requests.revival = { report, promised: null };
  noteRequests(node.seating);
}
