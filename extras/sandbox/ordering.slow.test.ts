/** Dishonest proposers on a whole simulated table: their blocks are valid, on genesis versions 1 and 3 (P7, P20). */
import { describe, expect, test } from "vitest";
import { finalsIn } from "@/extras/simulator/hosts/finals";
import { present } from "@/lib/base/assert";
import { readingOf } from "@/lib/scenarios/swaps";
import type { Fault } from "@/lib/trace/fault";
import { MARKET_NAMESPACE, swapText, tradesOf } from "@/lib/trace/market";
import { sandwichAt } from "@/lib/validator/faults/sandwich";
import { SETTINGS } from "@/lib/validator/port/sandbox";
import { advance, createSandbox, perform } from "./table";

const LIAR = 0;
const SWAPS = 30;

describe.each([
  ["disabled", {}],
  ["enabled", { sealing: true }],
] as const)("in a sandbox with sealed transactions %s,", (_, settings) => {
  /** Seat 1 submits swaps, and seat 2 payloads of type 2 with twenty bytes 0x77 in namespace 0. No round may fail. */
  function run(...faults: readonly Fault[]) {
    const sandbox = createSandbox({ ...SETTINGS, ...settings, preset: "fast", delayMs: 10 });
    for (const fault of faults) perform(sandbox, { type: "inject", seat: LIAR, fault });
    for (let number = 1; number <= SWAPS; number++) {
      advance(sandbox, 1_000 + 130 * number);
      const text = swapText({ market: "m", trader: `t${number}`, direction: "buy", amount: 100 });
      perform(sandbox, { type: "submit", seat: 1, text, namespace: MARKET_NAMESPACE });
      perform(sandbox, { type: "submit", seat: 2, text: `\u0002${"w".repeat(20)} ${number}` });
    }
    advance(sandbox, sandbox.world.nowMs + 3_000);
    expect(sandbox.views.flatMap(({ failed }) => failed)).toEqual([]);
    expect(sandbox.views.flatMap(({ seats }) => seats.filter(({ evidence }) => evidence > 0))).toEqual([]);
    const blocks = finalsIn(present(sandbox.world.hosts[3], "a host"), 1, 1_000, Number.POSITIVE_INFINITY);
    const { swaps } = readingOf(blocks, new Map());
    const victims = swaps.filter(({ swap }) => swap.trader.startsWith("t"));
    expect(victims).toHaveLength(SWAPS);
    const own = blocks.filter(({ header }) => header.proposer === LIAR);
    expect(own.length).toBeGreaterThan(1);
    const namespaces = new Set(own.flatMap(({ body }) => body?.map(({ namespace }) => namespace) ?? []));
    return { swaps, namespaces, collected: victims.filter(({ proposer }) => proposer === LIAR) };
  }

  test("a front-running proposer sandwiches every unsealed swap in its blocks, and more swaps by proposing late", () => {
    const frontRun: Fault = { type: "lie", how: "front-run" };
    const [prompt, late] = [run(frontRun), run(frontRun, { type: "lie", how: "propose late" })];
    for (const { swaps, collected } of [prompt, late]) {
      const trades = tradesOf(swaps.map(({ swap }) => swap));
      expect(swaps.filter((_, at) => (sandwichAt(trades, at)?.lost ?? 0) > 0)).toEqual(collected);
    }
    expect(prompt.collected.length).toBeGreaterThan(0);
    expect(late.collected.length).toBeGreaterThan(prompt.collected.length);
  });

  test("a censoring proposer omits all transactions of other validators, or only those of a given namespace", () => {
    expect(run({ type: "lie", how: "censor" }).namespaces).toEqual(new Set());
    expect(run({ type: "lie", how: "censor", namespace: MARKET_NAMESPACE }).namespaces).toEqual(new Set([0]));
  });

  test("a proposer that censors an address omits only the Ethereum transactions that contain the address", () => {
    const left = (byte: string) => run({ type: "lie", how: "censor", namespace: 0, address: `0x${byte.repeat(20)}` });
    expect(left("77").namespaces).toEqual(new Set([MARKET_NAMESPACE]));
    expect(left("88").namespaces).toEqual(new Set([0, MARKET_NAMESPACE]));
  });
});
