/** Holds four simulated validators on one round, as Four side by side does, and compares their pictures with what was sent. */
import { expect, test } from "vitest";
import { ownPart } from "@/components/tile/selectors/ownPart";
import { present } from "@/lib/base/assert";
import { EDGE_CASES } from "@/lib/page/state/actions/edgeCases";
import { explainRound } from "@/lib/page/state/history/explainRound";
import { explainTogether } from "@/lib/page/state/history/explainTogether";
import { PRESETS } from "@/lib/protocol/chain/params";
import { paymentOf } from "@/lib/scenarios/samplePayments";
import type { Settings } from "@/lib/validator/port/sandbox";
import { createFourTable, type FourTable, SEATS, unsentIn } from "./fourTable";

const { idleMs, roundMs } = PRESETS.steady;
const SEEDS = Array.from({ length: 20 }, (_, seed) => seed + 1);
const WAITING = /^“(.+)” was waiting for a block\./;

async function holdOn(table: FourTable, height: number, round: number) {
  const together = present(await explainTogether(table.recordings, { height, round }), "a recorded round");
  const { steps, payment } = together.explained;
  const pictures = steps.map((step, at) => table.pictures(height, step.stage, together.moments[at] ?? []));
  const lines = steps.map(({ stage }, at) => pictures[at]?.map((view) => view && ownPart(view, height, stage).text));
  return { ...together, steps, payment, pictures, lines };
}

test.each(EDGE_CASES)(
  "in 20 plays of $label, the named payment waits in all four, and is then final",
  async ({ scenario }) => {
    for (const seed of SEEDS) {
      const table = createFourTable({ seed, preset: "steady" });
      table.order({ type: "payments", isOn: seed % 2 === 0 });
      table.pass(2 * idleMs + 173 * seed);
      const { height, round } = present(table.play(scenario).failed, "a failed round");
      const { steps, payment, pictures, lines } = await holdOn(table, height, round);
      const id = present(payment, `the payment of seed ${seed}`).id;
      expect(steps[0]?.text).toMatch(WAITING);
      expect(payment?.line.text).toBe(paymentOf(height - 1));
      for (const view of pictures.slice(0, -1).flat())
        expect(new Set(view?.pool.shown.map((it) => it.id)), `seed ${seed}`).toEqual(new Set([id]));
      expect(lines.at(-3)?.join(), `seed ${seed}`).toMatch(/withholds/i);
      expect(steps.at(-1)?.text).toContain(`“${payment?.line.text}” is final in block #${height}.`);
      for (const view of pictures.at(-1) ?? []) expect(view?.blocks.at(-1)).toMatchObject({ height, txIds: [id] });
    }
  },
);

test.each([
  // P5: the commitment for the present height was sent during the height before.
  ["committer-silent", false],
  ["proposer-silent", true],
  ["short-of-quorum", true],
])("the edge case %s strikes the round of the person's pending payment: %s", async (id, isStruck) => {
  const table = createFourTable({ seed: 3, preset: "steady" });
  table.pass(2 * idleMs);
  table.untilNextBlock();
  table.type(1, "my own");
  table.pass(200);
  const scenario = present(
    EDGE_CASES.find((it) => it.scenario.id === id),
    id,
  ).scenario;
  const { height, round } = present(table.play(scenario).failed, "a failed round");
  const { steps } = await holdOn(table, height, round);
  expect(WAITING.exec(steps[0]?.text ?? "")?.[1]).toBe(isStruck ? "my own" : paymentOf(height - 1));
});

test("a validator that was paused says so at every step, although it has read the round since", async () => {
  const table = createFourTable({ seed: 5, preset: "steady" });
  table.pass(2 * idleMs);
  table.order({ type: "inject", seat: 0, fault: { type: "pause" } });
  const paused = table.tip();
  table.pass(3 * roundMs);
  const height = table.tip();
  table.pass(roundMs);
  table.order({ type: "heal", seat: null, fault: null });
  table.pass(roundMs);
  const { lines, isSettled } = await holdOn(table, height, 0);
  for (const step of lines) expect(step?.[0]).toMatch(`Paused at #${paused}.`);
  expect(lines.at(-1)?.slice(1)).toEqual([1, 2, 3].map(() => expect.stringContaining(`block #${height} is final`)));
  expect(isSettled).toBe(true);
});

