/** Draws situations from a seed, to cover the combinations that nobody has written down. */

import { randomStream, shuffled } from "@/extras/simulator/world/random";
import { present } from "@/lib/base/assert";
import { PRESETS } from "@/lib/protocol/chain/params";
import { apart, bringBack, healEverywhere, injectEverywhere, loadForBlocks, takeAway } from "./actions";
import type { Situation } from "./situations";
import type { Table } from "./table";

/** A value that is listed twice is drawn twice as often. Large tables are rare, because they cost the most CPU time. */
export const DIMENSIONS = {
  seats: [4, 4, 4, 4, 4, 4, 4, 5, 5, 6, 7, 7, 7, 8, 10, 10, 10, 13, 19, 30],
  pace: ["fast", "fast", "fast", "live", "live", "steady", "lecture"],
  /** The mean delay between two validators, one way. */
  farMs: [3, 25, 80, 200],
  /** In percent. */
  loss: [0, 0, 0, 5, 10],
  /** Each validator's uplink in Mbit/s, or 0 for no limit. */
  megabits: [0, 0, 20, 3],
  load: ["light", "busy", "large"],
  /** "most" is as many validators as the table tolerates. */
  away: ["none", "none", "none", "one", "most"],
  change: ["delay begins", "delay begins", "delay ends", "loss begins", "one leaves", "one returns", "burst"],
} as const;

export type Traits = { readonly [K in keyof typeof DIMENSIONS]: (typeof DIMENSIONS)[K][number] };

export interface Drawn extends Situation {
  readonly traits: Traits;
}

const COUNT = 100;
const DELAY = { type: "delay", delayMs: 1_000 } as const;
const LOSS = { type: "loss", percent: 10 } as const;

/** Each dimension is dealt like a deck of cards, so that every draw has each value about equally often. */
export function drawSituations(seed: number): readonly Drawn[] {
  function deal<T>(name: string, values: readonly T[]): () => T {
    const repeated = apart(COUNT).map((at) => values[at % values.length]);
    const deck = shuffled(randomStream(seed, name), repeated);
    return () => present(deck.pop(), "a value for each situation");
  }
  const decks = Object.entries(DIMENSIONS).map(([name, values]) => [name, deal<unknown>(name, values)] as const);
  return apart(COUNT).map((at) =>
    situationOf(at + 1, Object.fromEntries(decks.map(([name, next]) => [name, next()])) as Traits),
  );
}

/** The table gets used to its conditions, and is measured from the sudden change on. */
function situationOf(number: number, traits: Traits): Drawn {
  const { seats, pace, farMs, megabits, change } = traits;
  const uplink = megabits === 0 ? {} : { megabits };
  // The CPU time of a block grows with the square of the seats.
  const blocks = Math.max(6, Math.round(120 / seats));
  return {
    name: nameOf(number, traits),
    traits,
    setup: { seats, pace, farMs, sites: apart(seats), delay: number % 2 === 0 ? "uniform" : "constant", ...uplink },
    prepare(table) {
      const { absent } = rolesAt(table, traits);
      injectLoss(table, traits);
      if (change === "delay ends") injectEverywhere(table, DELAY);
      takeAway(table, ...absent.slice(change === "one leaves" ? 1 : 0));
      load(table, traits, Math.ceil(blocks / 2));
    },
    play(table) {
      CHANGES[change](table, traits);
      load(table, traits, blocks);
    },
    limits: {},
  };
}

const CHANGES: Readonly<Record<Traits["change"], (table: Table, traits: Traits) => void>> = {
  "delay begins": (table) => injectEverywhere(table, DELAY),
  "delay ends"(table, traits) {
    healEverywhere(table);
    injectLoss(table, traits);
  },
  "loss begins": (table) => injectEverywhere(table, LOSS),
  "one leaves": (table, traits) => takeAway(table, rolesAt(table, traits).mover),
  "one returns": (table, traits) => bringBack(table, rolesAt(table, traits).mover),
  burst: (table, traits) => table.submit(rolesAt(table, traits).anyClient(), 60_000, 5),
};

/** The validator that leaves or returns is the first of the absent ones, so the table always has a quorum. */
function rolesAt(table: Table, { seats, away, change }: Traits) {
  const least = change === "one leaves" || change === "one returns" ? 1 : 0;
  const count = Math.max(least, { none: 0, one: 1, most: Math.floor((seats - 1) / 3) }[away]);
  const order = shuffled(randomStream(table.world.seed, "absent"), apart(seats));
  const anyClient = (): number => present(order[count + table.any(seats - count)], "a validator that stays");
  return { absent: order.slice(0, count), mover: present(order[0], "a seat"), anyClient };
}

function injectLoss(table: Table, { loss }: Traits): void {
  if (loss > 0) injectEverywhere(table, { type: "loss", percent: loss });
}

/** The rate follows the pace, so that a slow pace does not cost more CPU time. */
function load(table: Table, traits: Traits, blocks: number): void {
  const { anyClient } = rolesAt(table, traits);
  const perSecond = ((traits.load === "busy" ? 4 : 1) * 1_000) / PRESETS[traits.pace].roundMs;
  // Every peer gets each transaction, so a fixed size would overload the thin uplinks of a large table for good.
  const bytes = traits.load === "large" ? Math.round(120_000 / traits.seats) : 250;
  loadForBlocks(table, blocks, perSecond, () => table.submit(anyClient(), bytes));
}

const nameOf = (number: number, { seats, pace, farMs, loss, megabits, load, away, change }: Traits): string =>
  [
    `${number}: ${seats} seats, ${pace}, ${farMs} ms`,
    ...(loss === 0 ? [] : [`${loss} % loss`]),
    ...(megabits === 0 ? [] : [`${megabits} Mbit/s`]),
    `${load} load`,
    ...(away === "none" ? [] : [`${away} away`]),
    change,
  ].join(", ");
