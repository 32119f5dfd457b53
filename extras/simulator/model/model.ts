/**
 * A model of the voting rules for exhaustive search: four seats of which one is faulty, two blocks, and a few rounds of
 * one height. It is written from the rules (P7 – P12, P16, P17) and not from the code, so that a mistake in either
 * shows as a difference. modelSearch.ts visits all states. The simulator covers links, clocks, bodies and heights.
 *
 * The model omits the following, and misses no violation by doing so:
 * - Delivery. Rules ask only whether a certificate is known, never whether it is unknown, and any message may be late.
 * So a seat may or may not act on any certificate that exists, and the state is just what has been signed.
 * - The faulty seat's state. That seat signs everything at any time, so a certificate exists once q − 1 other seats
 * have signed it.
 * - The choice of proposer. Every proposer is faulty: in every round it offers each seat any block that P8 allows.
 * - More blocks. Given two final blocks, call one A and all other blocks B. Every step of the full run is then a step
 * of the model.
 */

export interface Model {
  /** The number of rounds in which seats vote, at most {@link ROUNDS_MAX}. A run ends in the round after them. */
  readonly rounds: number;
  readonly bug: ModelBug | null;
}

/** Violations of the rules, each of which the search must find. */
export const MODEL_BUGS = [
  "nullify after a finality vote",
  "finality vote after nullifying",
  "fresh block without nullifications",
  "carried block without nullifications",
  "two attestations in a round",
  "finality vote without an attestation certificate",
  "quorum q − 1",
  "votes lost on restart",
] as const;
export type ModelBug = (typeof MODEL_BUGS)[number];

/**
 * The state of a correct seat: 2 bits for its round, and for each round 2 bits for its attestation and 3 bits for its
 * nullification or finality vote.
 */
export type SeatWord = number;
/** The three correct seats. */
export type TableState = readonly [SeatWord, SeatWord, SeatWord];

export interface Step {
  readonly seat: number;
  readonly says: string;
  readonly to: TableState;
}

export const ROUNDS_MAX = 3;
/** The quorum of four seats. */
const QUORUM = 3;
const LIARS = 1;
const BLOCKS = ["A", "B"] as const;

const ROUND_BITS = 2;
const BITS_A_ROUND = 5;
export const WORD_BITS = ROUND_BITS + ROUNDS_MAX * BITS_A_ROUND;

/** Within the five bits of a round: attested A, attested B, nullified, finality A, finality B. */
const ATTESTED = [1, 2] as const;
const NULLIFIED = 4;
const FINALITY = [8, 16] as const;
const ANY_ATTESTED = 3;
const ANY_FINALITY = 24;

export const FIRST_STATE: TableState = [0, 0, 0];

const roundOf = (word: SeatWord): number => word & 3;
const shiftOf = (round: number): number => ROUND_BITS + BITS_A_ROUND * round;
const votesOf = (word: SeatWord, round: number): number => (word >> shiftOf(round)) & 31;
const withVote = (word: SeatWord, round: number, vote: number): SeatWord => word | (vote << shiftOf(round));
const inRound = (word: SeatWord, round: number): SeatWord => (word & ~3) | round;

/** Whether a certificate can exist: enough correct seats signed, and faulty ones sign everything. */
function exists(model: Model, state: TableState, round: number, vote: number): boolean {
  let signers = LIARS;
  for (const word of state) if ((votesOf(word, round) & vote) !== 0) signers++;
  return signers >= (model.bug === "quorum q − 1" ? QUORUM - 1 : QUORUM);
}

/** The safety property that this state violates; null: none. */
export function brokenPromise(model: Model, state: TableState): string | null {
  const final = [false, false];
  for (let round = 0; round < model.rounds; round++)
    for (const [block, vote] of FINALITY.entries()) {
      if (!exists(model, state, round, vote)) continue;
      if (exists(model, state, round, NULLIFIED))
        return `round ${round} has a finality and a nullification certificate`;
      final[block] = true;
    }
  return final[0] === true && final[1] === true ? "A and B are both final" : null;
}

/** All steps that are possible in a state. */
export function stepsFrom(model: Model, state: TableState): Step[] {
  const steps: Step[] = [];
  for (const [seat, word] of state.entries())
    for (const [says, next] of movesOf(model, state, word))
      if (next !== word) steps.push({ seat, says, to: withWord(state, seat, next) });
  return steps;
}

