/**
 * L1: after healing, the first round that has a correct committer and proposer and is long enough decides. Also checks
 * that round lengths double as P14 says.
 */

import { type Host, isCorrect, mark, type World } from "@/extras/simulator/world/world";
import type { Height, Round, Seat } from "@/lib/protocol/chain/ids";
import type { ProposalBundle } from "@/lib/protocol/chain/messages";
import type { NodeNote } from "@/lib/validator/machine/state/effect";
import { owesAnswer } from "./answers";
import { drawOf, faultyMax, inEra, quorumOf } from "./ownCodec";
import { paramsAt, seatAt, setAt, sizeAt } from "./setBooks";
import { judgeSet } from "./sets";
import { fail, freshHostBook, heightBook, hostBook } from "./state";

/** The time after which an unanswered request is retried (lib/protocol/gossip). */
const RETRY_MS = 400;
const PROVE_MS = 10;
/** P14: in idle mode a table makes one empty block per minute. */
const IDLE_BLOCK_MS = 60_000;

type Entered = Extract<NodeNote, { type: "entered" }>;

export function judgeEntry(world: World, host: Host, note: Entered): void {
  const { height, round, cause, deadlineMs } = note;
  const { roundMs, idleMs } = paramsAt(world, height);
  const idleExtraMs = note.idleMs - idleMs;
  if (idleExtraMs !== 0 && (idleExtraMs !== IDLE_BLOCK_MS - idleMs || inEra(round) > 0))
    fail("L1", `round ${round} of height ${height} waits ${note.idleMs} ms for something to order`);
  const book = hostBook(world.oracle, host.index);
  const n = sizeAt(world, height);
  const f = faultyMax(n);
  const step = [1, 2, 4, 8, 16].indexOf((deadlineMs - idleExtraMs) / roundMs);
  if (step < 0) fail("L1", `a round of ${deadlineMs} ms, ${idleExtraMs} of them rest, is no doubling of ${roundMs}`);
  const sameHeight = book.height === height;
  const { admission, responded, silence } = book;
  if (!sameHeight)
    world.oracle.hosts.set(host.index, {
      ...freshHostBook(),
      admission,
      responded,
      silence,
      turnedAwayMs: book.turnedAwayMs,
    });
  const entry = hostBook(world.oracle, host.index);
  // A host restores its own proposals from disk without a trace note. So does a second tab, on its first start.
  if (cause === "restart" || cause === "start")
    for (const own of host.node?.core.current.own ?? []) if (own.type === "propose") entry.proposed.add(own.round);
  // A height begins with some number of doublings. The round length then doubles every f + 1 rounds, up to sixteen
  // times the base length. With more than five seats it also doubles with every round that had a proposal. A round
  // whose leader was silent before does not count.
  const proposed = n > 5 ? [...entry.proposed].filter((earlier) => earlier < round).length : 0;
  const doublings = Math.max(proposed, Math.floor((inEra(round) - entry.skipped) / (f + 1)));
  entry.baseStep ??= step < 4 ? step - doublings : null;
  // A round that failed while a validator was disconnected may not count.
  const linked = new Set([host.seat, ...[...(host.node?.core.peers.values() ?? [])].map(({ seat }) => seat)]);
  linked.delete(null);
  if (sameHeight && cause === "nullified" && linked.size < n) entry.excused++;
  const least = Math.max(proposed, Math.floor(Math.max(0, inEra(round) - entry.excused - entry.skipped) / (f + 1)));
  if (entry.baseStep !== null && (step > entry.baseStep + doublings || step < Math.min(4, entry.baseStep + least)))
    fail(
      "L1",
      `round ${round} of height ${height} lasts ${deadlineMs} ms, with ${entry.baseStep} doublings at its start`,
    );
  if (sameHeight && cause === "nullified" && round > book.round + 1)
    mark(world, "a seat jumped over rounds by a nullification");
  Object.assign(entry, { height, round, enteredAtMs: world.nowMs, deadlineMs });
  if (step === 4) mark(world, "a deadline was sixteen times the round");
  if (inEra(round) === 0 && step > 0) mark(world, "a height began with longer rounds");
  if (cause === "attested") mark(world, "a seat jumped by an attestation certificate");
  if (cause === "idleEnded") mark(world, "a table at rest was roused");
  if (cause === "grace") mark(world, "a seat went on after the grace");
  if (inEra(round) >= n) mark(world, "a round ≥ n was reached");
  if (cause === "restart" && inEra(round) > 0) mark(world, "a seat came back into a later round");
  judgeSet(world, host, height);
  if (world.healed && isReliedOn(world, host, height)) noteEntry(world, host, note, idleExtraMs);
}

