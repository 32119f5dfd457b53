/**
 * Measures the CPU time in which a new node gets a state: by replaying one payment for each account, and from a snapshot. Both
 * executors use SQLite, and neither time includes the network.
 */
import { join } from "node:path";
import { numberToHex, parseGwei } from "viem";
import { DEVNET_CHAIN_ID } from "@/extras/devnet/ethereum/ethereum";
import { ACCOUNTS, secondRules, tableBlock, testGenesis } from "@/extras/ethereum/chain/testing/testChain";
import type { TableBlock } from "@/extras/ethereum/chain/types";
import { createTestTable } from "@/extras/ethereum/executor/testing/testTable";
import { openSqlStorage } from "@/extras/ethereum/host/sqlStorage";
import { type ChainFile, openChainFile } from "@/extras/ethereum/thread/chainFile";
import { present } from "@/lib/base/assert";
import { fromHex } from "@/lib/base/bytes";
import { withWorkspace } from "@/tools/harness/workspace";
import { WORK_PER_SECOND } from "./nodes";
import { sign } from "./signer";

/** Milliseconds of CPU time. `serving` is that of the peer which sends the snapshot. */
export type SnapshotFigures = Readonly<Record<"replay" | "loading" | "serving", number>>;

const GENESIS = testGenesis(secondRules({ chainId: DEVNET_CHAIN_ID, workPerSecond: WORK_PER_SECOND }));
const PAYMENT = {
  type: "eip1559",
  chainId: DEVNET_CHAIN_ID,
  gas: 21_000n,
  maxFeePerGas: parseGwei("100"),
  value: 1n,
} as const;
/** Below the gas target, so that the base fee does not rise. */
const BLOCK_PAYMENTS = 500;
/** In the test table's virtual time. */
const LOADING_SECONDS_MAX = 3_600;

/** Creates each account with one payment, which is the history that replays fastest. */
export function signAccounts(accounts: number): readonly TableBlock[] {
  const payments = Array.from({ length: accounts }, (_, nonce) => {
    const to = numberToHex(0x10_000 + nonce, { size: 20 });
    return fromHex(sign({ ...PAYMENT, nonce, to }, ACCOUNTS[0].privateKey).raw.slice(2));
  });
  // A state is due at even heights.
  const length = 2 * Math.ceil(accounts / BLOCK_PAYMENTS / 2);
  return Array.from({ length }, (_, at) => tableBlock(at + 1, payments.splice(0, BLOCK_PAYMENTS)));
}

export const measureSnapshot = (blocks: readonly TableBlock[]): Promise<SnapshotFigures> =>
  withWorkspace("bench-evm", async ({ folder }) => {
    const table = await createTestTable(["seat"], GENESIS);
    table.blocks.push(...blocks);
    const files: ChainFile[] = [];
    function start(name: string, first: number) {
      const file = openChainFile(join(folder, `${name}.db`));
      files.push(file);
      return table.start(name, { storage: openSqlStorage(file, () => undefined), history: "all", first });
    }

    const seat = start("seat", 1);
    const [replay] = timed(() => table.wait(1));
    const { step } = seat.executor;
    let serving = 0;
    seat.executor.step = () => {
      const [ms, hasMore] = timed(step);
      serving += ms;
      return hasMore;
    };
    const joiner = start("joiner", blocks.length + 1);
    const hash = seat.chain?.head().hash;
    const [both] = timed(() => {
      for (let seconds = 0; joiner.chain?.head().hash !== hash; seconds++) {
        if (seconds > LOADING_SECONDS_MAX) throw new Error(`No snapshot: ${joiner.executor.status().waiting}.`);
        table.wait(1_000);
      }
    });
    const chain = present(joiner.chain, "the loaded chain");
    const { nonce } = chain.engine.account(
      present(chain.stateAt(chain.head().number), "its state"),
      ACCOUNTS[0].address,
    );
    if (nonce !== blocks.flatMap(({ transactions }) => transactions).length)
      throw new Error(`The snapshot has only ${nonce} payments.`);
    for (const file of files) file.close();
    return { replay: Math.round(replay), loading: Math.round(both - serving), serving: Math.round(serving) };
  });

function timed<T>(run: () => T): readonly [cpuMs: number, result: T] {
  const before = process.cpuUsage();
  const result = run();
  const { user, system } = process.cpuUsage(before);
  return [(user + system) / 1_000, result];
}
