/** Gives a table's final blocks to the worker of its chain: in order, and one list at a time. */
import type { FedBlock } from "@/extras/ethereum/chain/tableBlock";

/** A gateway's archive or a validator. The source has verified its blocks. */
export interface BlockSource {
  /** Never rejects. */
  read(from: number): Supply | Promise<Supply>;
  /** The table's newest final height as far as the source knows. */
  tip(): number;
  close(): void;
}

/** @param wake tells the feed that the source may have more blocks. The feed ignores it during an asynchronous read. */
export type OpenSource = (wake: () => void) => BlockSource;

export interface Supply {
  /** Consecutive, from the requested height on. */
  readonly blocks: readonly FedBlock[];
  /** True if the source will call `wake` for the missing block. Otherwise the feed retries. */
  readonly willWake?: boolean;
  /** Called once the blocks have been sent. The worker may not have executed them yet. Not called after `close`. */
  onSent?(): void;
}

/** A block may become readable without an event: after backfill, a repair, or the recovery of a database. */
const RETRY_MS = 1_000;

export function createFeed(open: OpenSource, append: (blocks: readonly FedBlock[], tableTip: number) => void) {
  /** The height that the worker waits for; null while the worker or the source is busy. */
  let wanted: number | null = null;
  let retry: ReturnType<typeof setTimeout> | undefined;
  /** Tells a read in progress that the worker wants other blocks by now. */
  let turn = 0;
  let isClosed = false;
  const wake = (): void => void (wanted === null || supply(wanted));
  const source = open(wake);

  function pause(): void {
    wanted = null;
    clearTimeout(retry);
    turn++;
  }

  async function supply(from: number): Promise<void> {
    pause();
    const ownTurn = turn;
    const read = source.read(from);
    const { blocks, willWake, onSent } = read instanceof Promise ? await read : read;
    if (isClosed || turn !== ownTurn) return;
    if (blocks.length > 0) append(blocks, source.tip());
    else {
      wanted = from;
      if (!willWake) retry = setTimeout(wake, RETRY_MS);
    }
    onSent?.();
  }

  return {
    /** The worker is ready for the blocks after this height. */
    appended: (tableHeight: number): void => void (isClosed || supply(tableHeight + 1)),
    /** The worker wants no blocks until the next call of `appended`. */
    pause,
    close(): void {
      isClosed = true;
      clearTimeout(retry);
      source.close();
    },
  };
}
