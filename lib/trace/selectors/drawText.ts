/** The draw of a round with its numbers (P4 to P6): in three sentences, and as the parts of a headline. */
import { withSeat } from "@/lib/base/format";
import { committerOf, drawModulus } from "@/lib/protocol/chain/delegation";
import type { TableView } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { ends } from "./hashes";
import { calledIn } from "./names";
import { asOf } from "./pastSeats";
import type { ShownRound } from "./shownRound";

export interface Draw {
  readonly height: number;
  readonly round: number;
  /** The random value, hexadecimal; null while it is not known here. */
  readonly beta: string | null;
}

/** Who committed and why; what the random value is; whom it draws. */
export function drawSentences(table: TableView, { height, round, beta }: Draw): readonly string[] {
  const modulus = drawModulus(table);
  const committer = committerOf(table, height, round);
  const who = withSeat(calledIn(table.validators, committer), committer);
  const turn =
    table.params.delegation === "fair"
      ? `height ${height} − 1 + round ${round}, mod ${modulus}, is ${committer}`
      : `round ${round}, mod ${modulus}, is ${committer}`;
  const first = `It was the turn of ${who} to commit: ${turn}.`;
  if (beta === null) return [first, "This tab has not received its random value, so no proposer is known."];
  const proposer = remainder(beta, modulus);
  return [
    first,
    `Its secret key yields exactly one 512-bit random value for this round: ${ends(beta)}.`,
    `That value mod ${modulus} is ${proposer}, so ${withSeat(calledIn(table.validators, proposer), proposer)} was drawn to propose.`,
  ];
}

export interface ShownDraw {
  readonly height: number;
  readonly committer: string;
  /** The first and last digits of the random value. */
  readonly value: string;
  readonly modulus: number;
  readonly seat: number;
  readonly proposer: string;
}

/** Null until the round's commitment has arrived. */
export function shownDraw(round: ShownRound | undefined, view: View): ShownDraw | null {
  if (round === undefined || round.drawn === null) return null;
  const { height, committer, drawn } = round;
  const { table } = asOf(view, height);
  if (table === null) return null;
  return {
    height,
    committer: calledIn(table.validators, committer),
    value: ends(drawn.beta),
    modulus: drawModulus(table),
    seat: drawn.proposer,
    proposer: calledIn(table.validators, drawn.proposer),
  };
}

/** P6: β is a big-endian integer of 64 bytes. */
const remainder = (beta: string, modulus: number): number => Number(BigInt(`0x${beta}`) % BigInt(modulus));
