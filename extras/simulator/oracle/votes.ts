/**
 * Checks votes. S5: a validator signs one value per slot, even across restarts, and stores each vote durably, with the
 * certificates that justify it, before sending it. S3: by the oracle's own records, the rules P5 – P10 allow every vote
 * of a correct validator.
 */

import { finalIn } from "@/extras/simulator/hosts/finals";
import { type Host, isCorrect, mark, type World } from "@/extras/simulator/world/world";
import type { Height, Round, Seat } from "@/lib/protocol/chain/ids";
import type { ProposalBundle } from "@/lib/protocol/chain/messages";
import type { SlotMessage, Unsigned } from "@/lib/protocol/chain/votes";
import type { WireMessage } from "@/lib/protocol/wire/message";
import type { NodeEffect, NodeInput } from "@/lib/validator/machine/state/effect";
import { slotKey } from "@/lib/validator/storage/keys";
import { bitsIn, drawOf, faultyMax, inEra, quorumOf } from "./ownCodec";
import type { Seen } from "./recogniseMarks";
import { firstUnskipped } from "./requestBook";
import { judgeRevived, judgeSkippedVotes } from "./revivals";
import { faultyAt, seatAt, sizeAt } from "./setBooks";
import { skippedLeader } from "./silence";
import { fail, type HeightBook, heightBook, hostBook, type ProposalBook } from "./state";

const kindOf = ({ type }: Pick<SlotMessage, "type">): "propose" | "attest" | "resolve" =>
  type === "nullify" || type === "finality" ? "resolve" : type;

const sayingOf = (vote: Unsigned<SlotMessage>): string =>
  vote.type === "nullify"
    ? "nullify"
    : vote.type === "propose"
      ? `propose ${vote.blockId} ${vote.carriedFrom}`
      : `${vote.type} ${vote.blockId}`;

/** Checks that the rules allow a vote that a correct validator is about to store. */
export function judgeIntent(world: World, host: Host, write: Extract<NodeEffect, { type: "write" }>): void {
  const { vote, batch } = write;
  if (vote === null) return;
  const { height, round } = vote;
  const book = heightBook(world.oracle, height);
  for (const { blockId, header } of batch.candidates ?? []) book.headerRounds.set(blockId, header.round);
  if (vote.type === "propose") {
    const headerRound = book.headerRounds.get(vote.blockId) ?? round;
    noteProposal(book, vote, headerRound);
    if (drawn(world, book, height, round) !== vote.seat)
      fail("S3", `seat ${vote.seat} proposes in ${height}/${round} without being drawn`);
  } else if (vote.type === "attest") judgeAttestation(world, book, vote);
  else if (vote.type === "finality") {
    if (!reachable(world, height, book, `attest/${round}/${vote.blockId}`))
      fail("S3", `seat ${vote.seat} votes for ${vote.blockId} in ${height}/${round}, which no quorum attested`);
  } else judgeNullification(world, host, book, vote);
}

function judgeAttestation(
  world: World,
  book: HeightBook,
  { height, round, seat, blockId }: Extract<Unsigned<SlotMessage>, { type: "attest" }>,
): void {
  const proposals = book.proposals.get(`${round}/${blockId}`) ?? [];
  const proposer = drawn(world, book, height, round);
  if (
    !proposals.some(
      (proposal) => isLed(world, height, book, proposal, round, blockId) && proposal.proposer === proposer,
    )
  )
    fail("S3", `seat ${seat} attests ${blockId} in ${height}/${round}, where nothing leads`);
  const highest = [...book.certified.keys()]
    .filter((key) => key.startsWith("attest/"))
    .map((key) => Number(key.slice(7)));
  const from = proposals[0]?.carriedFrom ?? -1;
  if (highest.some((certified) => certified > from && certified < round))
    mark(world, "a block was attested although a higher attestation was known");
}

/**
 * P8: a fresh block requires that all earlier rounds are nullified. A carried block requires an attestation
 * certificate, and that all rounds since then are nullified.
 */
function isLed(
  world: World,
  height: Height,
  book: HeightBook,
  proposal: ProposalBook,
  round: Round,
  blockId: string,
): boolean {
  const { carriedFrom, headerRound } = proposal;
  if (carriedFrom === null) {
    if (headerRound !== round) return false;
  } else if (carriedFrom >= round || headerRound > carriedFrom) return false;
  else if (!reachable(world, height, book, `attest/${carriedFrom}/${blockId}`)) return false;
  // P43: a height begins in the era of its parent's certificate, which is the earliest era with a vote.
  const lowest = Math.min(round, ...[...book.votes.keys()].map((what) => Number(what.split("/")[1])));
  const next = (k: Round): Round => firstUnskipped(world.oracle.requests, height, k);
  for (let k = next(carriedFrom === null ? lowest - inEra(lowest) : carriedFrom + 1); k < round; k = next(k + 1))
    if (!reachable(world, height, book, `nullify/${k}`)) return false;
  return true;
}

