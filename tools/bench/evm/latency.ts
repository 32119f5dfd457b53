/** Measures `eth_sendRawTransactionSync` at a low rate, beside the same table's HTTP API and beside anvil. */
import { setTimeout as pause } from "node:timers/promises";
import { p50 } from "@/tools/bench/statistics";
import { post, type RpcClient } from "./client";
import { withAnvil, withDevnet } from "./nodes";
import type { Signed } from "./signer";
import { checkBalances, signSetup, signTransfers } from "./token";
import { execute, type Receipt } from "./transfers";

/** The median latencies in milliseconds. */
export type LatencyFigures = Readonly<Record<"api" | "devnet" | "anvil", number>>;

/** Transactions per second. */
export const LATENCY_RATE = 20;
/** The first seconds of each series warm up the compilers, and are not counted. */
const WARM_UP_SECONDS = 5;

type Send = (transfer: Signed) => Promise<unknown>;

export async function measureLatency(seconds: number): Promise<LatencyFigures> {
  const { chainId, transfers, ...own } = await withDevnet([], async ({ chainId, client, api }) => {
    const transfers = signTransfers(chainId, 0, (WARM_UP_SECONDS + seconds) * LATENCY_RATE);
    // The same bytes in namespace 0, which the Ethereum chain does not read.
    const submit: Send = ({ raw }) => post(`${api}/transactions?wait=final`, { payload: raw.slice(2) });
    const [devnetMs = [], apiMs = []] = await measureInTurns(client, chainId, transfers, [submit]);
    return { chainId, transfers, devnet: p50(devnetMs), api: p50(apiMs) };
  });
  const [anvilMs = []] = await withAnvil(chainId, 0, (client) => measureInTurns(client, chainId, transfers, []));
  return { ...own, anvil: p50(anvilMs) };
}

/**
 * Returns the latencies of `eth_sendRawTransactionSync`, and then those of each other way to send. The series take turns
 * of one second, so that all meet an equally warm node.
 */
async function measureInTurns(client: RpcClient, chainId: number, transfers: readonly Signed[], others: Send[]) {
  const sendSync: Send = async ({ raw, hash }) => {
    const { transactionHash, status } = await client.call<Receipt>("eth_sendRawTransactionSync", raw);
    if (transactionHash !== hash || status !== "0x1") throw new Error(`The transaction ${hash} has failed.`);
  };
  const series = [sendSync, ...others].map((send) => ({ send, latencies: [] as number[] }));
  await execute(client, signSetup(chainId));
  for (let first = 0; first < transfers.length; first += LATENCY_RATE)
    for (const { send, latencies } of series)
      latencies.push(...(await timeAtRate(transfers.slice(first, first + LATENCY_RATE), send)));
  await checkBalances(client, transfers.length);
  return series.map(({ latencies }) => latencies.slice(WARM_UP_SECONDS * LATENCY_RATE));
}

/** A request does not wait for the responses to earlier requests. */
const timeAtRate = (transfers: readonly Signed[], send: Send): Promise<number[]> =>
  Promise.all(
    transfers.map(async (transfer, at) => {
      await pause((1_000 * at) / LATENCY_RATE);
      const startMs = performance.now();
      await send(transfer);
      return performance.now() - startMs;
    }),
  );
