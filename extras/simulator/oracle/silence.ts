/**
 * P44: the oracle's own marks of silent leaders, for each host, from the votes, commitments and Status messages that the host
 * has taken. L19: the host has exactly these marks, and skips the rounds of marked leaders without waiting.
 */

import { instantOf } from "@/extras/simulator/world/clock";
import { type Host, mark, type World } from "@/extras/simulator/world/world";
import type { Seat } from "@/lib/protocol/chain/ids";
import type { NodeInput, NodeNote } from "@/lib/validator/machine/state/effect";
import { drawOf, inEra } from "./ownCodec";
import { paramsAt, seatAt, setAt, sizeAt } from "./setBooks";
import type { SeenRound, SilenceBook } from "./silenceBook";
import { fail, hostBook } from "./state";

const SKIPPED_ROUNDS_MAX = 16;
const LAG_MAX = 16;
const LAG_TICKS_MAX = 4;

/** Call before the host gets the input. */
export function noteStatus(world: World, host: Host, input: NodeInput): void {
  const core = host.node?.core;
  if (core === undefined || input.type !== "message" || input.message.type !== "status") return;
  const { silence, height: own } = hostBook(world.oracle, host.index);
  const { height, voteFloor } = input.message.status;
  const seat = core.peers.get(input.from)?.seat ?? null;
  if (seat === null || voteFloor > height) return;
  if (core.mode.type === "stopped" || own <= (host.checkpoint?.height ?? 0)) return;
  const since = tickOf(world, host, own) - LAG_TICKS_MAX;
  const isRecent = [...(silence.marks.get(seat) ?? [])].some(([left, tick]) => left <= height && tick >= since);
  if (isRecent || own - height <= LAG_MAX) clear(world, silence, seat);
  if (isRecent && own - height > LAG_MAX) silence.returned.set(seat, tickOf(world, host, own));
}

/** Call before the host gets the input. */
export function noteTimer(world: World, host: Host, input: NodeInput): void {
  const core = host.node?.core;
  if (core === undefined || input.type !== "timer" || input.timer.type !== "consensus") return;
  const { kind, height, round, entry } = input.timer.timer;
  const book = hostBook(world.oracle, host.index);
  if (height !== book.height || round !== book.round || entry !== core.current.entry) return;
  if (core.mode.type === "stopped") return;
  const { silence } = book;
  if (
    kind !== "clearing" ||
    core.seat === null ||
    ![...silence.marks.keys()].some((seat) => silence.markedAt.get(seat) === height)
  )
    return;
  const voters = [...silence.rounds.values()].flatMap((seen) => (seen.height === height ? [...seen.voters] : []));
  for (let seat = 0; seat < sizeAt(world, height); seat++)
    if (seat !== core.seat && !voters.includes(seat) && addMark(world, host, seat))
      mark(world, "an absent validator was marked before its turn");
}

/** False if the seat has a mark, or has just returned. */
function addMark(world: World, host: Host, seat: Seat): boolean {
  const { silence, height } = hostBook(world.oracle, host.index);
  const isReturning = tickOf(world, host, height) - (silence.returned.get(seat) ?? -Infinity) <= LAG_TICKS_MAX;
  if (isReturning || silence.marks.has(seat)) return false;
  silence.marks.set(seat, new Map());
  silence.markedAt.set(seat, height);
  silence.markedMs.set(seat, instantOf(world, host).monotonicMs);
  return true;
}

const tickOf = (world: World, host: Host, height: number): number =>
  Math.floor((2 * instantOf(world, host).monotonicMs) / paramsAt(world, height).roundMs);

/** Call before the note of a new round has changed the host's book. */
export function noteSilence(world: World, host: Host, note: NodeNote): void {
  const { silence } = hostBook(world.oracle, host.index);
  switch (note.type) {
    case "counted":
      if (note.kind === "nullify") seenOf(silence, note).nullifiers.add(note.seat);
      seenOf(silence, note).voters.add(note.seat);
      return clear(world, silence, note.seat);
    case "drawn":
      seenOf(silence, note).proposer = note.proposer;
      return clear(world, silence, note.committer);
    case "proposed":
      seenOf(silence, note).hasBlock = true;
      return;
    case "certified":
      if (note.certificate.type === "attest") seenOf(silence, note.certificate).hasBlock = true;
      if (note.certificate.type === "nullify") seenOf(silence, note.certificate).reasons = note.certificate.reasons;
      return;
    case "entered":
      return onEntered(world, host, note);
    default:
      return;
  }
}

