/** Blocks and a genesis of version 3, for the checks of pruning. */
import { toHex } from "@/lib/base/bytes";
import { blockIdOf, type Header } from "@/lib/protocol/chain/header";
import type { NamespaceRoot, SetHash } from "@/lib/protocol/chain/ids";
import { unboundedParams } from "@/lib/protocol/chain/params";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import type { ValidatorSet } from "@/lib/protocol/chain/validatorSet";
import type { FinalBlock } from "@/lib/validator/records/blocks";
import type { Store } from "@/lib/validator/storage/store";
import { bytesOf, finalOf, sampleBlock, signedGenesisOf } from "./samples";

/**
 * Returns a version 3 genesis with this deduplication window. A store does not validate parameters, so the window may
 * be far smaller than that of a real table.
 */
export function genesisWithWindow(dedupWindow: number): SignedGenesis {
  const signedGenesis = signedGenesisOf("unbounded", 0);
  const params = { ...unboundedParams(signedGenesis.genesis.params), dedupWindow };
  return { ...signedGenesis, genesis: { ...signedGenesis.genesis, version: 3, params } };
}

/**
 * Returns a version 3 block after `parent`. `gap` is the number of heights and log entries to leave out between them.
 */
export function unboundedBlock(
  parent: FinalBlock | undefined,
  names: readonly string[],
  gap = { heights: 0, entries: 0 },
): FinalBlock {
  const block = sampleBlock(null, names);
  const header: Header = {
    ...block.header,
    version: 3,
    parentId: parent?.blockId ?? block.header.parentId,
    height: (parent?.header.height ?? 0) + 1 + gap.heights,
    logSize: (parent?.header.logSize ?? 0) + names.length + gap.entries,
    namespaceCount: 0,
    namespaceRoot: toHex(bytesOf("namespaces")) as NamespaceRoot,
    seatsAfter: toHex(bytesOf("seats")) as SetHash,
  };
  return finalOf({ ...block, header, blockId: blockIdOf(header) });
}

export const setAfter = ({ header }: FinalBlock): ValidatorSet => ({
  from: header.height + 1,
  seats: signedGenesisOf("any", 0).genesis.validators,
});

/** Waits for the pruning that a durable store does after a write. */
export async function pruned(store: Store & { settled?(): Promise<void> }): Promise<void> {
  await store.settled?.();
}
