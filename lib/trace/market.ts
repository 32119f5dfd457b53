/**
 * A constant-product market whose state is a function of the log. It shows what a proposer gains by choosing the order,
 * and has no balances, fees or price limits. A swap is a line of text, such as `swap visitor buy 1000 in lab-7`.
 */

export const MARKET_NAMESPACE = 1_000_001;

/** Each market starts with this many coins and as many tokens, so a new name gives a known price. */
export const FIRST_RESERVE = 10_000;

export interface Swap {
  readonly market: string;
  readonly trader: string;
  /** `buy` pays coins for tokens, and `sell` pays tokens for coins. */
  readonly direction: "buy" | "sell";
  /** What the trader pays. `all` stands for the proceeds of the trader's previous swap, if it went the other way. */
  readonly amount: number | "all";
}

export interface Reserves {
  readonly coins: number;
  readonly tokens: number;
}

export interface Trade {
  readonly swap: Swap;
  readonly before: Reserves;
  readonly paid: number;
  readonly received: number;
}

export const FIRST_RESERVES: Reserves = { coins: FIRST_RESERVE, tokens: FIRST_RESERVE };

const SWAP = /^swap ([\w-]{1,32}) (buy|sell) (all|[1-9]\d{0,8}) in ([\w-]{1,32})$/;
/** No payload that matches `SWAP` is longer. */
const SWAP_BYTES_MAX = 88;

export const swapText = ({ trader, direction, amount, market }: Swap): string =>
  `swap ${trader} ${direction} ${amount} in ${market}`;

export const swapPayload = (swap: Swap): Uint8Array<ArrayBuffer> =>
  Uint8Array.from(swapText(swap), (letter) => letter.charCodeAt(0));

/** Returns the swap in a transaction, or null if the transaction is anything else. */
export function swapIn({
  namespace,
  payload,
}: {
  readonly namespace: number;
  readonly payload: Uint8Array;
}): Swap | null {
  if (namespace !== MARKET_NAMESPACE || payload.length > SWAP_BYTES_MAX) return null;
  const [, trader, direction, amount, market] = SWAP.exec(String.fromCharCode(...payload)) ?? [];
  if (trader === undefined || market === undefined) return null;
  return {
    market,
    trader,
    direction: direction === "buy" ? "buy" : "sell",
    amount: amount === "all" ? "all" : Number(amount),
  };
}

/** The proceeds of paying `paid`, rounded down so that the product of the reserves never falls. */
export function proceedsOf({ coins, tokens }: Reserves, direction: Swap["direction"], paid: number): number {
  const [into, outOf] = direction === "buy" ? [coins, tokens] : [tokens, coins];
  return Number((BigInt(outOf) * BigInt(paid)) / BigInt(into + paid));
}

/** Executes swaps in log order. The list must include every earlier swap of each market that it names. */
export function tradesOf(swaps: readonly Swap[]): Trade[] {
  const reserves = new Map<string, Reserves>();
  const latest = new Map<string, Trade>();
  return swaps.map((swap) => {
    const { market, trader, direction, amount } = swap;
    const before = reserves.get(market) ?? FIRST_RESERVES;
    const previous = latest.get(`${market} ${trader}`);
    const held = previous === undefined || previous.swap.direction === direction ? 0 : previous.received;
    const paid = amount === "all" ? held : amount;
    const received = proceedsOf(before, direction, paid);
    const [coins, tokens] = direction === "buy" ? [paid, -received] : [-received, paid];
    reserves.set(market, { coins: before.coins + coins, tokens: before.tokens + tokens });
    const trade = { swap, before, paid, received };
    latest.set(`${market} ${trader}`, trade);
    return trade;
  });
}
