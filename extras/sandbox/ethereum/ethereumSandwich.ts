/** The sandwich on the Ethereum chain, by a proposer that has a sealed swap skipped in order to replay it (E13). */
import { present } from "@/lib/base/assert";
import { isTimeToSwap, liar, turnDishonest, visitor } from "@/lib/scenarios/frontRunner";
import type { Act, Exhibit, Scenario, Scene } from "@/lib/scenarios/scenario";
import { agree, always, isSafe, name } from "@/lib/scenarios/sight";
import { type PoolEntry, type PoolOrder, SLIPPAGE_PERCENT } from "@/lib/validator/port/pool";
import { around, burnedBefore, exhibitOf, figure, gainIn, isSandwiched, isSurrounded, replayOf } from "./poolTrades";

const ETHER = 10;
const UNSEALED: PoolOrder = { milliEther: 1000 * ETHER, feeCapPercent: 120, sealed: false };
const SEALED: PoolOrder = { ...UNSEALED, sealed: true };
const SEALED_AGAIN: PoolOrder = { ...SEALED, feeCapPercent: 200 };
/** The chain's allowance of work is full again after this time (E11). Any earlier, a burn would use it up. */
const REFILL_MS = 4_000;

const attacker = (scene: Scene): string => name(scene, liar(scene));
const entriesOf = ({ pool }: Scene): readonly PoolEntry[] => pool?.entries ?? [];

/** The IDs of the visitor's swaps of this order, oldest first. */
function attempts({ told, sent }: Scene, { sealed, feeCapPercent }: PoolOrder): string[] {
  const buys = told.filter((act) => act.type === "buy");
  return sent
    .filter((_, at) => buys[at]?.sealed === sealed && buys[at].feeCapPercent === feeCapPercent)
    .map(({ id }) => id);
}

/** A condition on the latest attempt. It is false unless that swap is in a block of the dishonest proposer. */
const ofSwap =
  (order: PoolOrder, holds: (swap: PoolEntry, entries: readonly PoolEntry[]) => boolean) =>
  (scene: Scene): boolean => {
    const swap = latest(scene, order);
    return swap?.proposer === liar(scene) && holds(swap, entriesOf(scene));
  };

function latest(scene: Scene, order: PoolOrder): PoolEntry | undefined {
  const id = attempts(scene, order).at(-1);
  return entriesOf(scene).find((entry) => entry.id === id);
}

/** Swaps while the dishonest validator is the proposer. Only a swap that missed that validator's block is repeated. */
function swapping(scene: Scene, order: PoolOrder): readonly Act[] {
  const { pool } = scene;
  const swap = latest(scene, order);
  const isDue = attempts(scene, order).length === 0 || (swap !== undefined && swap.proposer !== liar(scene));
  const isCalm = pool?.isSettled === true && pool.sinceBurnMs >= REFILL_MS;
  return isDue && isCalm && isTimeToSwap(scene) ? [{ type: "buy", seat: visitor(scene), ...order }] : [];
}

/** For a step after the one that has seen the swap. */
const told =
  <T>(order: PoolOrder, emit: (swap: PoolEntry, entries: readonly PoolEntry[], scene: Scene) => T) =>
  (scene: Scene): T | null => {
    const swap = latest(scene, order);
    return swap === undefined ? null : emit(swap, entriesOf(scene), scene);
  };

/** A rewind can take the swap out of the log. The step's expectation then fails. */
const saying =
  (order: PoolOrder, say: (swap: PoolEntry, entries: readonly PoolEntry[], who: string) => string) =>
  (scene: Scene): string =>
    told(order, (swap, entries) => say(swap, entries, attacker(scene)))(scene) ?? "Your swap is no longer in the log.";

const showing = (order: PoolOrder, title: string): ((scene: Scene) => Exhibit | null) =>
  told(order, (swap, entries, scene) => {
    const [replay, tries] = [replayOf(entries, swap), attempts(scene, order).length];
    const blocks = replay === undefined ? `Block ${swap.height}` : `Blocks ${swap.height} and ${replay.height}`;
    const retried = tries === 1 ? "" : ` It took ${tries} tries to reach this proposer.`;
    return exhibitOf(title, `${blocks}, proposed by ${attacker(scene)}.${retried}`, entries, swap);
  });

