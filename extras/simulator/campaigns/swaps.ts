/**
 * Measures what a front-running validator takes from traders, with and without sealing. One validator of four puts its
 * own swaps around every swap that it can read. Each victim trades in a market of its own, so its fair price is known.
 * The oracle checks these runs like any other.
 */

import { noise, wellFormed } from "@/extras/simulator/faults/envelopeMakers";
import { version3 } from "@/extras/simulator/faults/windowSwarm";
import { submitTo } from "@/extras/simulator/hosts/load";
import { readWhole } from "@/extras/simulator/oracle/readers";
import { advance, play } from "@/extras/simulator/run";
import { createWorld } from "@/extras/simulator/world/build";
import { calmConfig, type SimConfig } from "@/extras/simulator/world/config";
import { exponential, integer, pick, randomStream } from "@/extras/simulator/world/random";
import type { World } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import { PRESETS, withSealing } from "@/lib/protocol/chain/params";
import { FIRST_RESERVES, MARKET_NAMESPACE, proceedsOf, swapIn, swapPayload, tradesOf } from "@/lib/trace/market";
import { sandwichAt } from "@/lib/validator/faults/sandwich";

export interface SwapCase {
  readonly isSealed: boolean;
  /** Whether the front-runner also proposes just inside the deadline. */
  readonly isLate: boolean;
}

export interface SwapResult extends SwapCase {
  /** The victims' swaps that were executed. */
  readonly swaps: number;
  readonly sandwiched: number;
  /** The tokens that all victims would have received at their markets' first price, and how many fewer they got. */
  readonly expected: number;
  readonly lost: number;
  /** The blocks that the front-runner proposed, and all blocks. */
  readonly attackerBlocks: number;
  readonly blocks: number;
}

export const SWAP_CASES: readonly SwapCase[] = [false, true].flatMap((isSealed) =>
  [false, true].map((isLate) => ({ isSealed, isLate })),
);

const SEATS = 4;
const ATTACKER = 3;
const VICTIM = "victim";
const LINK_MS = 50;
const SWAP_EVERY_MS = 100;

/** @throws Violation if the run violates an invariant */
export function runSwaps(seed: number, count: number, swapCase: SwapCase): SwapResult {
  const world = createWorld(seed, swapConfig(seed, swapCase));
  // Every case draws the same swaps, times and entry points.
  const random = randomStream(seed, "swaps");
  const honest = world.hosts.filter(({ liar }) => !liar);
  for (let number = 0; number < count; number++) {
    advance(world, world.nowMs + Math.ceil(exponential(random, SWAP_EVERY_MS)), () => false);
    const amount = integer(random, 100, 1_000);
    const payload = swapPayload({ market: `m${number}`, trader: VICTIM, direction: "buy", amount });
    const plain = { version: 1, namespace: MARKET_NAMESPACE, salt: new Uint8Array(0), payload };
    const [host, secret] = [pick(random, honest), noise(random, 32)];
    submitTo(world, host, swapCase.isSealed ? wellFormed(world, world.table, plain, secret) : plain, true);
  }
  // A submission counts as accepted only once its host has stored it.
  advance(world, world.nowMs + LINK_MS, () => false);
  play(world);
  return { ...swapCase, ...outcomeOf(world) };
}

export function swapConfig(seed: number, { isLate }: SwapCase): SimConfig {
  const calm = calmConfig(SEATS, withSealing(version3(PRESETS.fast), SEATS));
  return {
    ...calm,
    variant: seed,
    network: { ...calm.network, delay: { kind: "constant", meanMs: LINK_MS }, healedDelayMs: LINK_MS },
    weak: [{ seat: ATTACKER, kind: "liar", behaviours: isLate ? ["propose late", "front-run"] : ["front-run"] }],
    envelopes: { count: 0, malformed: 0, flood: 0, lies: 0, answerMs: 1, crashAtAnswer: 0, isFloodProbed: false },
  };
}

/** Executes the log as a reader sees it: an opened payload counts at its envelope's place. */
function outcomeOf(world: World): Omit<SwapResult, keyof SwapCase> {
  const blocks = readWhole(world);
  const trades = tradesOf(
    blocks.flatMap(({ block, openings }) =>
      block.body.flatMap((tx, i) => {
        const opening = openings[i];
        return swapIn(opening?.state === "opened" ? { ...tx, payload: opening.payload } : tx) ?? [];
      }),
    ),
  );
  const victims = [...trades.keys()].filter((at) => trades[at]?.swap.trader === VICTIM);
  let [expected, received] = [0, 0];
  for (const at of victims) {
    const trade = present(trades[at], "a trade");
    expected += proceedsOf(FIRST_RESERVES, "buy", trade.paid);
    received += trade.received;
  }
  return {
    swaps: victims.length,
    sandwiched: victims.filter((at) => sandwichAt(trades, at) !== null).length,
    expected,
    lost: expected - received,
    attackerBlocks: blocks.filter(({ block }) => block.header.proposer === ATTACKER).length,
    blocks: blocks.length,
  };
}
