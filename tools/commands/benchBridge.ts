/** `npm run bench -- bridge`: measures deposits and withdrawals with viem, on a devnet with the practice L1. */
import { setTimeout as pause } from "node:timers/promises";
import { parseEther } from "viem";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { bridgeTable, meetsTargets } from "@/tools/bench/bridge";
import { withDevnet } from "@/tools/bench/evm/nodes";
import { commandNow, originNow } from "@/tools/bench/origin";
import { keepFigures } from "@/tools/bench/pages";
import { p50 } from "@/tools/bench/statistics";
import { bridgeUser } from "@/tools/harness/bridgeUser";
import { runWith } from "@/tools/help";

const OPTIONS = {
  times: { type: "integer", what: "number of deposits, and of withdrawals", min: 1, max: 500, default: 20 },
  json: { type: "flag", what: "print the results as JSON" },
  save: { type: "flag", what: "store the results in tools/bench/results/, and update the docs" },
} as const satisfies Record<string, OptionSpec>;

process.exit(await runWith("bench bridge", OPTIONS, benchBridge));

async function benchBridge({ times, json, save }: Options<typeof OPTIONS>): Promise<number> {
  const [deposits, withdrawals]: [number[], number[]] = [[], []];
  await withDevnet(["--l1"], async (devnet) => {
    const [{ address: to, privateKey }] = DEVELOPMENT_ACCOUNTS;
    const user = await bridgeUser(devnet, privateKey);
    for (let turn = 0; turn < times; turn++) {
      // Seats and the relayer poll, so the turns begin at different moments of their cycles.
      await pause((1_000 * turn) / times);
      const deposited = await user.deposit({ to, mint: parseEther("1") });
      deposits.push(await timeOf(() => user.arrival(deposited)));
      const withdrawn = await user.withdraw(to, parseEther("1"));
      withdrawals.push(await timeOf(() => user.prove(withdrawn).then((finalize) => finalize())));
    }
  });
  const figures = { depositMs: summaryOf(deposits), withdrawalMs: summaryOf(withdrawals) };
  const results = { ...originNow(), command: commandNow("bench bridge"), ...figures };
  console.log(json ? JSON.stringify(results, null, 1) : bridgeTable(results));
  if (save) keepFigures("bridge", results);
  // One turn is a smoke test, and has no meaningful median.
  return times === 1 || meetsTargets(results) ? 0 : 1;
}

async function timeOf(run: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await run();
  return Math.round(performance.now() - startMs);
}

function summaryOf(samples: readonly number[]) {
  return { p50: p50(samples), max: Math.max(...samples) };
}
