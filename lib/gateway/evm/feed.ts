/**
 * Gives a table's blocks to its EVM worker: in order, one list at a time, and only blocks that a certificate proves. A
 * new block is passed on directly if the worker is waiting for it. All other blocks are read from the archive.
 */
import { type DecidingSet, type FedBlock, tableBlockOf } from "@/lib/evm/chain/tableBlock";
import type { EvmGenesis } from "@/lib/evm/chain/types";
import type { ArchivableBlock, TableArchive } from "@/lib/gateway/archive/archive";
import { setsFrom } from "@/lib/gateway/archive/sets";
import { provenHeads } from "@/lib/gateway/responses";
import { ANSWERS_NAMESPACE } from "@/lib/protocol/chain/envelopeTags";
import type { HostedTable } from "./hostedTable";

export interface FeedDeps {
  readonly grown: HostedTable["grown"];
  readonly archive: TableArchive;
  readonly genesis: Pick<EvmGenesis, "params" | "sealing">;
  append(blocks: readonly FedBlock[]): void;
  /** The archive cannot be read. The feed tries again. */
  onFault(fault: unknown): void;
}

export interface Feed {
  /** The worker is ready for the blocks after this height. */
  appended(tableHeight: number): void;
  close(): void;
}

const BLOCKS_MAX = 256;
/** A certificate may arrive, or the database may recover, without a new block. */
const RETRY_MS = 1_000;

export function createFeed(deps: FeedDeps): Feed {
  const { archive, genesis } = deps;
  /** The height that the worker waits for; null while the worker or the archive is busy. */
  let wanted: number | null = null;
  let retry: NodeJS.Timeout | undefined;
  let isClosed = false;

  async function supply(from: number, newest?: ArchivableBlock): Promise<void> {
    wanted = null;
    clearTimeout(retry);
    if (newest?.header.height === from && newest.certificate !== null)
      return deps.append([tableBlockOf(newest, genesis, () => setAt(archive, from))]);
    const blocks = from > archive.tip.height ? [] : await provenFrom(deps, from).catch(deps.onFault);
    if (isClosed) return;
    if (blocks && blocks.length > 0) return deps.append(blocks);
    wanted = from;
    if (from <= archive.tip.height) retry = setTimeout(() => void supply(from), RETRY_MS).unref();
  }

  const stop = deps.grown.add((block) => void (wanted === null || supply(wanted, block)));
  return {
    appended: (tableHeight) => void (isClosed || supply(tableHeight + 1)),
    close() {
      isClosed = true;
      clearTimeout(retry);
      stop();
    },
  };
}

/** A certificate proves its own block and all earlier blocks. */
async function provenFrom({ archive, genesis }: FeedDeps, from: number): Promise<readonly FedBlock[]> {
  if (from < archive.first) throw new Error(`the archive starts at height ${archive.first}, and lacks block ${from}`);
  const count = Math.min(BLOCKS_MAX, archive.tip.height + 1 - from);
  const blocks = await archive.namespaceBlocks(genesis.params.namespace, from, count);
  const certified = 1 + blocks.findLastIndex(({ certificate }) => certificate !== null);
  const isAllProven = certified === 0 && (await provenHeads(archive, from + blocks.length - 1)).ok;
  const proven = isAllProven ? blocks : blocks.slice(0, certified);
  // Blocks without answers cost no second read.
  const hasAnswers =
    genesis.sealing !== undefined &&
    proven.some(({ entries }) => entries.some(({ namespace }) => namespace === ANSWERS_NAMESPACE));
  const answers = hasAnswers ? await archive.namespaceBlocks(ANSWERS_NAMESPACE, from, proven.length) : proven;
  // The archive may end the second list earlier than the first.
  return proven
    .slice(0, answers.length)
    .map((block, at) => tableBlockOf(block, genesis, () => setAt(archive, from + at), answers[at]));
}

/** The set that decided the block at this height. */
function setAt({ config, sets }: TableArchive, height: number): DecidingSet {
  const before = sets.steps.filter(({ header }) => header.height < height);
  const { networkId, setHash, validators } = setsFrom(config, before).config;
  return { networkId, setHash, validators };
}