export const ethereumSandwich: Scenario = {
  id: "ethereum-sandwich",
  title: "Sandwich attack on the Ethereum chain",
  sees: "The same attack on a real pool contract. The proposer has your sealed swap skipped, reads it, and replays it in a sandwich. The chain refuses the replay.",
  follows: "sandwich",
  needs: { seats: [4, 16], cast: 2, liars: 1, delegation: "fair", sealing: true, pool: true },
  steps: [
    {
      when: ({ pool }) => pool?.reserves != null,
      say({ pool }) {
        const { ether, tokens } = present(pool?.reserves, "the pool's reserves");
        return `This table's Ethereum chain runs the pool contract of the example dapp. The pool holds ${figure(ether)} ether and ${figure(tokens)} tokens.`;
      },
      expect: {
        text: "The pool is deployed, and holds ether and tokens",
        holds: ({ pool }) => (pool?.reserves?.tokens ?? 0) > 0,
      },
      within: 20,
    },
    turnDishonest,
    {
      when: always,
      say: (scene) =>
        `When ${attacker(scene)} is drawn, you swap ${ETHER} ether for tokens. Your swap accepts up to ${SLIPPAGE_PERCENT}% fewer tokens than the pool quotes.`,
      focus: liar,
      meanwhile: (scene) => swapping(scene, UNSEALED),
      expect: {
        text: "Your swap executes between a buy and a sell of that validator",
        holds: ofSwap(UNSEALED, (swap, entries) => isSandwiched(entries, swap)),
      },
      within: 200,
    },
    {
      when: always,
      say: saying(
        UNSEALED,
        (swap, entries, who) =>
          `${who} moved the price as far as your swap allowed. You received ${figure(swap.tokens)} tokens instead of ${figure(swap.quotedTokens)}, and the proposer gained ${figure(gainIn(around(entries, swap)))} ether after all fees.`,
      ),
      show: showing(UNSEALED, "Your swap, unsealed"),
      focus: liar,
      expect: {
        text: `You lost ${SLIPPAGE_PERCENT}% of your tokens, and the proposer gained ether`,
        holds: ofSwap(UNSEALED, (swap, entries) => {
          const lostPercent = Math.round(100 * (1 - swap.tokens / swap.quotedTokens));
          return lostPercent === SLIPPAGE_PERCENT && gainIn(around(entries, swap)) > 0;
        }),
      },
      within: 20,
    },
    {
      when: always,
      say: (scene) =>
        `You swap again, sealed, with a fee cap ${SEALED.feeCapPercent - 100}% above the base fee. ${capital(attacker(scene))} cannot read the envelope, so it burns gas just before it to raise the base fee.`,
      focus: liar,
      meanwhile: (scene) => swapping(scene, SEALED),
      expect: {
        text: "The base fee rises above your fee cap, and the chain skips the opened swap",
        holds: ofSwap(SEALED, (swap, entries) => {
          const isOutbid = burnedBefore(entries, swap) > 0 && swap.baseFeeGwei > swap.feeCapGwei;
          return swap.isSealed && isOutbid && swap.outcome === "fee-too-low";
        }),
      },
      within: 200,
    },
    {
      when: always,
      say: saying(
        SEALED,
        (swap, entries, who) =>
          `${figure(burnedBefore(entries, swap))} gas raised the base fee to ${figure(swap.baseFeeGwei)} gwei, above your cap of ${figure(swap.feeCapGwei)}. Your skipped swap is now public, and still validly signed. ${capital(who)} lets the base fee fall, and orders a copy between its own buy and sell.`,
      ),
      focus: liar,
      expect: {
        text: "The proposer replays the same bytes in a sandwich, at a base fee that your cap covers",
        holds: ofSwap(SEALED, (swap, entries) => {
          const replay = replayOf(entries, swap);
          return (
            replay?.proposer === swap.proposer && isSurrounded(entries, replay) && replay.baseFeeGwei <= swap.feeCapGwei
          );
        }),
      },
      within: 200,
    },
    {
      when: always,
      say: saying(
        SEALED,
        (swap, entries, who) =>
          `An opened transaction executes at its envelope's place or never, so the chain skipped the copy too. You paid nothing, and ${who} lost ${figure(-gainIn(around(entries, swap)))} ether in fees.`,
      ),
      show: showing(SEALED, "Sealed, skipped and replayed"),
      focus: liar,
      expect: {
        text: "The chain refuses the copy, and only the proposer pays",
        holds: ofSwap(
          SEALED,
          (swap, entries) => replayOf(entries, swap)?.outcome === "opened-before" && gainIn(around(entries, swap)) < 0,
        ),
      },
      within: 20,
    },
    {
      when: always,
      say: (scene) =>
        `You sign a new swap with a fee cap of twice the base fee, and seal it. ${capital(attacker(scene))} burns gas again.`,
      focus: liar,
      meanwhile: (scene) => swapping(scene, SEALED_AGAIN),
      expect: {
        text: "With a higher fee cap, the sealed swap executes at its place",
        holds: ofSwap(
          SEALED_AGAIN,
          (swap, entries) => swap.isSealed && burnedBefore(entries, swap) > 0 && swap.outcome === "executed",
        ),
      },
      within: 200,
    },
    {
      when: always,
      say: saying(
        SEALED_AGAIN,
        ({ tokens }) =>
          `You received ${figure(tokens)} tokens, the full quote. A proposer that burns more gas can have any sealed swap skipped, but it cannot replay the swap. A skipped swap does reveal what you may send next, so keep a price limit against a proposer that guesses.`,
      ),
      show: showing(SEALED_AGAIN, "Sealed, with a higher fee cap"),
      act: () => [{ type: "heal" }],
      expect: {
        text: "The sealed swap gets the full quote",
        holds: (scene) =>
          ofSwap(SEALED_AGAIN, (swap) => swap.tokens === swap.quotedTokens)(scene) && agree(scene) && isSafe(scene),
      },
      within: 20,
    },
  ],
};

/** A sandbox calls its validators "seat 1". */
const capital = (text: string): string => text.replace(/^seat /, "Seat ");
