/** Finds attacks in the log of a sandbox's pool, and presents them. The scenario and the measurement judge a swap alike. */

import type { Exhibit } from "@/lib/scenarios/scenario";
import type { PoolEntry } from "@/lib/validator/port/pool";

type Entries = readonly PoolEntry[];

/** True if the attacker's buy is the last trade before the swap, and its sell is the first trade after the swap. */
export function isSurrounded(entries: Entries, { index }: PoolEntry): boolean {
  const trades = entries.filter(({ outcome }) => outcome === "executed");
  const [front, back] = [trades.findLast((it) => it.index < index), trades.find((it) => it.index > index)];
  return front?.sender === "attacker" && front.kind === "buy" && back?.sender === "attacker" && back.kind === "sell";
}

export const isSandwiched = (entries: Entries, swap: PoolEntry): boolean =>
  swap.outcome === "executed" && isSurrounded(entries, swap);

/** The later entry with the same bytes. */
export const replayOf = (entries: Entries, { hash, index }: PoolEntry): PoolEntry | undefined =>
  entries.find((it) => it.hash === hash && it.index > index);

/** The gas that the proposer burned before the swap, in the same table block. */
export const burnedBefore = (entries: Entries, { height, index }: PoolEntry): number =>
  sum(entries, (it) => (it.kind === "burn" && it.height === height && it.index < index ? it.gasUsed : 0));

/** The entries of the table blocks that hold the swap and its replay. */
export const around = (entries: Entries, swap: PoolEntry): Entries =>
  entries.filter(({ height }) => height === swap.height || height === replayOf(entries, swap)?.height);

/** The ether that the attacker has won, after the fees of the pool and of the chain. */
export const gainIn = (entries: Entries): number =>
  sum(entries, (it) => (it.sender === "attacker" ? (it.kind === "sell" ? it.ether : -it.ether) - it.feeEther : 0));

const sum = (entries: Entries, amountOf: (entry: PoolEntry) => number): number =>
  entries.reduce((total, entry) => total + amountOf(entry), 0);

export const figure = (value: number): string =>
  value.toLocaleString("en-US", value < 100 ? { maximumSignificantDigits: 3 } : { maximumFractionDigits: 0 });

/** What the swap and its replay have cost the visitor and the attacker. */
export function exhibitOf(title: string, note: string, all: Entries, swap: PoolEntry): Exhibit {
  const entries = around(all, swap);
  const executed = entries.find(({ hash, outcome }) => hash === swap.hash && outcome === "executed");
  const [lost, gain] = [executed === undefined ? 0 : swap.quotedTokens - executed.tokens, gainIn(entries)];
  const tone = lost > 0 ? "bad" : "good";
  const received = executed === undefined ? "Not executed" : `${figure(executed.tokens)} tokens`;
  return {
    title,
    note,
    figures: [
      { label: "Expected", value: `${figure(swap.quotedTokens)} tokens`, tone: "plain" },
      { label: "Received", value: received, tone: executed === undefined ? "plain" : tone },
      { label: "You lost", value: `${figure(lost)} tokens`, tone },
      {
        label: gain > 0 ? "The proposer gained" : "The proposer lost",
        value: `${figure(Math.abs(gain))} ether`,
        tone: gain > 0 ? "bad" : "good",
      },
    ],
    // The first burn of a block stands for all of them.
    entries: entries
      .filter((it) => it.kind !== "burn" || burnedBefore(entries, it) === 0)
      .map((it) => ({ index: it.index, text: textOf(entries, it), isOwn: it.sender === "visitor" })),
  };
}

function textOf(entries: Entries, entry: PoolEntry): string {
  const { sender, kind, outcome, ether, tokens, isSealed } = entry;
  if (kind === "burn")
    return `The proposer burned ${figure(burnedBefore(entries, { ...entry, index: Number.POSITIVE_INFINITY }))} gas`;
  if (outcome !== "executed") {
    const what = sender === "attacker" ? "The proposer's swap" : isSealed ? "Your sealed swap" : "A copy of your swap";
    return outcome === "reverted" ? `${what} reverted` : `${what} was skipped: ${outcome.replaceAll("-", " ")}`;
  }
  const amounts = [`${figure(ether)} ether`, `${figure(tokens)} tokens`];
  return `${sender === "visitor" ? "You" : "The proposer"} paid ${(kind === "buy" ? amounts : amounts.toReversed()).join(" for ")}`;
}
