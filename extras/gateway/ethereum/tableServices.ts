/** What a gateway's table does for its EVM worker: supplies blocks and receipts, and submits transactions. */

import { type FedBlock, tableBlockOf } from "@/extras/ethereum/chain/tableBlock";
import type { EvmGenesis } from "@/extras/ethereum/chain/types";
import type { OpenSource } from "@/extras/ethereum/host/feed";
import type { ArchivableBlock, TableArchive } from "@/extras/gateway/archive/archive";
import { configAt } from "@/extras/gateway/archive/sets";
import { receiptOf } from "@/extras/gateway/receipt";
import { provenHeads } from "@/extras/gateway/responses";
import type { ThreadDeps } from "@/extras/headless/ethereum/thread";
import { ANSWERS_NAMESPACE } from "@/lib/protocol/chain/envelopeTags";
import type { TxId } from "@/lib/protocol/chain/ids";
import type { HostedTable } from "./hostedTable";

export const tableServices = (
  table: HostedTable,
  archive: TableArchive,
  genesis: EvmGenesis,
  warn: ThreadDeps["warn"],
): Pick<ThreadDeps, "source" | "submit" | "refusal" | "receipt"> => ({
  source: archiveSource({
    grown: table.grown,
    archive,
    genesis,
    tip() {
      const { tip, behindBy } = table.observer.view();
      return Math.max(archive.tip.height, tip.height + behindBy);
    },
    onError: warn,
  }),
  async submit(txs, withinMs, client) {
    try {
      const outcomes = await table.submit(txs, performance.now() + withinMs, client).outcomes;
      return outcomes.map((outcome) => (outcome.ok ? null : `${outcome.error.code}: ${outcome.error.detail}`));
    } catch (error) {
      warn(error);
      return txs.map(() => "not-ready: the gateway cannot submit at present");
    }
  },
  refusal() {
    const isListed = archive.config.params.submitters?.some((key) => key === table.submitter) ?? true;
    return isListed ? undefined : "not-submitter: this gateway has no key that the table lists among its submitters";
  },
  async receipt(tableId) {
    const found = await receiptOf(archive, tableId as TxId).catch(warn);
    return found?.ok ? found.value : null;
  },
});

interface SourceDeps {
  readonly grown: HostedTable["grown"];
  readonly archive: TableArchive;
  readonly genesis: Pick<EvmGenesis, "params">;
  tip(): number;
  /** The archive cannot be read. The feed tries again. */
  onError(error: unknown): void;
}

const BLOCKS_MAX = 256;

/**
 * A gateway's blocks for its EVM worker: only blocks that a certificate proves. A new block is passed on directly if the
 * worker is waiting for it. All other blocks are read from the archive.
 */
export const archiveSource =
  (deps: SourceDeps): OpenSource =>
  (wake) => {
    const { archive, genesis } = deps;
    let newest: ArchivableBlock | undefined;
    return {
      read(from) {
        if (newest?.header.height === from && newest.certificate !== null)
          return { blocks: [tableBlockOf(newest, genesis.params, () => configAt(archive.sets, from + 1))] };
        // If the archive starts too late, the executor loads a snapshot (E19).
        if (from > archive.tip.height || from < archive.first) return { blocks: [], willWake: true };
        return provenFrom(deps, from)
          .catch(deps.onError)
          .then((blocks) => ({ blocks: blocks ?? [] }));
      },
      tip: deps.tip,
      close: deps.grown.add((block) => {
        newest = block;
        wake();
        newest = undefined;
      }),
    };
  };

/** A certificate proves its own block and all earlier blocks. */
async function provenFrom({ archive, genesis }: SourceDeps, from: number): Promise<readonly FedBlock[]> {
  const count = Math.min(BLOCKS_MAX, archive.tip.height + 1 - from);
  const blocks = await archive.namespaceBlocks(genesis.params.namespace, from, count);
  const certified = 1 + blocks.findLastIndex(({ certificate }) => certificate !== null);
  const isAllProven = certified === 0 && (await provenHeads(archive, from + blocks.length - 1)).ok;
  const proven = isAllProven ? blocks : blocks.slice(0, certified);
  // Blocks without answers cost no second read.
  const hasAnswers =
    Boolean(archive.config.params.sealedMax) &&
    proven.some(({ entries }) => entries.some(({ namespace }) => namespace === ANSWERS_NAMESPACE));
  const answers = hasAnswers ? await archive.namespaceBlocks(ANSWERS_NAMESPACE, from, proven.length) : proven;
  // The archive may end the second list earlier than the first.
  return proven
    .slice(0, answers.length)
    .map((block, at) => tableBlockOf(block, genesis.params, () => configAt(archive.sets, from + at + 1), answers[at]));
}
