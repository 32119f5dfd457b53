/** P43: finds that a table is stuck, and agrees with the other participants on the round in which it continues. */
import { fromHex } from "@/lib/base/bytes";
import { seatOf } from "@/lib/protocol/chain/genesis";
import { type BlockId, type Height, idOf, type PublicKey, type Round, type Seat } from "@/lib/protocol/chain/ids";
import { pack } from "@/lib/protocol/chain/packing";
import { type Revival, type RevivalReport, type RevivalStanding, reportPart } from "@/lib/protocol/chain/standing";
import { ROUNDS_MAX } from "@/lib/protocol/chain/status";
import { revivalAt } from "@/lib/protocol/consensus/revival";
import { type Context, feed } from "@/lib/validator/machine/state/context";
import { hasWindow, isBelowCheckpoint } from "@/lib/validator/machine/state/joinState";
import { noteRequests } from "@/lib/validator/machine/state/requestState";
import type { NodeState } from "@/lib/validator/machine/state/state";

/** This node's seat, also if it has stopped voting at a small table because it has lost memory. */
export const heldSeat = ({ core, table, signingKey }: NodeState): Seat | null =>
  core.seat ?? (core.hasLostSeat && signingKey !== null ? seatOf(table, signingKey) : null);

/** P17: the first height at which this validator may vote after lost memory; 0 if nothing keeps it from voting. */
export function lostUntilOf(node: NodeState): Height {
  const { core } = node;
  if (heldSeat(node) === null) return 0;
  if (core.seat === null || core.mode.type === "amnesiac") return Number.MAX_SAFE_INTEGER;
  return core.voteFloor > core.current.height ? core.voteFloor : 0;
}

export interface Stuck {
  /** The validators that have lost memory, and may not vote at the next height. */
  readonly lost: readonly Seat[];
  /** The validators without a link to this node. */
  readonly absent: readonly Seat[];
  /** False if the table continues when the absent validators return. */
  readonly isCertain: boolean;
}

/** Null unless lost memory keeps the linked validators from being a quorum. */
export function stuckOf(node: NodeState): Stuck | null {
  const { table, core, sync, peers } = node;
  if (sync.goal > core.tip.height || isBelowCheckpoint(node) || !hasWindow(node)) return null;
  const own = heldSeat(node);
  const floors = new Map<Seat, Height>(own === null ? [] : [[own, lostUntilOf(node)]]);
  for (const { seat, network, standing } of peers.values()) {
    if (seat === null || network !== "ours" || seat === own) continue;
    floors.set(seat, standing?.lostUntil ?? 0);
  }
  const seats = [...table.validators.keys()];
  const lost = seats.filter((seat) => (floors.get(seat) ?? 0) > core.current.height);
  const absent = seats.filter((seat) => !floors.has(seat));
  const spare = table.n - table.q;
  return lost.length > 0 && lost.length + absent.length > spare
    ? { lost, absent, isCertain: lost.length > spare }
    : null;
}

/** Why this validator refuses its operator's request for a revival after this block, or undefined. */
export function revivalFault(node: NodeState, tipId: BlockId, without: readonly PublicKey[]): string | undefined {
  const { table, core, signingKey } = node;
  if (stuckOf(node) === null) return "got a table that is not stuck, want one that lost stores keep from a quorum";
  if (tipId !== core.tip.id) return `got block ${tipId}, want this validator's newest block, ${core.tip.id}`;
  if (without.some((key) => key === signingKey || seatOf(table, key) === null))
    return "got an absent key that is not another validator's, want a current validator";
  const spare = table.n - table.q;
  return new Set(without).size > spare ? `got ${without.length} absent validators, want at most ${spare}` : undefined;
}

export function requestRevival({ node, now }: Context, without: readonly PublicKey[]): void {
  const { requests } = node.seating;
  const sorted = [...new Set(without)].sort();
  const held = requests.revival?.report;
  if (held?.without.join() === sorted.join() && !isOpened(node)) return;
  const nonce = Math.max(Math.floor(now.wallMs), (held?.nonce ?? 0) + 1);
  requests.revival = { report: reportOf(node, { nonce, without: sorted }), promised: null };
  requests.isPromising = false;
  noteRequests(node.seating, { type: "revive", ...requests.revival });
}

function reportOf(node: NodeState, { nonce, without }: Pick<RevivalReport, "nonce" | "without">): RevivalReport {
  const { core } = node;
  const { height, round, rounds, blocks } = core.current;
  const earlier = revivalAt(core, height);
  let vote: RevivalReport["vote"] = null;
  for (const [at, { mine, attested, finalities }] of rounds) {
    const blockId = attested?.blockId ?? finalities[core.seat ?? -1]?.blockId;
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

export function planOf({ table }: NodeState, reports: readonly RevivalReport[]): Plan {
  const survivors = reports.filter(({ isLost }) => !isLost).length;
  const votes = reports.flatMap(({ vote }) => (vote && (survivors > table.n - table.q || vote.hasBlock) ? [vote] : []));
  return {
    id: idOf("rt/revival/v1", fromHex(table.networkId), ...reports.map((report) => pack(reportPart, report))),
    round: Math.max(...reports.map(({ round }) => round)) + 2,
    vote: votes.sort((a, b) => b.round - a.round)[0] ?? null,
    survivors,
  };
}

/** Runs after every input while the operator has asked for a revival. */
export function pumpRevival(context: Context): void {
  const { node } = context;
  const { requests } = node.seating;
  const seat = heldSeat(node);
  if (requests.revival === null || node.writing !== null) return;
  if (seat === null || requests.revival.report.tipId !== node.core.tip.id) {
    Object.assign(requests, { revival: null, isPromising: false });
    return noteRequests(node.seating);
  }
  if (requests.isPromising || isOpened(node)) return;
  if (requests.revival.promised === null) refresh(node, requests.revival);
  const own = requests.revival;
  const standings = [...participantsOf(node, own).values()];
  if (!standings.every((each) => each !== null)) return;
  const plan = planOf(
    node,
    standings.map(({ report }) => report),
  );
  if (own.promised !== null && own.promised !== plan.id) return refresh(node, own);
  if (plan.round >= ROUNDS_MAX || standings.some(({ promised }) => promised !== null && promised !== plan.id)) return;
  const isOpen = standings.every(({ promised }) => promised !== null);
  if (own.promised !== null && !isOpen) return;
  const { height } = node.core.current;
  const revival: Revival = {
    height,
    round: plan.round,
    finalRound: plan.vote?.round ?? null,
    isOpen,
    wasLost: own.report.isLost,
  };
  // Writes keep their order, so every vote that the revival allows is stored after it.
  context.out.push({ type: "write", batch: { revival }, vote: null, purpose: { type: "nothing" } });
  feed(context, { type: "revival", revival, seat });
  if (!isOpen) Object.assign(requests, { revival: { report: own.report, promised: plan.id }, isPromising: true });
  noteRequests(node.seating);
}

/** Until its promise, a participant still votes, so its report can change. */
function refresh(node: NodeState, held: RevivalStanding): void {
  const report = reportOf(node, held.report);
  if (held.promised === null && JSON.stringify(report) === JSON.stringify(held.report)) return;
  node.seating.requests.revival = { report, promised: null };
  noteRequests(node.seating);
}