function noteEntry(world: World, host: Host, { height, round, deadlineMs }: Entered, idleExtraMs: number): void {
  const { rounds } = heightBook(world.oracle, height);
  const entries = rounds.get(round)?.entries ?? new Map();
  const mode = host.node?.core.mode.type ?? "active";
  // P43: at the heights of a revival, only the validators that have opened it attest.
  const [continued, revival] = [world.oracle.requests.continued.get(height), host.node?.core.revival];
  const isBound = revival !== undefined && height <= revival.height + 1 && (!revival.isOpen || round < revival.round);
  const isApart = isBound || (continued !== undefined && (!revival?.isOpen || revival.round !== continued));
  const voting = mode === "active" && !isApart && (host.node?.core.voteFloor ?? 0) <= height;
  const endsAtMs = world.nowMs + deadlineMs / host.clock.rate;
  entries.set(host.index, { atMs: world.nowMs, endsAtMs, idleExtraMs, voting });
  rounds.set(round, { entries });
}

/** Whether the host has a seat at this height, and is correct for the whole run. */
const isReliedOn = (world: World, host: Host, height: Height): boolean =>
  (host.role === "seat" || host.role === "newcomer") &&
  seatAt(world, height, host) >= 0 &&
  isCorrect(host) &&
  !host.gone &&
  !world.config.weak.some(({ seat }) => seat === host.key);

/** A correct host has a nullification certificate for this round. Fails if the round should have decided. */
export function judgeNullified(world: World, height: Height, round: Round): void {
  if (!world.healed || !isGood(world, height, round)) return;
  // P44: a validator that returns may lose a turn. L19 checks each mark, and L20 how many turns are lost.
  if (heightBook(world.oracle, height).skipped.has(round)) return mark(world, "a correct leader was skipped");
  if (!mayLackAnswers(world, height, round))
    fail(
      "L1",
      `${height}/${round} was nullified, though its committer and its proposer are correct and it was long enough`,
    );
}

/** Records a fresh proposal that changes the set of a table with sealing, and which validators owe an answer by now. */
export function noteChange(
  world: World,
  { proposal: { height, round, carriedFrom }, header, txIds }: ProposalBundle,
): void {
  const { changes } = world.oracle.envelopes;
  if (!paramsAt(world, height).sealedMax || carriedFrom !== null || changes.has(`${height}/${round}`)) return;
  if (header.seatsAfter === setAt(world.oracle, height).hash) return;
  const debtors = world.hosts.filter((host) => owesAnswer(world, host, height, txIds)).map(({ index }) => index);
  changes.set(`${height}/${round}`, { txIds, debtors });
}

/**
 * P38: validators attest a change of the set only after their own answers, which its proposer cannot know. The round may
 * fail if the correct validators that owed no answer are no quorum. L5 requires that the change still happens.
 */
function mayLackAnswers(world: World, height: Height, round: Round): boolean {
  const change = world.oracle.envelopes.changes.get(`${height}/${round}`);
  if (change === undefined) return false;
  // A validator that got the previous block after the proposal has come to owe its answers only since then.
  const owes = (host: Host) => change.debtors.includes(host.index) || owesAnswer(world, host, height, change.txIds);
  const free = world.hosts.filter((host) => isReliedOn(world, host, height) && !owes(host));
  if (free.length >= quorumOf(sizeAt(world, height))) return false;
  mark(world, "a change failed because validators owed answers");
  return true;
}

