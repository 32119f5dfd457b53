/** Measures transfers per second, from the first request to the last receipt. Both nodes get the same bytes. */
import { setTimeout as pause } from "node:timers/promises";
import { type Hex, numberToHex } from "viem";
import type { RpcClient } from "./client";
import { withAnvil, withDevnet } from "./nodes";
import type { Signed } from "./signer";
import { checkBalances, signSetup, signTransfers } from "./token";

export interface TransferFigures {
  /** Transfers per second. */
  readonly devnet: number;
  /** One figure for each mining interval. */
  readonly anvil: readonly { readonly blockSeconds: number; readonly tps: number }[];
}

export interface Receipt {
  readonly transactionHash: Hex;
  readonly status: Hex;
}

/** With automine, anvil accepts this load but never executes a part of it. Longer intervals are slower. */
const ANVIL_BLOCK_SECONDS = [0.02, 0.05, 0.1];
/** Transfers before the timed ones. They create the recipients' balances and warm up the compilers. */
const WARM_UP = 1_000;
const BATCH = 100;
/**
 * Open requests. The devnet responds when a batch has its receipts, so it needs enough to reach {@link PENDING_MAX}.
 * anvil responds at once, and as many would halve its throughput.
 */
const REQUESTS = { devnet: 20, anvil: 4 };
/** No request starts while this many transactions have no receipt. */
const PENDING_MAX = 2_000;
const POLL_MS = 10;
const STALL_MS = 30_000;

export async function measureTransfers(count: number): Promise<TransferFigures> {
  const { chainId, measure, devnet } = await withDevnet([], async ({ chainId, client }) => {
    const measure = prepare(chainId, count);
    return { chainId, measure, devnet: await measure(client, REQUESTS.devnet) };
  });
  const anvil = [];
  for (const blockSeconds of ANVIL_BLOCK_SECONDS)
    anvil.push({
      blockSeconds,
      tps: await withAnvil(chainId, blockSeconds, (client) => measure(client, REQUESTS.anvil)),
    });
  return { devnet, anvil };
}

/** Signs the load. Returns the function that measures a new node with that load. */
function prepare(chainId: number, count: number): (client: RpcClient, requests: number) => Promise<number> {
  const setup = signSetup(chainId);
  const [warmUp, timed] = [signTransfers(chainId, 0, WARM_UP), signTransfers(chainId, WARM_UP, count)];
  return async (client, requests) => {
    await execute(client, setup);
    await execute(client, warmUp, requests);
    const startMs = performance.now();
    await execute(client, timed, requests);
    const tps = Math.round((1_000 * count) / (performance.now() - startMs));
    await checkBalances(client, WARM_UP + count);
    return tps;
  };
}

/** Signing blocks the client, so a long series is signed and sent in parts. */
const PART = 10_000;

export async function executeTransfers(client: RpcClient, chainId: number, from: number, until: number): Promise<void> {
  for (let first = from; first < until; first += PART)
    await execute(client, signTransfers(chainId, first, Math.min(PART, until - first)));
}

/**
 * Sends the transactions in batches, and reads the receipts of each new block.
 * @throws Error unless each transaction gets exactly one receipt, which reports success
 */
export async function execute(
  client: RpcClient,
  transactions: readonly Signed[],
  requests = REQUESTS.devnet,
): Promise<void> {
  const pending = new Set<Hex>();
  let [sent, isOver] = [0, false];
  let read = Number(await client.call("eth_blockNumber"));

  async function send(): Promise<void> {
    while (sent < transactions.length && !isOver) {
      if (pending.size >= PENDING_MAX) {
        await pause(POLL_MS);
        continue;
      }
      const batch = transactions.slice(sent, sent + BATCH);
      sent += batch.length;
      for (const { hash } of batch) pending.add(hash);
      const calls = batch.map(({ raw }) => [raw]);
      await client.batch("eth_sendRawTransaction", calls);
    }
  }

  async function receive(): Promise<void> {
    let progressMs = performance.now();
    while ((sent < transactions.length || pending.size > 0) && !isOver) {
      if (performance.now() - progressMs > STALL_MS) throw new Error(`${pending.size} transactions got no receipt.`);
      const head = Number(await client.call("eth_blockNumber"));
      if (head === read) {
        await pause(POLL_MS);
        continue;
      }
      const calls = Array.from({ length: Math.min(BATCH, head - read) }, () => [numberToHex(++read)]);
      for (const { transactionHash, status } of (await client.batch<Receipt[]>("eth_getBlockReceipts", calls)).flat()) {
        if (!pending.delete(transactionHash)) throw new Error(`Got an unexpected receipt for ${transactionHash}.`);
        if (status !== "0x1") throw new Error(`The transaction ${transactionHash} has failed.`);
        progressMs = performance.now();
      }
    }
  }

  await Promise.all([receive(), ...Array.from({ length: requests }, send)]).finally(() => {
    isOver = true;
  });
}
