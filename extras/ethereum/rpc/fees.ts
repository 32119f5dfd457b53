/** The methods from which clients choose their fees. */
import type { Hex } from "ox/Hex";
import type { EvmBlock, EvmChain } from "@/extras/ethereum/chain/types";
import { isDeposit } from "@/extras/ethereum/engine/deposit";
import { remember } from "@/lib/base/recent";
import { refused, timedOut } from "./errors";
import { FEE_BLOCKS_MAX, FEE_PERCENTILES_MAX, SEARCH_MS_MAX } from "./limits";
import { invalid, type Methods, parseBlockNumber, parseCount, parseList, quantity } from "./params";
import { decodeFields, effectiveGasPrice } from "./transaction";

/** A tip buys nothing. Clients add it to their fee cap, which then still suffices when a burst raises the base fee. */
export const SUGGESTED_TIP = 1_000_000_000n;

/** Wallets ask for the same blocks and percentiles every few seconds. This is two of the longest responses. */
const CACHED_ROWS_MAX = 2 * FEE_BLOCKS_MAX;

/** What a fee history says about one block. */
interface Row {
  readonly baseFeePerGas: bigint;
  readonly gasUsedRatio: number;
  readonly reward: readonly Hex[];
}

/** By the block's number and the percentiles. */
type Rows = Map<string, Row>;

export function feeMethods(chain: EvmChain): Methods {
  const cached: Rows = new Map();
  return {
    eth_gasPrice: () => quantity(chain.nextBaseFee() + SUGGESTED_TIP),
    eth_maxPriorityFeePerGas: () => quantity(SUGGESTED_TIP),
    eth_baseFee: () => quantity(chain.nextBaseFee()),
    eth_blobBaseFee: () => "0x1",
    eth_feeHistory: ([count, newest, percentiles]) =>
      feeHistory(
        chain,
        cached,
        parseCount(count, "blockCount"),
        parseBlockNumber(chain, newest),
        parsePercentiles(percentiles),
      ),
  };
}

function parsePercentiles(value: unknown): number[] {
  let previous = 0;
  return parseList(value ?? [], "rewardPercentiles", FEE_PERCENTILES_MAX).map((percentile) => {
    if (typeof percentile !== "number" || percentile < previous || percentile > 100)
      throw invalid("rewardPercentiles", "ascending numbers from 0 to 100");
    previous = percentile;
    return percentile;
  });
}

/** Reads from the newest block back. When its time is over, it returns fewer blocks, which the method's schema allows. */
function feeHistory(chain: EvmChain, cached: Rows, count: number, newest: number, percentiles: readonly number[]) {
  const head = chain.head().number;
  if (newest > head) throw refused(`request beyond head block: requested ${newest}, head ${head}`);
  if (count === 0) return { oldestBlock: "0x0", baseFeePerGas: [], gasUsedRatio: [] };
  const deadline = performance.now() + SEARCH_MS_MAX;
  const rows: Row[] = [];
  const asked = percentiles.join();
  for (let number = newest; rows.length < Math.min(count, FEE_BLOCKS_MAX) && performance.now() < deadline; number--) {
    const key = `${number} ${asked}`;
    // A cached row may be of a block that has been pruned since.
    const row = (number >= chain.firstBlock() ? cached.get(key) : null) ?? readRow(chain, number, percentiles);
    if (row === null) break;
    remember(cached, key, row, CACHED_ROWS_MAX);
    rows.unshift(row);
  }
  if (rows.length === 0) throw timedOut();
  const following = chain.header(newest + 1)?.baseFeePerGas ?? chain.nextBaseFee();
  const baseFeePerGas = [...rows.map((row) => row.baseFeePerGas), following].map(quantity);
  return {
    oldestBlock: quantity(newest + 1 - rows.length),
    ...(percentiles.length > 0 && { reward: rows.map(({ reward }) => reward) }),
    baseFeePerGas,
    gasUsedRatio: rows.map((row) => row.gasUsedRatio),
    baseFeePerBlobGas: baseFeePerGas.map(() => "0x1"),
    blobGasUsedRatio: rows.map(() => 0),
  };
}

function readRow(chain: EvmChain, number: number, percentiles: readonly number[]): Row | null {
  const header = number < 0 ? null : chain.header(number);
  if (header === null) return null;
  const { baseFeePerGas, gasUsed, gasLimit } = header;
  const block = percentiles.length > 0 && gasUsed > 0 ? chain.block(number) : null;
  const reward = block === null ? percentiles.map(() => "0x0" as const) : rewardsOf(block, percentiles);
  return { baseFeePerGas, gasUsedRatio: gasUsed / gasLimit, reward };
}

/** The tips at these percentiles of the block's gas, without that of deposits, which pay no fee. */
function rewardsOf({ transactions, baseFeePerGas }: EvmBlock, percentiles: readonly number[]) {
  const paid = transactions
    .filter(({ raw }) => !isDeposit(raw))
    .map((tx) => ({ gas: tx.gasUsed, tip: effectiveGasPrice(decodeFields(tx.raw), baseFeePerGas) - baseFeePerGas }))
    .sort((a, b) => Number(a.tip - b.tip));
  const gasUsed = paid.reduce((sum, { gas }) => sum + gas, 0);
  return percentiles.map((percentile) => {
    let remaining = Math.floor((gasUsed * percentile) / 100);
    for (const { gas, tip } of paid) {
      remaining -= gas;
      if (remaining <= 0) return quantity(tip);
    }
    return "0x0";
  });
}
