/** A dishonest proposer sandwiches a readable swap, and cannot do so to the same swap in an envelope (P37 to P39). */

import { FIRST_RESERVE, FIRST_RESERVES, proceedsOf, type Trade, tradesOf } from "@/lib/trace/market";
import { type Sandwich, sandwichAt } from "@/lib/validator/faults/sandwich";
import { isTimeToSwap, liar, turnDishonest, visitor } from "./frontRunner";
import type { Act, Exhibit, Scenario, Scene } from "./scenario";
import { agree, always, finalAt, isSafe, name } from "./sight";
import type { LoggedSwap } from "./swaps";

const AMOUNT = 1_000;
const FULL_PRICE = proceedsOf(FIRST_RESERVES, "buy", AMOUNT);

const figure = (value: number): string => value.toLocaleString("en-US");

/** The IDs of the visitor's sealed or unsealed swaps, oldest first. */
function attempts({ told, sent }: Scene, sealed: boolean): string[] {
  const swaps = told.filter((act) => act.type === "swap");
  return sent.filter((_, at) => swaps[at]?.sealed === sealed).map(({ id }) => id);
}

interface Outcome {
  readonly own: LoggedSwap;
  readonly trade: Trade;
  /** All swaps of the visitor's market, and what each of them paid and received. */
  readonly logged: readonly LoggedSwap[];
  readonly trades: readonly Trade[];
  readonly sandwich: Sandwich | null;
}

/** What the log says of the latest attempt. Null unless that swap is in a late block of the dishonest proposer. */
function outcomeOf(scene: Scene, sealed: boolean): Outcome | null {
  const id = attempts(scene, sealed).at(-1);
  const swaps = scene.read?.swaps ?? [];
  const own = swaps.find((it) => it.id === id);
  const lateMs = (scene.view.table?.params.roundMs ?? 0) / 2;
  if (own === undefined || own.proposer !== liar(scene) || (own.afterParentMs ?? 0) < lateMs) return null;
  const logged = swaps.filter(({ swap }) => swap.market === own.swap.market);
  const trades = tradesOf(logged.map(({ swap }) => swap));
  const trade = trades[logged.indexOf(own)];
  return trade === undefined ? null : { own, trade, logged, trades, sandwich: sandwichAt(trades, logged.indexOf(own)) };
}

/**
 * Submits a swap while the dishonest validator is the proposer, and reads the log once the swap is final. If the swap
 * missed that validator's late block, it tries again in a new market. The price that a swap got never causes a retry.
 */
function swapping(scene: Scene, sealed: boolean): readonly Act[] {
  const { view, before, read } = scene;
  const seat = visitor(scene);
  const id = attempts(scene, sealed).at(-1);
  if (id !== undefined) {
    const to = finalAt(scene, { id });
    if (to === null || outcomeOf(scene, sealed) !== null) return [];
    const from = Math.max(1, before.tip.height);
    if (read?.to !== to) return [{ type: "readSwaps", seat, from, to, envelope: sealed ? id : null }];
  }
  if (view.height <= (read?.to ?? 0) || !isTimeToSwap(scene)) return [];
  const market = `lab-${view.height}-${seat}${sealed ? "-sealed" : ""}`;
  return [{ type: "swap", seat, swap: { market, trader: "visitor", direction: "buy", amount: AMOUNT }, sealed }];
}