function isGood(world: World, height: Height, round: Round): boolean {
  const entries = heightBook(world.oracle, height).rounds.get(round)?.entries;
  const reliedOn = world.hosts.filter((host) => isReliedOn(world, host, height));
  if (entries === undefined || !reliedOn.every(({ index }) => entries.get(index)?.voting === true)) return false;
  const draw = drawOf(world, height, round);
  const reliable = (seat: Seat): boolean => reliedOn.some((host) => seatAt(world, height, host) === seat);
  if (draw === null || !reliable(draw.committer) || !reliable(draw.proposer)) return false;
  const all = [...entries.values()];
  const first = Math.min(...all.map(({ atMs }) => atMs));
  // P5: the commitment of round 0 is sent during the previous height, so it may have been lost before the network healed.
  // A validator then asks for it with its Status at half its deadline (P13). That wait overlaps the proposer's own wait
  // for transactions. Idle mode must not extend it, because a validator that is not idle wakes the others.
  const { clearingMs, idleMs } = paramsAt(world, height);
  const mayBeLost = inEra(round) === 0 && height <= (world.oracle.healedAt?.height ?? 0) + 2;
  const recoveredAtMs = Math.max(...all.map(({ atMs, endsAtMs, idleExtraMs }) => (atMs + endsAtMs - idleExtraMs) / 2));
  const last = Math.max(
    ...all.map(({ atMs }) => atMs),
    mayBeLost ? recoveredAtMs + 2 * delayMs(world) - clearingMs - idleMs : 0,
  );
  const end = Math.min(...all.map(({ endsAtMs }) => endsAtMs));
  const settledAtMs = (world.oracle.healedAt?.atMs ?? Number.POSITIVE_INFINITY) + 3 * delayMs(world) + 50;
  // A validator that is not idle needs one message to wake the others. If all are idle, the proposer waits too.
  const idleExtraMs = Math.min(...all.map((entry) => entry.idleExtraMs));
  return first > settledAtMs && end - last > neededMs(world, height, round) + idleExtraMs + delayMs(world);
}

/** The time for a message and the write before it. */
const delayMs = ({ config }: World): number => config.network.healedDelayMs + config.storage.writeMs[1] + PROVE_MS;

/**
 * The time that a round needs: the clearing time, the idle wait, four message delays, the wait for a block with a
 * future timestamp, and the fetching of missing data.
 */
function neededMs(world: World, height: Height, round: Round): number {
  const { clearingMs, idleMs, maxDriftMs } = paramsAt(world, height);
  const { offsetMs, driftPpm } = world.config.node;
  const slowest = 1 - driftPpm / 1e6;
  const earlyMs = Math.max(0, 2 * offsetMs - maxDriftMs);
  // Pending transactions or a carried block may have to be fetched, and the first f peers may not respond.
  const attested = [...heightBook(world.oracle, height).certified.keys()].some((key) => key.startsWith("attest/"));
  // The oracle does not count the transactions that a host has brought from a lost branch as waiting.
  const hasReturned =
    world.operators.lostBranch !== undefined &&
    world.hosts.some((host) => isCorrect(host) && host.node?.pool.laneOf.size);
  const mayHaveJunk = world.config.probe !== undefined || hasReturned;
  const fetches =
    world.oracle.waiting > 0 || mayHaveJunk || (inEra(round) > 0 && attested)
      ? faultyMax(sizeAt(world, height)) + 2
      : 0;
  const fetchMs = fetches * (RETRY_MS + 2 * delayMs(world));
  return (clearingMs + idleMs) / slowest + 4 * delayMs(world) + earlyMs + fetchMs;
}

/** Records how many rounds the first decision after healing took. */
export function judgeDecision(world: World, note: Extract<NodeNote, { type: "final" }>): void {
  const { oracle } = world;
  if (oracle.healedAt === null || oracle.roundsToDecide !== null || note.tip.height !== oracle.healedAt.height + 1)
    return;
  const round = note.certificate?.round;
  if (round !== undefined && !note.synced)
    oracle.roundsToDecide = Math.max(0, inEra(round) - inEra(oracle.healedAt.round) + 1);
}