test("the step of a failure names the validators that were paused", async () => {
  const table = createFourTable({ seed: 5, preset: "steady" });
  table.pass(2 * idleMs);
  table.untilNextBlock();
  for (const seat of [1, 2]) table.order({ type: "inject", seat, fault: { type: "pause" } });
  table.pass(2 * roundMs);
  const { steps } = await holdOn(table, table.tip() + 1, 0);
  expect(steps.at(-2)?.text).toMatch(/paused Ben and Cai\.$|Ben and Cai were paused\.$/);
});

test("a validator without a recording has no moments, and the other three step", async () => {
  const table = createFourTable({ seed: 5, preset: "steady" });
  table.pass(4 * idleMs);
  table.reload(1);
  table.pass(idleMs);
  const together = await explainTogether(table.recordings.with(3, null), { height: 2, round: 0 });
  const isShown = together?.moments.map((step) => step.map((moment) => moment !== null));
  expect(isShown).toEqual(Array.from({ length: 5 }, () => [true, false, true, false]));
});

test("at a split table, the last step says why the table waits, and each half has its own payment", async () => {
  const table = createFourTable({ seed: 5, preset: "steady" });
  table.pass(2 * idleMs);
  table.untilNextBlock();
  for (const seat of SEATS)
    table.order({ type: "inject", seat, fault: { type: "cut", seats: seat < 2 ? [2, 3] : [0, 1] } });
  const [upper, lower] = [table.type(0, "upper"), table.type(3, "lower")];
  table.pass(2 * roundMs);
  const { steps, pictures, lines, isSettled } = await holdOn(table, table.tip() + 1, 0);
  expect(steps.at(-2)?.text).toContain("The table was split: Ada and Ben could not reach Cai and Dee.");
  expect(steps.at(-1)?.text).toMatch(/^As far as (\w+) knows, only 2 of 4 .+ so \1 waits\./);
  expect(new Set(lines.at(-1))).toEqual(new Set(["Has voted to give up the round. Knows 2 such votes, and needs 3."]));
  expect(pictures.at(-1)?.map((view) => view?.pool.shown.map(({ id }) => id))).toEqual([
    [upper],
    [upper],
    [lower],
    [lower],
  ]);
  expect(isSettled).toBe(false);
});

const NETWORKS: readonly Partial<Settings>[] = [
  { preset: "steady", delayMs: 5 },
  { preset: "steady", delayMs: 400, lossPercent: 10 },
  { preset: "live", delayMs: 200, lossPercent: 20 },
  { preset: "fast", delayMs: 60, lossPercent: 5 },
];

test.each(NETWORKS)(
  "no quarter shows a message before its sender has sent it, with skewed clocks and %o",
  async (network) => {
    const counts = { steps: 0, unaligned: 0 };
    for (const seed of SEEDS.slice(0, 5)) {
      const skewsMs = SEATS.map((seat) => (seed === 1 ? 0 : ((seed * 7_919 + seat * 3_571) % 8_000) - 4_000));
      const table = createFourTable({ seed, delayKind: "exponential", ...network }, skewsMs);
      const deadlineMs = PRESETS[network.preset ?? "fast"].roundMs;
      table.order({ type: "payments", isOn: true });
      table.pass(2 * deadlineMs);
      table.play(present(EDGE_CASES[seed % EDGE_CASES.length], "an edge case").scenario);
      table.order({ type: "inject", seat: seed % 4, fault: { type: "pause" } });
      table.pass(3 * deadlineMs);
      table.order({ type: "heal", seat: null, fault: null });
      table.pass(3 * deadlineMs);
      for (const { height, round } of table.rounds()) {
        const { steps, pictures } = await holdOn(table, height, round);
        const unsent = pictures.flatMap((views, at) => unsentIn(table, views).map((it) => `step ${at + 1}: ${it}`));
        expect(unsent, `seed ${seed}, #${height} round ${round}`).toEqual([]);
        counts.steps += steps.length;
        // Each validator at its own step, which the check must reject now and then.
        const alone = await Promise.all(
          table.recordings.map((it) => it && explainRound(it.history, { height, round })),
        );
        for (const { stage } of steps) {
          const moments = alone.map((it) => it?.steps.find((step) => step.stage === stage) ?? null);
          counts.unaligned += unsentIn(table, table.pictures(height, stage, moments)).length;
        }
      }
    }
    expect(counts.steps).toBeGreaterThan(200);
    expect(counts.unaligned).toBeGreaterThan(0);
  },
);