/** P10: a validator nullifies only after its own deadline, after f + 1 other validators have, or for a silent leader (P44). */
function judgeNullification(
  world: World,
  host: Host,
  book: HeightBook,
  { height, round, seat, reason }: Extract<Unsigned<SlotMessage>, { type: "nullify" }>,
): void {
  if (reason === 6) {
    const others = (book.votes.get(`nullify/${round}`) ?? 0) | faultyAt(world, height);
    if (bitsIn(others) <= faultyMax(sizeAt(world, height)))
      fail("S3", `seat ${seat} follows nobody in ${height}/${round}`);
    return;
  }
  const { enteredAtMs, deadlineMs, ...at } = hostBook(world.oracle, host.index);
  if (at.height === height && at.round === round && reason <= 2 && skippedLeader(world, host) !== null) {
    book.skipped.add(round);
    return mark(world, "a silent leader was skipped");
  }
  // One millisecond allows for rounding on a drifting clock.
  const elapsedMs = (world.nowMs - enteredAtMs) * host.clock.rate + 1;
  if (at.height !== height || at.round !== round || elapsedMs < deadlineMs)
    fail("S3", `seat ${seat} gives up ${height}/${round} after ${elapsedMs} of ${deadlineMs} ms`);
}

/** Whether a quorum may have signed this, counting all faulty seats. */
const reachable = (world: World, height: Height, book: HeightBook, what: string): boolean =>
  bitsIn((book.votes.get(what) ?? 0) | faultyAt(world, height)) >= quorumOf(sizeAt(world, height));

function drawn(world: World, book: HeightBook, height: Height, round: Round): Seat | null {
  const known = book.drawn.get(round);
  if (known !== undefined) return known;
  const draw = drawOf(world, height, round);
  if (draw !== null) book.drawn.set(round, draw.proposer);
  return draw?.proposer ?? null;
}

function noteProposal(
  book: HeightBook,
  { round, seat, blockId, carriedFrom }: Extract<Unsigned<SlotMessage>, { type: "propose" }>,
  headerRound: Round,
): void {
  const key = `${round}/${blockId}`;
  const known = book.proposals.get(key) ?? [];
  if (known.some((other) => other.carriedFrom === carriedFrom && other.proposer === seat)) return;
  book.proposals.set(key, [...known, { carriedFrom, headerRound, proposer: seat }]);
}

/** The slot is durable with this message, so the signature exists from now on. */
export function judgeStored(world: World, host: Host, message: SlotMessage): void {
  const { seat, height, round } = message;
  const book = heightBook(world.oracle, height);
  const own = seatAt(world, height, host);
  if (own < 0) fail("S15", `host ${host.index} signs at height ${height}, whose set lacks it`);
  if (seat !== own) fail("S5", `host ${host.index} stored a vote of seat ${seat}`);
  const key = `${seat}/${round}/${kindOf(message)}`;
  judgeRevived(world, host, height, key);
  const value = sayingOf(message);
  const before = book.slots.get(key);
  if (before !== undefined && before !== value)
    fail("S5", `seat ${seat} signed ${before} and ${value} in ${height}/${key}`);
  book.slots.set(key, value);
  if (message.type === "propose") return;
  const what = message.type === "nullify" ? `nullify/${round}` : `${message.type}/${round}/${message.blockId}`;
  book.votes.set(what, (book.votes.get(what) ?? 0) | (1 << seat));
  if (message.type === "finality") judgeSkippedVotes(world, height, round, book.votes.get(what) ?? 0);
  if (
    host.role === "newcomer" &&
    world.config.amendments?.rotation &&
    world.hosts.some(({ gone, seat }) => gone && seat !== null)
  )
    mark(world, "a rotated key voted while other validators had failed");
}

/** S5, P36: a key that was restored with an empty store signs only above every height that its lost store had reached. */
export function judgeRestored(world: World, { index, lostHeight }: Host, { height }: SlotMessage): void {
  if (lostHeight === null) return;
  if (height <= lostHeight)
    fail("S5", `host ${index} signs at height ${height} with a restored key, whose lost store was at ${lostHeight}`);
  mark(world, "a restored key voted again");
}