function onEntered(world: World, host: Host, note: Extract<NodeNote, { type: "entered" }>): void {
  const book = hostBook(world.oracle, host.index);
  const { silence, height } = book;
  if (note.cause === "nullified") {
    if (silentLeader(world, host) !== null) book.skipped++;
    const [leader, seen] = [awaitedLeader(world, host), seenOf(silence, book)];
    const own = host.node?.core.seat;
    const isMissed = own === null && seen.proposer === null && seen.reasons?.includes(2);
    const isSilent = leader !== null && leader !== own && seen.reasons !== null && !seen.nullifiers.has(leader);
    if (isSilent && !isMissed) addMark(world, host, leader);
  }
  if (note.height !== height) {
    if (height > 0 && setAt(world.oracle, note.height) !== setAt(world.oracle, height)) {
      silence.marks.clear();
      silence.returned.clear();
    }
    for (const passed of silence.marks.values()) passed.set(height, tickOf(world, host, height));
    for (const [key, seen] of silence.rounds) if (seen.height < note.height) silence.rounds.delete(key);
  }
  silence.isIdle = note.idleMs > paramsAt(world, note.height).idleMs;
  if (inEra(note.round) >= SKIPPED_ROUNDS_MAX && silence.marks.size > 0)
    mark(world, "round 16 was reached with a silent leader");
}

const skipsRoundZero = (world: World, { index }: Host, height: number): boolean =>
  paramsAt(world, height).clearingMs === 0 || (((world.config.skipping ?? 0) >> index) & 1) === 1;

function clear(world: World, { marks }: SilenceBook, seat: Seat): void {
  if (marks.delete(seat)) mark(world, "a silent leader was heard again");
}

function seenOf({ rounds }: SilenceBook, { height, round }: { height: number; round: number }): SeenRound {
  const key = `${height}/${round}`;
  const seen = rounds.get(key) ?? {
    height,
    proposer: null,
    hasBlock: false,
    reasons: null,
    nullifiers: new Set(),
    voters: new Set(),
  };
  rounds.set(key, seen);
  return seen;
}

function awaitedLeader(world: World, host: Host): Seat | null {
  const book = hostBook(world.oracle, host.index);
  const { hasBlock, proposer } = seenOf(book.silence, book);
  if (hasBlock || book.proposed.has(book.round)) return null;
  return proposer ?? drawOf(world, book.height, book.round)?.committer ?? null;
}

/** The leader against whose mark the host may nullify its current round at once; null if there is none. */
export function skippedLeader(world: World, host: Host): Seat | null {
  const { silence, height, round } = hostBook(world.oracle, host.index);
  const [leader, current] = [silentLeader(world, host), host.node?.core.current];
  if (leader !== null && current?.phase.clearing && silence.markedMs.get(leader) === current.enteredAtMs) return null;
  return inEra(round) > 0 || skipsRoundZero(world, host, height) ? leader : null;
}

function silentLeader(world: World, host: Host): Seat | null {
  const { silence, round } = hostBook(world.oracle, host.index);
  if (silence.marks.size === 0 || silence.isIdle || inEra(round) >= SKIPPED_ROUNDS_MAX) return null;
  const leader = awaitedLeader(world, host);
  return leader !== null && silence.marks.has(leader) ? leader : null;
}

/** L19, after each input. */
export function judgeSilence(world: World, host: Host): void {
  const core = host.node?.core;
  const { marks } = hostBook(world.oracle, host.index).silence;
  if (core === undefined || marks.size + core.bySeat.silent.length === 0) return;
  const { height, round, rounds, decision } = core.current;
  const seats = core.bySeat.silent.map(({ seat }) => seat);
  if (seats.length !== marks.size || seats.some((seat) => !marks.has(seat)))
    fail("L19", `host ${host.index} skips seats [${seats}], but seats [${[...marks.keys()]}] are silent`);
  const isVoting = core.seat !== null && core.mode.type === "active" && core.voteFloor <= height && !core.revival;
  if (isVoting && decision === null && skippedLeader(world, host) !== null && !rounds.get(round)?.mine.resolved)
    fail("L19", `seat ${seatAt(world, height, host)} waits in ${height}/${round} for a leader that is silent`);
}
