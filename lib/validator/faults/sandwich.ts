/** A sandwich: one trader swaps just before a victim, in the same direction, and swaps back just after the victim. */
import { proceedsOf, type Swap, type Trade } from "@/lib/trace/market";

export interface Sandwich {
  readonly front: Trade;
  readonly victim: Trade;
  readonly back: Trade;
  /** What the victim would have received without the first swap. */
  readonly expected: number;
  /** How much less the victim received. */
  readonly lost: number;
  /** What the attacker got back, less what it paid. */
  readonly gain: number;
}

/** The attacker pays this many times the victim's amount. */
const STAKE = 2;
const AMOUNT_MAX = 999_999_999;

/** The attacker's swaps before and after the victim's. They need no knowledge of the reserves. */
export function sandwichAround({ market, direction, amount }: Swap, trader: string): readonly [Swap, Swap] {
  const stake = amount === "all" ? 1_000 : Math.min(AMOUNT_MAX, STAKE * amount);
  return [
    { market, trader, direction, amount: stake },
    { market, trader, direction: direction === "buy" ? "sell" : "buy", amount: "all" },
  ];
}

/** Returns the sandwich around `trades[index]`, or null if its neighbours in the same market do not form one. */
export function sandwichAt(trades: readonly Trade[], index: number): Sandwich | null {
  const victim = trades[index];
  if (victim === undefined) return null;
  const { market, trader, direction } = victim.swap;
  const front = trades.findLast(({ swap }, at) => at < index && swap.market === market);
  const back = trades.find(({ swap }, at) => at > index && swap.market === market);
  if (front === undefined || back === undefined) return null;
  if (front.swap.trader === trader || front.swap.trader !== back.swap.trader) return null;
  if (front.swap.direction !== direction || back.swap.direction === direction) return null;
  const expected = proceedsOf(front.before, direction, victim.paid);
  return { front, victim, back, expected, lost: expected - victim.received, gain: back.received - front.paid };
}
