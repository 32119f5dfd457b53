import { expect, test } from "vitest";
import { evmTable, type Measurement } from "./results";

const rowsOf = (measurement: Measurement): string[] =>
  evmTable({ command: "npm run bench -- evm", anvil: "1.0.0", measurements: [measurement] })
    .split("\n")
    .slice(4)
    .map((line) => line.replace(/ +/g, " "));

test("the results compare the devnet's throughput with anvil's best throughput", () => {
  const turn = (devnet: number, ...figures: number[]) => ({
    devnet,
    anvil: figures.map((tps, at) => ({ blockSeconds: at + 1, tps })),
  });
  expect(rowsOf({ part: "transfers", turns: [turn(100, 200, 400), turn(900, 1_000, 300), turn(50, 100, 90)] })).toEqual(
    [
      "| transfers: anvil, a block every 1 s | 200 tx/s | |",
      "| transfers: anvil, a block every 2 s | 300 tx/s | |",
      "| transfers: devnet | 100 tx/s | 0.33 × anvil's best |",
    ],
  );
});

test("the results compare latencies as a difference, and restart times as a ratio", () => {
  const latency = rowsOf({ part: "latency", rate: 20, turns: [{ api: 80, devnet: 75, anvil: 3 }] });
  expect(latency.at(-1)).toContain("| p50 75 ms | API − 5 ms |");
  const turns = [{ short: 2_000, long: 3_000 }];
  expect(rowsOf({ part: "restart", transfers: { short: 1_000, long: 10_000 }, turns }).at(-1)).toBe(
    "| restart after 10,000 transfers | 3.00 s | 1.50 × the row above |",
  );
});
