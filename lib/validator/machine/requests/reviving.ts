/**
 * P43: revives a stuck table. A table is stuck if so many validators have lost their stored votes that the others
 * cannot form a quorum. All validators take part in a revival, except those that the operators name as absent. The
 * participants agree in three steps on the round in which the table continues:
 * 1. Each participant publishes a report of its round and its newest finality vote. All reports together form the plan.
 * 2. Each participant promises to follow the plan: it stores the plan, stops voting at this height, and tells its
 *    peers.
 * 3. Once all participants have promised the same plan, each one resumes voting. The code calls this opening the plan.
 *
 * A survivor is a participant that still has its stored votes. A revival with at most n − q survivors may lose the
 * newest final blocks, because a quorum could have finalized them without any survivor.
 *
 * An era is a range of round numbers. A revival that may lose blocks continues in a new era. A vote's round then shows
 * whether the vote was cast before or after the revival.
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

/**
 * Returns this node's seat, even if the validator has become an observer after losing its stored votes. That happens at
 * a table of at most three validators, and sets `core.seat` to null (P17).
 */
export const heldSeat = ({ core, table, signingKey }: NodeState): Seat | null =>
  core.seat ?? (core.hasLostSeat && signingKey !== null ? seatOf(table, signingKey) : null);

/**
 * P17: returns the first height at which this validator may vote again after it has lost its stored votes. Returns the
 * largest safe integer if that height is not known yet, and 0 if nothing keeps the validator from voting.
 */
export function lostUntilOf(node: NodeState): Height {
  if (heldSeat(node) === null) return 0;
  if (node.core.seat === null || node.core.mode.type === "amnesiac") return Number.MAX_SAFE_INTEGER;
  return node.core.voteFloor > node.core.current.height ? node.core.voteFloor : 0;
}

/**
 * Returns the revival that this validator has promised to follow, or null. The function still returns the revival after
 * voting has resumed, because a peer that is one height behind may need to hear of it. For a revival at height h, the
 * result becomes null when block h + 2 is final.
 */
export const boundOf = ({ core: { revival, tip } }: NodeState): Revival | null =>
  revival !== undefined && tip.height <= revival.height + 1 ? revival : null;

/**
 * If the table is stuck, returns the validators that cannot vote. A validator cannot vote if it is offline, has lost
 * its stored votes, or is in a different round from the others because of an earlier revival. Returns null if a quorum
 * can still vote, or if all the validators that cannot vote are merely offline.
 * @param without the keys of validators that count as absent even if they are connected. Operators need this option
 * because a faulty validator can falsely claim to be voting, and so hide that the table is stuck.
 */
export const stuckOf = (node: NodeState, without: readonly PublicKey[] = []): Stuck | null =>
  lackOf(node, without, node.table.n - node.table.q);

/**
 * Like {@link stuckOf}, but also reports a table that still seems to have a quorum. Such a table may really be stuck,
 * because a faulty validator can falsely claim to be voting. Returns null if every validator either can vote or is
 * merely offline.
 */
export const weakenedOf = (node: NodeState): Stuck | null => lackOf(node, [], 0);

/**
 * Returns the validators that cannot vote, grouped by cause:
 * - `lost`: the validator has lost its stored votes;
 * - `apart`: a revival keeps the validator from voting in the same round as the others;
 * - `absent`: the validator is not connected, or is listed in `without`.
 *
 * Returns null if there are at most `tolerated` such validators, or if all of them are merely absent.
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
  // Validators can vote together only if they start this height in the same round. `starts` holds that round for each
  // validator:
  // - 0 if the validator is in no revival
  // - the revival's round if the validator has resumed voting
  // - null if a revival keeps the validator from voting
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
  // A validator that has lost its stored votes may vote again after a revival, but it still does not know how it voted
  // before. If this height needs a second revival, the validator therefore still counts as `lost`.
  const isLost = (seat: Seat): boolean => lost.includes(seat) || revivalOf(seat)?.wasLost === true;
  return {
    lost: seats.filter(isLost),
    apart: apart.filter((seat) => !isLost(seat)),
    absent,
    isCertain: unable > spare,
  };
}

/**
 * True if this node is behind and can expect to receive the missing blocks. Having seen a certificate for a higher
 * block is not enough. Any peer can copy such a certificate from an old receipt, even if no peer has the blocks any
 * more.
 */
function expectsBlocks({ sync, core, joining, catchUp, finalized }: NodeState): boolean {
  if (sync.goal <= core.tip.height) return false;
  return hasSource(sync) || catchUp.applying !== null || finalized.writing !== null || joining.attempt !== null;
}

/**
 * True if a revival has failed because the block of `Plan.vote` is unavailable. To finalize that block, the table needs
 * the block and its attestation certificate. If either is still missing after the revival's first round, the
 * participant that reported the vote has lied or has left.
 */
function lacksKeptBlock({ core: { revival, current } }: NodeState): boolean {
  if (revival?.height !== current.height || revival.finalRound === null || current.round <= revival.round) return false;
  const attested = current.rounds.get(revival.finalRound)?.attestCertificate;
  return !attested || current.blocks.get(attested.blockId)?.verdict !== "valid";
}