/** S5: checks a message that a host sends. */
export function judgeSent(world: World, host: Host, message: WireMessage): void {
  if (message.type === "proposal") onProposalSeen(world, message.bundle);
  const vote = message.type === "vote" ? message.vote : message.type === "proposal" ? message.bundle.proposal : null;
  if (vote === null || vote.seat !== seatAt(world, vote.height, host) || !isCorrect(host)) return;
  const { seat, height, round } = vote;
  const book = heightBook(world.oracle, height);
  const where = `${height}/${round}/${kindOf(vote)}`;
  if (book.slots.get(`${seat}/${round}/${kindOf(vote)}`) !== sayingOf(vote))
    fail("S5", `seat ${seat} said ${sayingOf(vote)} in ${where}, which it never stored`);
  if (world.oracle.requests.forgotten.has(`${height}/${seat}/${round}/${kindOf(vote)}`)) return;
  if (finalIn(host, height) !== null || height < host.disk.voteFloor) return;
  const slot = slotKey({ height, round, kind: kindOf(vote) });
  // The disk reports this slot as damaged (P17), so the vote was signed earlier and has come back from a peer.
  if (host.disk.damaged.has(slot)) return;
  if (host.disk.slots.get(slot)?.type !== vote.type) fail("S5", `seat ${seat} said ${where} before it was durable`);
  judgeBasis(world, host, vote);
}

/** Records any proposal that is sent, since others may attest it. */
export function onProposalSeen({ oracle, config }: World, { proposal, header, txIds }: ProposalBundle): void {
  const book = heightBook(oracle, proposal.height);
  if (config.window !== undefined && !book.contents.has(proposal.blockId)) book.contents.set(proposal.blockId, txIds);
  noteProposal(book, proposal, header.round);
}

/** P16: the block and the certificates that justify a vote are stored durably with the vote. */
function judgeBasis({ oracle }: World, { disk, index }: Host, vote: SlotMessage): void {
  const { height, round, seat } = vote;
  const certificates = [...disk.certificates.values()].filter((held) => held.height === height);
  if (vote.type === "propose" || vote.type === "attest") {
    const candidate = [...disk.candidates.values()].find(({ blockId }) => blockId === vote.blockId);
    if (candidate?.body.length !== candidate?.txIds.length || candidate === undefined)
      fail("S5", `seat ${seat} said ${vote.type} in ${height}/${round} without the block durable`);
  }
  if (vote.type === "finality" && !certificates.some((held) => held.type === "attest" && held.round === round))
    fail("S5", `seat ${seat} voted for finality in ${height}/${round} without its certificate durable`);
  const leads = ({ type, round: at }: (typeof certificates)[number]): boolean =>
    type === "nullify" ? at === round - 1 : type === "attest" && (at === round || at === round - 1);
  // P43: a later promise replaces the stored revival, and the host may still repeat its vote.
  const isRevived = oracle.requests.opened.has(`${index}/${height}/${round}`) && round <= (disk.revival?.round ?? 0);
  if (inEra(round) > 0 && !isRevived && !certificates.some(leads))
    fail("S5", `seat ${seat} voted in ${height}/${round} without what led there durable`);
}

/** S5: no signed slot at or above the vote floor is missing from the disk, except those it reports as damaged. */
export function judgeMemory(world: World, host: Host): void {
  const { disk } = host;
  const height = disk.blocks.length + 1;
  for (const at of [height - 1, height]) {
    const book = world.oracle.heights.get(at);
    if (book === undefined || at < disk.voteFloor) continue;
    const seat = seatAt(world, at, host);
    for (const [where, value] of book.slots) {
      const [by, round, kind] = where.split("/") as [string, string, "propose" | "attest" | "resolve"];
      const key = slotKey({ height: at, round: Number(round), kind });
      if (world.oracle.requests.forgotten.has(`${at}/${where}`)) continue;
      if (Number(by) === seat && !disk.slots.has(key) && !disk.damaged.has(key))
        fail("S5", `seat ${by} signed ${value} in ${at}/${round}, its floor is ${disk.voteFloor}, and it is gone`);
    }
  }
}

/** P17: a validator that receives its own vote and does not remember it must stop voting until voting is safe again. */
export function judgeForgetful(world: World, host: Host, input: NodeInput, { forgotten }: Seen): void {
  const core = host.node?.core;
  if (!forgotten || core === undefined || input.type !== "message") return;
  // P43: a revival has skipped the rounds of the forgotten votes.
  const { height = 0, round = 0 } = input.message.type === "vote" ? input.message.vote : {};
  if (core.revival !== undefined && height <= core.revival.height + 1 && round < core.revival.round) return;
  if (core.seat !== null && core.mode.type === "active")
    fail(
      "S5",
      `host ${host.index} was shown a vote of its own that it has forgotten, and goes on voting at ${world.nowMs} ms`,
    );
}
