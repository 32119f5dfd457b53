/** Commands to a simulated table, and how long their effects last. */
import { expect, test } from "vitest";
import { phaseOf } from "@/lib/trace/phase";
import { SETTINGS } from "@/lib/validator/port/sandbox";
import { advance, createSandbox, perform, type Sandbox, wallMs } from "./table";

const PAUSE = { type: "inject", seat: 1, fault: { type: "pause" } } as const;
const RESTART = { type: "restart", seat: 1 } as const;
const HEAL = { type: "heal", seat: null, fault: null } as const;

const modeOf = ({ views }: Sandbox) => views[1]?.mode.type;
const heights = ({ views }: Sandbox) => [1, 0].map((seat) => views[seat]?.tip.height ?? 0) as [number, number];

test.each([
  ["before it restarts", [PAUSE, RESTART]],
  ["while it is down", [RESTART, PAUSE]],
])("a validator that is paused %s stays paused after the restart, until the fault is removed", (_, commands) => {
  const sandbox = createSandbox({ ...SETTINGS, preset: "fast" });
  advance(sandbox, 2_000);
  for (const command of commands) perform(sandbox, command);
  advance(sandbox, 4_000);
  const [before] = heights(sandbox);
  advance(sandbox, 20_000);
  const [own, others] = heights(sandbox);
  expect({ own, mode: modeOf(sandbox) }).toEqual({ own: before, mode: "paused" });
  expect(others).toBeGreaterThan(before + 5);
  const signed = sandbox.views[0]?.blocks.filter(({ height }) => height > before + 2) ?? [];
  expect(signed.filter(({ signers, proposer }) => signers?.includes(1) || proposer === 1)).toEqual([]);

  perform(sandbox, HEAL);
  advance(sandbox, 30_000);
  expect(modeOf(sandbox)).toBe("validating");
  expect(heights(sandbox)[0]).toBeGreaterThan(others);
});

/** Blocks that become final in ten seconds. */
function pace(sandbox: Sandbox): number {
  const [, before] = heights(sandbox);
  advance(sandbox, sandbox.world.nowMs + 10_000);
  return heights(sandbox)[1] - before;
}

const phase = (sandbox: Sandbox) => sandbox.views.map((view) => phaseOf(view, wallMs(sandbox)));

test("P14: a table without transactions enters idle mode after a minute, on every seat", () => {
  const sandbox = createSandbox({ ...SETTINGS });
  advance(sandbox, 50_000);
  expect(pace(sandbox)).toBeGreaterThan(7);
  advance(sandbox, 90_000);
  expect(phase(sandbox)).toEqual(["rest", "rest", "rest", "rest"]);
  const [before] = heights(sandbox);
  advance(sandbox, 390_000);
  expect(heights(sandbox)[0] - before).toBe(5);
});

test.each([
  ["a transaction", { type: "submit", seat: 2, text: "hello" }],
  ["pausing a validator", PAUSE],
  ["a wake-up command", { type: "rouse" }],
] as const)("P14: %s ends idle mode within a second, and the table later becomes idle again", (_, command) => {
  const sandbox = createSandbox({ ...SETTINGS });
  advance(sandbox, 90_000);
  perform(sandbox, command);
  advance(sandbox, 91_000);
  expect(phase(sandbox).filter((it, seat) => it === "rest" && sandbox.views[seat]?.mode.type !== "paused")).toEqual([]);
  advance(sandbox, 110_000);
  // With one of four seats paused, a round in two or three fails.
  expect(pace(sandbox)).toBeGreaterThan(2);
  perform(sandbox, HEAL);
  advance(sandbox, 300_000);
  expect(phase(sandbox)).toEqual(["rest", "rest", "rest", "rest"]);
});

const cutOff = (seat: number, seats: readonly number[]) =>
  ({ type: "inject", seat, fault: { type: "cut", seats } }) as const;

test("P14: a wake-up command ends idle mode even if one validator is disconnected from all peers", () => {
  const sandbox = createSandbox({ ...SETTINGS });
  perform(sandbox, cutOff(0, [1, 2, 3]));
  advance(sandbox, 200_000);
  const [before] = heights(sandbox);
  perform(sandbox, { type: "rouse" });
  advance(sandbox, 220_000);
  expect(heights(sandbox)[0]).toBeGreaterThan(before + 3);
});

test.each([1, 2, 3])(
  "P14: a validator that reconnects to an idle table catches up within 5 seconds, and ends idle mode (seed %i)",
  (seed) => {
    const sandbox = createSandbox({ ...SETTINGS, seed });
    advance(sandbox, 5_000);
    perform(sandbox, cutOff(1, [0, 2, 3]));
    advance(sandbox, 310_000);
    const [, before] = heights(sandbox);
    perform(sandbox, HEAL);
    advance(sandbox, 315_000);
    const [own, others] = heights(sandbox);
    expect(others - own).toBeLessThan(2);
    advance(sandbox, 325_000);
    expect(heights(sandbox)[1]).toBeGreaterThan(before + 5);
  },
);
