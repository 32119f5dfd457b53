/** JSON-RPC and the snapshot command, on a devnet's Ethereum chain of token transfers and empty blocks. */
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { type Hex, numberToHex } from "viem";
import { OWED_BLOCKS_MAX } from "@/extras/ethereum/chain/controls";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { present } from "@/lib/base/assert";
import type { RpcClient } from "@/tools/bench/evm/client";
import { withDevnet } from "@/tools/bench/evm/nodes";
import type { Signed } from "@/tools/bench/evm/signer";
import { signSetup, signTransfers } from "@/tools/bench/evm/token";
import { execute } from "@/tools/bench/evm/transfers";
import { withWorkspace } from "@/tools/harness/workspace";
import { command, prepareCommands } from "./calls";
import type { Input, Stopwatch } from "./stopwatch";

interface Transaction {
  readonly hash: Hex;
  readonly from: Hex;
  readonly to: Hex;
  readonly input: Hex;
}

/** Mining takes most of this part's time. */
const MINED_SHARE = 1 / 5;
const BATCH = 100;
const SENDERS = DEVELOPMENT_ACCOUNTS.length;
const RECEIPT_MS = 60_000;

export const timeEthereum = ({ blockTransactions, blocks }: Input, { once, often }: Stopwatch): Promise<void> =>
  withDevnet(["--seats", "1"], async ({ client, chainId, link }) => {
    await execute(client, signSetup(chainId));
    await once("JSON-RPC: anvil_mine, a fifth of the chain", async () => {
      for (let left = MINED_SHARE * blocks; left > 0; left -= OWED_BLOCKS_MAX)
        await client.call("anvil_mine", Math.min(left, OWED_BLOCKS_MAX));
    });
    const first = Number(await client.call("eth_blockNumber"));
    const transfers = signTransfers(chainId, 0, blockTransactions);
    await once("JSON-RPC: a block's transfers, until their receipts", () => executeAtOnce(client, transfers));
    const { number, transactions } = await fullestBlock(client, first);
    const { hash, from, to, input } = present(transactions.at(-1), "a transfer");
    console.error(`The fullest block has ${transactions.length} transfers.`);

    const call = { from, to, data: input };
    const calls: Record<string, readonly unknown[]> = {
      eth_blockNumber: [],
      eth_getBalance: [from, "latest"],
      eth_getProof: [to, ["0x0"], "latest"],
      eth_call: [call, "latest"],
      eth_estimateGas: [call],
      eth_createAccessList: [call],
      eth_simulateV1: [{ blockStateCalls: [{ calls: [call] }] }],
      eth_getTransactionByHash: [hash],
      "eth_getBlockByNumber, hashes": [number, false],
      "eth_getBlockByNumber, full": [number, true],
      eth_getBlockReceipts: [number],
      "eth_getLogs, the block": [{ fromBlock: number, toBlock: number }],
      "eth_getLogs, the chain, no match": [{ fromBlock: "0x0", address: from }],
      "eth_feeHistory, 20 blocks": [20, "latest", [25, 50, 75]],
      "eth_feeHistory, 1,024 blocks": [1_024, "latest", [25, 50, 75]],
      debug_getRawBlock: [number],
      debug_getRawReceipts: [number],
      debug_traceTransaction: [hash, { tracer: "callTracer" }],
      debug_traceBlockByNumber: [number, { tracer: "callTracer" }],
      txpool_content: [],
    };
    for (const [name, params] of Object.entries(calls))
      await often(`JSON-RPC: ${name}`, () => client.call(name.replace(/,.*/, ""), ...params));

    await prepareCommands("snapshot");
    await withWorkspace("snapshot", async ({ folder }) => {
      const file = join(folder, "state");
      await once("command: snapshot write", () => command("snapshot", ["write", file, "--room", link]));
      await once("command: snapshot verify", () => command("snapshot", ["verify", file, "--network", link]));
    });
  });

/** The table stalls until it has all transfers, so that they fill blocks up to the gas limit. */
async function executeAtOnce(client: RpcClient, transfers: readonly Signed[]): Promise<void> {
  await client.call("roundtable_stall");
  for (const unsent = transfers.map(({ raw }) => [raw]); unsent.length > 0; )
    await client.batch("eth_sendRawTransaction", unsent.splice(0, BATCH));
  await client.call("roundtable_heal");
  for (const { hash } of transfers.slice(-SENDERS))
    for (
      const endMs = Date.now() + RECEIPT_MS;
      !(await client.call("eth_getTransactionReceipt", hash));
      await pause(20)
    )
      if (Date.now() > endMs) throw new Error(`The transfer ${hash} got no receipt.`);
}

async function fullestBlock(client: RpcClient, first: number) {
  const length = Number(await client.call("eth_blockNumber")) - first + 1;
  const all = await client.batch<{ number: Hex; transactions: readonly Transaction[] }>(
    "eth_getBlockByNumber",
    Array.from({ length }, (_, at) => [numberToHex(first + at), true]),
  );
  return all.reduce((most, block) => (block.transactions.length >= most.transactions.length ? block : most));
}
