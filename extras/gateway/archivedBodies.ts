/**
 * Keeps a gateway from storing each transaction twice. Once a block is safely in the archive, the observer's store drops
 * the block's body, and reads of that store take the body from the archive. The observer therefore still serves the whole
 * history to its peers. If the archive loses such a body, the observer downloads it again (validator/runtime/wholeStore.ts).
 */
import type { Height } from "@/lib/protocol/chain/ids";
import { encodedTxBytes } from "@/lib/protocol/chain/transaction";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import type { Store } from "@/lib/validator/storage/store";
import type { Archive, TableArchive } from "./archive/archive";
import type { ArchivedBlock } from "./archive/reads";

export interface ArchivedBodies {
  /** The same store, with the bodies that it has dropped. */
  wrap(store: Store): Store;
  /** Drops the bodies that the archive has on its disk. Never rejects: the next call is the retry. */
  prune(): Promise<void>;
}

/** The newest bodies stay, so that the observer starts and follows the table without the archive. */
export const BODIES_KEPT = 16;
/** Heights in one write, so that the first pruning of a long chain does not hold up new blocks. */
const STEP = 256;

/**
 * @param archiveOf returns null while the archive is not open
 * @param former the SQLite archive of a gateway that has moved to Postgres. No body is dropped after that move, so the
 *   former archive has all dropped bodies, and the observer fills the new archive from it.
 */
export function createArchivedBodies(archiveOf: () => TableArchive | null, former?: Archive): ArchivedBodies {
  /** The open stores, each with the height below which it has dropped the bodies in this session. */
  const stores = new Map<Store, Height>();
  let isPruning = false;

  let opened: Promise<TableArchive | null> | undefined;

  /** Only blocks whose bodies a store may have dropped. None if the archive fails, which reports its own faults. */
  async function archived(from: Height, count: number): Promise<readonly ArchivedBlock[]> {
    const current = archiveOf();
    if (current === null) return [];
    opened ??= former?.open(current.signedGenesis).catch(() => null);
    const archive = (await opened) ?? current;
    const length = Math.min(count, archive.tip.height - BODIES_KEPT - from);
    return length < 1 ? [] : archive.blocks(from, length, true).catch(() => []);
  }

  const whole = async (block: FinalBlock | null): Promise<FinalBlock | null> =>
    block?.body === null ? withBody(block, (await archived(block.header.height, 1))[0]) : block;

  async function pruneStore(store: Store, archive: TableArchive, pruned: Height): Promise<void> {
    if (archive.tip.height - BODIES_KEPT <= pruned) return;
    const durable = await archive.persist();
    const newest = await store.lastBlock({ from: 1, until: durable + 1 }, Number.MAX_SAFE_INTEGER);
    if (newest === null || archive.first > (await store.kept()).height) return;
    // An archive that has this block also has the same blocks before it.
    const { height } = newest.header;
    if ((await archive.heads(height, 1))[0]?.blockId !== newest.blockId) return;
    for (let until = pruned; until < height - BODIES_KEPT && stores.has(store); ) {
      until = Math.min(until + STEP, height - BODIES_KEPT);
      await store.prune(until);
      if (stores.has(store)) stores.set(store, until);
    }
  }

  return {
    wrap(store) {
      stores.set(store, 1);
      return {
        ...store,
        block: (height) => store.block(height).then(whole),
        lastBlock: (span, logSizeMax) => store.lastBlock(span, logSizeMax).then(whole),
        async blocks(from, countMax, bytesMax) {
          // The archive is read first, because the store cannot limit a read by the size of bodies that it has dropped.
          const copies = await archived(from, countMax);
          const stored = await store.blocks(from, copies.length || countMax, bytesMax);
          return wholeWithin(
            stored.map((block, at) => withBody(block, copies[at])),
            bytesMax,
          );
        },
        close() {
          stores.delete(store);
          store.close();
        },
      };
    },
    async prune() {
      const archive = archiveOf();
      if (archive === null || isPruning) return;
      isPruning = true;
      for (const [store, pruned] of stores) await pruneStore(store, archive, pruned).catch(() => undefined);
      isPruning = false;
    },
  };
}

const withBody = (block: FinalBlock, copy: ArchivedBlock | undefined): FinalBlock =>
  block.body === null && copy?.blockId === block.blockId ? { ...block, body: copy.body } : block;

/** Ends before the first block without a body, which a peer would take for a report that the block is pruned for good. */
function wholeWithin(blocks: readonly FinalBlock[], bytesMax: number): readonly FinalBlock[] {
  let bytes = 0;
  const end = blocks.findIndex(({ body }, at) => {
    for (const tx of body ?? []) bytes += encodedTxBytes(tx);
    return body === null || (at > 0 && bytes > bytesMax);
  });
  return end < 0 ? blocks : blocks.slice(0, end);
}