function exhibitOf(scene: Scene, sealed: boolean): Exhibit | null {
  const outcome = outcomeOf(scene, sealed);
  if (outcome === null) return null;
  const { own, trade, logged, trades, sandwich } = outcome;
  const [lost, gain] = [FULL_PRICE - trade.received, sandwich?.gain ?? 0];
  const tries = attempts(scene, sealed).length;
  const retried = tries === 1 ? "" : ` It took ${tries} tries to reach this proposer, each in a new market.`;
  return {
    title: sealed ? "The same swap, sealed" : "Your swap, unsealed",
    note: `Block ${own.height}, proposed by ${name(scene, own.proposer)}.${retried}`,
    figures: [
      { label: "Expected", value: `${figure(FULL_PRICE)} tokens`, tone: "plain" },
      { label: "Received", value: `${figure(trade.received)} tokens`, tone: lost > 0 ? "bad" : "good" },
      { label: "You lost", value: `${figure(lost)} tokens`, tone: lost > 0 ? "bad" : "good" },
      { label: "The proposer gained", value: `${figure(gain)} coins`, tone: gain > 0 ? "bad" : "good" },
    ],
    entries: trades.map((each, at) => {
      const [pays, gets] = each.swap.direction === "buy" ? ["coins", "tokens"] : ["tokens", "coins"];
      const who = each === trade ? "You" : sandwich === null ? each.swap.trader : "The proposer";
      const text = `${who} paid ${figure(each.paid)} ${pays} for ${figure(each.received)} ${gets}`;
      return { index: logged[at]?.index ?? 0, text, isOwn: each === trade };
    }),
  };
}

/** True if the three swaps are neighbours in one block. */
function isSandwiched(outcome: Outcome | null): boolean {
  if (outcome?.sandwich == null || outcome.logged.length !== 3) return false;
  const { own, logged } = outcome;
  return logged.every(({ height, index }, at) => height === own.height && index === own.index + at - 1);
}

export const sandwich: Scenario = {
  id: "sandwich",
  title: "Sandwich attack, stopped by sealing",
  sees: "A dishonest proposer buys just before your swap and sells just after it, at your expense. The same swap, sealed, gets its full price.",
  needs: { seats: [4, 64], cast: 2, liars: 1, delegation: "fair", sealing: true },
  steps: [
    turnDishonest,
    {
      when: always,
      say: (scene) =>
        `When ${name(scene, liar(scene))} is drawn, you swap ${figure(AMOUNT)} coins for tokens. The market holds ${figure(FIRST_RESERVE)} of each, so you should receive ${FULL_PRICE} tokens.`,
      focus: liar,
      meanwhile: (scene) => swapping(scene, false),
      expect: {
        text: "Your swap is in a late block of that validator, between a buy and a sell",
        holds: (scene) => isSandwiched(outcomeOf(scene, false)),
      },
      within: 200,
    },
    {
      when: always,
      say(scene) {
        const { victim, expected = 0, gain = 0 } = outcomeOf(scene, false)?.sandwich ?? {};
        return `${name(scene, liar(scene))} bought just before you and sold just after you. You received ${victim?.received} tokens instead of ${expected}, and it gained ${gain} coins. Its block is valid, so there is no evidence against it.`;
      },
      show: (scene) => exhibitOf(scene, false),
      focus: liar,
      expect: {
        text: "You lost tokens, the proposer gained coins, and no validator has evidence against it",
        holds(scene) {
          const { lost = 0, gain = 0, expected } = outcomeOf(scene, false)?.sandwich ?? {};
          const accusations = (view: Scene["view"]) => view.seats[liar(scene)]?.evidence;
          const isUnaccused = accusations(scene.view) === accusations(scene.first);
          return expected === FULL_PRICE && lost > 0 && gain > 0 && isUnaccused;
        },
      },
      within: 20,
    },
    {
      when: always,
      say: (scene) =>
        `When ${name(scene, liar(scene))} is drawn again, you send the same swap sealed, to a new market with the same price. The proposer sees only an envelope.`,
      focus: liar,
      meanwhile: (scene) => swapping(scene, true),
      expect: {
        text: "The envelope is in a late block of the same validator, and opens to your swap",
        holds: (scene) => outcomeOf(scene, true)?.own.isSealed === true,
      },
      within: 200,
    },
    {
      when: always,
      say: (scene) =>
        `The envelope opened only after its place was final, so ${name(scene, liar(scene))} found nothing to front-run. You received ${outcomeOf(scene, true)?.trade.received} tokens, the full price.`,
      show: (scene) => exhibitOf(scene, true),
      act: () => [{ type: "heal" }],
      expect: {
        text: "The sealed swap is alone in its market and gets the full price",
        holds(scene) {
          const outcome = outcomeOf(scene, true);
          return outcome?.trades.length === 1 && outcome.trade.received === FULL_PRICE && agree(scene) && isSafe(scene);
        },
      },
      within: 20,
    },
  ],
};
