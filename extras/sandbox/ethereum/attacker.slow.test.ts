/**
 * Measures how many swaps a proposer sandwiches on the Ethereum chain if it also forces skips. One validator of four
 * attacks and proposes late. A visitor swaps at seeded random times, through the other validators, and the oracle checks
 * the run. The envelopes use the simulator's symbolic keys; the signatures and the execution of Ethereum are real.
 */
import { expect, test } from "vitest";
import { sealAt } from "@/extras/sandbox/envelopes";
import { swapConfig } from "@/extras/simulator/campaigns/swaps";
import { submitTo } from "@/extras/simulator/hosts/load";
import { advance } from "@/extras/simulator/run";
import { createWorld } from "@/extras/simulator/world/build";
import { integer, pick, randomStream } from "@/extras/simulator/world/random";
import { present } from "@/lib/base/assert";
import { defaultEvm, defaultRules, type EvmParams } from "@/lib/protocol/chain/evmParams";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import type { PoolEntry, PoolLog } from "@/lib/validator/port/pool";
import { loadDapp } from "./dapp";
import { gainIn, isSandwiched, replayOf } from "./poolTrades";

const SEED = 1;
const SWAPS = 200;
const POLL_MS = 200;
/** The attacker needs a few turns as proposer for a replay. */
const SWAP_MS_MAX = 120_000;

async function measure(evm: EvmParams, sealed: boolean, count = SWAPS) {
  const dapp = await loadDapp(evm);
  const config = swapConfig(SEED, { isSealed: sealed, isLate: true });
  const world = createWorld(SEED, {
    ...config,
    chaosMs: SWAPS * SWAP_MS_MAX,
    params: { ...config.params, evm: dapp.evm },
  });
  const honest = world.hosts.filter(({ liar }) => !liar);
  const reader = present(honest[0], "an honest host");
  const pass = (delayMs: number) => advance(world, world.nowMs + delayMs, () => false);
  function settle(isDone: (log: PoolLog) => boolean): void {
    for (let waitedMs = 0; waitedMs < SWAP_MS_MAX; waitedMs += POLL_MS) {
      pass(POLL_MS);
      const log = dapp.log(world, reader, 20);
      if (log.isSettled && isDone(log)) return;
    }
    throw new Error(`the pool did not settle at ${world.nowMs} ms`);
  }
  dapp.install(world, reader);
  settle(({ reserves }) => reserves !== null);
  const random = randomStream(SEED, "swaps");
  const ids: string[] = [];
  for (let number = 0; number < count; number++) {
    pass(integer(random, 0, 300));
    const order = { milliEther: integer(random, 1_000, 5_000), feeCapPercent: 120, sealed };
    const plain = present(dapp.swap(world, reader, order), "a swap");
    const tx = sealed ? sealAt(world, reader, plain, number) : plain;
    const id = txIdOf(world.table.networkId, tx);
    submitTo(world, pick(random, honest), tx, true);
    ids.push(id);
    settle(({ entries }) => entries.some((entry) => entry.id === id));
  }
  const { entries } = dapp.log(world, reader, Number.POSITIVE_INFINITY);
  return countsOf(
    entries,
    entries.filter(({ id }) => ids.includes(id)),
  );
}

function countsOf(entries: readonly PoolEntry[], swaps: readonly PoolEntry[]) {
  const replays = swaps.flatMap((swap) => replayOf(entries, swap) ?? []);
  const executed = [...swaps, ...replays].filter(({ outcome }) => outcome === "executed");
  const withOutcome = (some: readonly PoolEntry[], outcome: string) =>
    some.filter((it) => it.outcome === outcome).length;
  return {
    swaps: swaps.length,
    executed: executed.length,
    skippedForFee: withOutcome(swaps, "fee-too-low"),
    skippedForWork: withOutcome(swaps, "queue-full"),
    replayed: replays.length,
    replaysRefused: withOutcome(replays, "opened-before"),
    sandwiched: executed.filter((swap) => isSandwiched(entries, swap)).length,
    belowQuote: executed.filter(({ tokens, quotedTokens }) => tokens < quotedTokens).length,
    gainEther: gainIn(entries),
  };
}

/** A share of the swaps. A late proposer collects more than its quarter of them. */
const MANY = 0.25;

test("a front-running proposer sandwiches more than a quarter of 200 unsealed swaps", async ({ annotate }) => {
  const counts = await measure(defaultEvm(), false);
  await annotate(JSON.stringify(counts));
  expect(counts).toMatchObject({ swaps: SWAPS, executed: SWAPS, belowQuote: counts.sandwiched });
  expect(counts.sandwiched).toBeGreaterThan(SWAPS * MANY);
});

test("a proposer sandwiches none of 200 sealed swaps, even if it makes execution skip them and resubmits them decrypted (E13)", async ({
  annotate,
}) => {
  const counts = await measure(defaultEvm(), true);
  await annotate(JSON.stringify(counts));
  const skipped = counts.skippedForFee + counts.skippedForWork;
  expect(counts).toMatchObject({ swaps: SWAPS, executed: SWAPS - skipped, sandwiched: 0, belowQuote: 0 });
  expect(counts).toMatchObject({ replayed: skipped, replaysRefused: skipped });
  expect(skipped).toBeGreaterThan(SWAPS * MANY);
  expect(counts.gainEther).toBeLessThan(0);
});

test("none of 30 sealed swaps is sandwiched if the attacker exhausts the chain's execution budget", async ({
  annotate,
}) => {
  const counts = await measure({ ...defaultEvm(), rules: { ...defaultRules(), workPerSecond: 10_000_000 } }, true, 30);
  await annotate(JSON.stringify(counts));
  expect(counts).toMatchObject({ sandwiched: 0, belowQuote: 0, replaysRefused: counts.replayed });
  expect(Math.min(counts.skippedForWork, counts.replayed)).toBeGreaterThan(0);
});

test("under the first EVM rules, a proposer sandwiches over a quarter of 50 sealed swaps by resubmitting them decrypted", async ({
  annotate,
}) => {
  const counts = await measure({ ...defaultEvm(), rules: undefined }, true, 50);
  await annotate(JSON.stringify(counts));
  expect(counts).toMatchObject({ swaps: 50, executed: 50, sandwiched: counts.replayed });
  expect(counts.sandwiched).toBeGreaterThan(50 * MANY);
});