const withWord = ([a, b, c]: TableState, seat: number, word: SeatWord): TableState =>
  seat === 0 ? [word, b, c] : seat === 1 ? [a, word, c] : [a, b, word];

type Move = readonly [says: string, next: SeatWord];

function movesOf(model: Model, state: TableState, word: SeatWord): Move[] {
  return [...votingMoves(model, state, word), ...enteringMoves(model, state, word), ...restartMoves(model, word)];
}

function votingMoves(model: Model, state: TableState, word: SeatWord): Move[] {
  const { bug } = model;
  const round = roundOf(word);
  if (round >= model.rounds) return [];
  const votes = votesOf(word, round);
  const moves: Move[] = [];
  for (const [block, name] of BLOCKS.entries()) {
    const attest = ATTESTED[block as 0 | 1];
    const finality = FINALITY[block as 0 | 1];
    // P8: the seat has neither attested nor nullified in this round.
    const spent = bug === "two attestations in a round" ? attest : ANY_ATTESTED;
    if ((votes & (spent | NULLIFIED)) === 0 && mayAttest(model, state, round, attest))
      moves.push([`attests ${name} in ${round}`, withVote(word, round, attest)]);
    // P9: the current round has an attestation certificate, and the seat has not nullified it.
    const resolved = bug === "finality vote after nullifying" ? ANY_FINALITY : ANY_FINALITY | NULLIFIED;
    const certified = bug === "finality vote without an attestation certificate" || exists(model, state, round, attest);
    if ((votes & resolved) === 0 && certified)
      moves.push([`votes for finality of ${name} in ${round}`, withVote(word, round, finality)]);
  }
  // P10: a deadline may pass at any time, and a seat that has attested may still nullify.
  const resolved = bug === "nullify after a finality vote" ? NULLIFIED : ANY_FINALITY | NULLIFIED;
  if ((votes & resolved) === 0) moves.push([`nullifies ${round}`, withVote(word, round, NULLIFIED)]);
  return moves;
}

/**
 * P8: a seat may attest a fresh block if all earlier rounds are nullified, and a carried block if all rounds since its
 * attestation certificate are nullified.
 */
function mayAttest(model: Model, state: TableState, round: number, attest: number): boolean {
  for (let before = round - 1; before >= 0; before--) {
    if (exists(model, state, before, attest)) return true;
    if (!exists(model, state, before, NULLIFIED)) {
      if (model.bug === "fresh block without nullifications") return true;
      if (model.bug !== "carried block without nullifications") return false;
      return Array.from({ length: before }, (_, v) => v).some((v) => exists(model, state, v, attest));
    }
  }
  return true;
}

/** P11. The grace and the deadline of a round that has an attestation certificate may pass at any time. */
function enteringMoves(model: Model, state: TableState, word: SeatWord): Move[] {
  const at = roundOf(word);
  const moves: Move[] = [];
  for (let round = at; round < model.rounds; round++) {
    if (exists(model, state, round, NULLIFIED))
      moves.push([`enters ${round + 1}: ${round} is nullified`, inRound(word, round + 1)]);
    if (ATTESTED.every((attest) => !exists(model, state, round, attest))) continue;
    const next = round === at ? round + 1 : round;
    moves.push([`enters ${next}: a block of ${round} is attested`, inRound(word, next)]);
  }
  return moves;
}

/**
 * P17: a restart keeps the seat's votes and the certificates they rest on, but not a round in which it has not voted.
 */
function restartMoves(model: Model, word: SeatWord): Move[] {
  if (model.bug === "votes lost on restart") return [["restarts and remembers nothing", 0]];
  let round = 0;
  for (let k = 0; k < model.rounds; k++) if (votesOf(word, k) !== 0) round = k;
  return round < roundOf(word) ? [[`restarts in ${round}`, inRound(word, round)]] : [];
}

/** The seat's state with A and B exchanged: no rule distinguishes them. */
export function mirrored(word: SeatWord): SeatWord {
  let image = roundOf(word);
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const votes = votesOf(word, round);
    const swapped = (votes & NULLIFIED) | ((votes & 9) << 1) | ((votes & 18) >> 1);
    image = withVote(image, round, swapped);
  }
  return image;
}