/**
 * Returns why this validator refuses its operator's request to revive the table on top of block `tipId`. Returns
 * undefined if the validator accepts the request.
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
 * Returns an error if a participant runs a release older than 3.0.0. Call this function only for a revival that may
 * lose blocks. Such a revival is safe only in a new era, and older releases can vote only in era 0. Never fall back to
 * era 0: a faulty validator could force the fallback by claiming to run an old release.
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
 * Limits how far a revival may skip ahead:
 * - Each request from the operator lets this validator skip this many more rounds.
 * - Each request also lets this validator skip this many more eras (`isEraPossible`).
 * - The plan must leave this many rounds unused for each participant beyond a quorum. If a faulty participant makes the
 *   revival fail, the others can use those rounds to try again.
 *
 * Without these limits, one false report could use up all rounds of a height. A validator never returns to a round
 * below the one that it has promised.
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
 * Returns each participant's report and promise, in seat order. The entry is null unless the participant has requested
 * the same revival as this validator. Two revivals are the same if they name the same tip and the same absent
 * validators.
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
   * The newest finality vote in the participants' reports, or null if there is none. The revived table finalizes this
   * vote's block. The table may choose another block only if a quorum gave up the vote's round.
   *
   * If at most n − q participants still have their stored votes, the revival may lose final blocks. A vote then counts
   * only if its voter still has the block.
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
 * Derives an era (range of round numbers) from the participants' clocks. Each report holds, in `nonce`, the time at
 * which its operator requested the revival. The result is the era for the median of those times.
 *
 * A new era must be later than the era of every earlier revival. The reported rounds alone cannot ensure that, because
 * every store that knew of an earlier revival may have been lost. Clocks keep advancing even if stores are lost.
 */
function eraByClocks(reports: readonly RevivalReport[]): number {
  const times = reports.map(({ nonce }) => nonce).sort((a, b) => a - b);
  return eraAt(times[(times.length - 1) >> 1] ?? 0);
}

/**
 * The number of hexadecimal digits in each half of a plan's ID. The first half is a hash of each report's `nonce`, so
 * it changes only when an operator makes a new request. The second half is a hash of the whole reports.
 */
const HALF = 32;
const hasOtherRequests = ({ promised }: RevivalStanding, { id }: Plan): boolean =>
  promised !== null && !promised.startsWith(id.slice(0, HALF));

/**
 * Advances the revival after every input. Once all participants have reported, this validator promises the plan. Once
 * all have promised the same plan, the validator resumes voting.
 *
 * The caller must store the returned batch in the same write as the operator's requests. The batch must be durable
 * before the validator votes under the plan.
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
  // The plan may have changed since this validator promised it:
  // - If an operator has made a new request, report again, because peers may have opened the old plan and voted under it.
  //   `refresh` clears `promised`, but this validator still never returns to a round below the one that it promised.
  // - If only another participant's report has changed, keep this validator's report. A new report would change the
  //   plan again, possibly forever.
  // The second case is safe because of two rules. A promise fixes a participant's report, and a plan opens only when
  // all participants have promised it. So a changed report shows that the old plan never opened.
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
  // If this validator has reported a finality vote, also store the block that it voted for. The vote was stored without
  // the block, and the revived table may need this validator's copy.
  const block =
    vote?.hasBlock && !node.blocks.durable.has(vote.blockId) ? assembled(node.blocks.assembly, vote.blockId) : null;
  if (block !== null) node.blocks.durable.add(block.blockId);
  return { revival, ...(block && { candidates: [block] }) };
}

/**
 * True if this validator may promise to follow the revival plan. Both of these conditions must hold:
 * - The plan's round is within the limits described at `ROUNDS_PER_REQUEST`.
 * - If the plan has a finality vote, this validator holds an attestation certificate of that round or a later round.
 *
 * The table cannot continue without that certificate. An honest voter has the certificate and sends it to its peers.
 */
function isPossible({ core: { current }, seating, table }: NodeState, { round, vote }: Plan, seats: number): boolean {
  const reach = Math.max(seating.requests.reach, roundInEra(current.round) + ROUNDS_PER_REQUEST);
  const isInReach = roundInEra(round) < Math.min(reach, ROUNDS_MAX - ROUNDS_PER_REQUEST * (seats - table.q));
  return isInReach && (vote === null || vote.round <= (highestAttested(current)?.round ?? -1));
}

/**
 * True if this validator may enter the plan's era.
 *
 * A plan with more than n − q survivors starts no new era. Its era can still be later than this validator's, if the
 * validator has missed an earlier revival. In that case more than f participants must report the era, so that at least
 * one of those reports is honest.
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
  // Skip fewer than `reach` eras. Count from this validator's current era or from its clock's era, whichever is later.
  // An era that the validator has only promised must not count. Otherwise a faulty validator could raise the limit with
  // each new report.
  return era < Math.min(Math.max(eraOf(core.current.round), eraAt(now.wallMs)) + seating.requests.reach, ERAS_MAX);
}

export function retractRevival({ seating }: NodeState): undefined {
  Object.assign(seating.requests, { revival: null, isPromising: false, reach: 0 });
  noteRequests(seating);
}

/**
 * Rebuilds this validator's report for the revival. A validator keeps voting until it has promised a plan, so the round
 * and the vote in its report can become outdated. The new report's round is never below a round that the validator has
 * already promised.
 */
function refresh(node: NodeState, held: RevivalStanding): undefined {
  const report = reportOf(node, held.report);
  if (held.promised === null && JSON.stringify(report) === JSON.stringify(held.report)) return;
  node.seating.requests.revival = { report, promised: null };
  noteRequests(node.seating);
}
