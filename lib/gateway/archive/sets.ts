/**
 * P28, P30: the validators that decide a table, followed through its archive. A change is the first transaction of its
 * block, in a namespace of its own, by which a restart finds all changes again.
 */
import { present } from "@/lib/base/assert";
import { type ChainConfig, withSet } from "@/lib/protocol/chain/genesis";
import type { Height } from "@/lib/protocol/chain/ids";
import type { SeatStep } from "@/lib/protocol/chain/proof";
import { setAfter } from "@/lib/validator/machine/state/sets";
import type { ArchivedBlock } from "./reads";

export interface Sets {
  /** With the validators that decide the next block. */
  readonly config: ChainConfig;
  /** Every change so far, oldest first. */
  readonly steps: readonly SeatStep[];
}

/** The sets after verified changes. @param config as it is sealed */
export function setsFrom(config: ChainConfig, steps: readonly SeatStep[]): Sets {
  const last = steps.at(-1);
  return { config: last ? withSet(config, { from: last.header.height + 1, seats: last.seats }) : config, steps };
}

/** The sets after the next block. @param block with its transactions */
export function setsAfter(sets: Sets, { header, body, certificate }: Omit<ArchivedBlock, "blockId" | "txIds">): Sets {
  const set = setAfter({ table: sets.config }, { header, body: present(body, "the transactions of a block") });
  if (set === null) return sets;
  const step = { header, certificate: present(certificate, "the certificate of a change"), seats: set.seats };
  return { config: withSet(sets.config, set), steps: [...sets.steps, step] };
}

/**
 * The sets after all blocks of an archive.
 * @param before the sets before its first block
 * @param heights of the blocks that may have changed the set, ascending
 */
export async function readSets(
  before: Sets,
  heights: readonly Height[],
  read: (height: Height) => Promise<ArchivedBlock>,
): Promise<Sets> {
  let sets = before;
  for (const height of heights) sets = setsAfter(sets, await read(height));
  return sets;
}
