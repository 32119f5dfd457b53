/** Steady load for a table whose processes come and go: batches and Ethereum payments through a gateway, and lines at validators. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "@playwright/test";
import type { Rpc } from "@/e2e/helpers/ethereumNodes";
import { ACCOUNTS } from "@/extras/ethereum/chain/testing/testChain";
import type { Installation, Service } from "./operators";

export const PAYEE = `0x${"77".repeat(20)}` as const;
/** Blocks cost more CPU time than their transactions, so the load comes in few, large batches. */
const STEADY = { tickMs: 1_000, batch: 40, lines: 4 };
const HURRIED = { tickMs: 250, batch: 100, lines: 1 };
const RETRY_MS = 250;

export type Traffic = ReturnType<typeof startTraffic>;

export function startTraffic(
  client: ReturnType<Installation["createClient"]>,
  rpc: Rpc,
  validators: () => readonly Service[],
  firstNonce = 0,
) {
  const accepted: string[] = [];
  let [pace, payments, isRunning, isAbandoned] = [STEADY, 0, true, false];

  async function submit(tick: number): Promise<void> {
    const { batch, lines } = pace;
    for (const [at, validator] of validators().entries())
      for (let line = 0; line < lines; line++) validator.submit(`line ${tick}.${line} of validator ${at}`);
    const results = await client.submitBatch(Array.from({ length: batch }, (_, at) => `batch ${tick}, entry ${at}`));
    expect(results.filter((result) => !("id" in result))).toEqual([]);
    accepted.push(...results.flatMap((result) => ("id" in result ? result.id : [])));
  }

  /** Pays one wei. A payment is sent until the gateway accepts it, and never again, so a lost one stops all later ones. */
  async function pay(count: number): Promise<void> {
    const nonce = firstNonce + count;
    const { signer, address } = ACCOUNTS[0];
    const chainId = Number(await persist(() => rpc("eth_chainId")));
    const fees = { gas: 21_000n, maxFeePerGas: 10n ** 10n, maxPriorityFeePerGas: 0n };
    const raw = await signer.signTransaction({ chainId, to: PAYEE, nonce, value: 1n, ...fees });
    const isPaid = async (tag: string) => Number(await rpc("eth_getTransactionCount", [address, tag])) > nonce;
    await persist(async () => (await isPaid("pending")) || rpc("eth_sendRawTransaction", [raw]));
    await persist(() => isPaid("latest"));
    payments++;
  }

  async function persist(attempt: () => Promise<unknown>): Promise<unknown> {
    for (; !isAbandoned; await sleep(RETRY_MS)) {
      const result = await attempt().catch(() => null);
      if (result) return result;
    }
    throw new Error("the test has ended");
  }

  const loops = [submit, pay].map(async (step) => {
    for (let count = 0; isRunning; count++) await Promise.all([step(count), sleep(pace.tickMs)]);
  });
  const ended = Promise.all(loops);
  // `stop` reports a failure.
  ended.catch(() => undefined);
  return {
    client,
    payments: () => payments,
    /** Waits for a payment that was signed after this call. */
    async paid() {
      const goal = payments + 2;
      await expect.poll(() => payments, { timeout: 120_000 }).toBeGreaterThanOrEqual(goal);
    },
    hurry() {
      pace = HURRIED;
    },
    /** Resolves to the IDs of the batches' transactions, when the last payment is executed. */
    async stop(): Promise<readonly string[]> {
      isRunning = false;
      await ended;
      return accepted;
    },
    abandon() {
      [isRunning, isAbandoned] = [false, true];
    },
  };
}
