/** P28, P30, P40: the validators that decide a table, and its parameters, followed through its archive. */
import { present } from "@/lib/base/assert";
import { type ChainConfig, withSet } from "@/lib/protocol/chain/genesis";
import type { Header } from "@/lib/protocol/chain/header";
import type { Height } from "@/lib/protocol/chain/ids";
import type { SeatStep } from "@/lib/protocol/chain/proof";
import { setOfStep, stepOf } from "@/lib/protocol/chain/seatStep";
import { setAfter } from "@/lib/validator/machine/state/sets";
import type { ArchivedBlock, Reads } from "./reads";

export interface Sets {
  /** With the validators and parameters that decide the next block. */
  readonly config: ChainConfig;
  /** Every change so far, oldest first. */
  readonly steps: readonly SeatStep[];
}

/** The sets after verified changes. @param config any of the table */
export function setsFrom(config: ChainConfig, steps: readonly SeatStep[]): Sets {
  const last = steps.at(-1);
  return { config: withSet(config, last ? setOfStep(last) : { from: 1, seats: config.genesis.validators }), steps };
}

/** The configuration that decided the block at this height. For a later block, the present configuration. */
export function configAt({ config, steps }: Sets, height: Height): ChainConfig {
  if (height >= config.from) return config;
  const before = steps.filter(({ header }) => header.height < height);
  return setsFrom(config, before).config;
}

/** The sets after the next block. @param block with its transactions */
export function setsAfter(sets: Sets, { header, body, certificate }: Omit<ArchivedBlock, "blockId" | "txIds">): Sets {
  const set = setAfter({ table: sets.config }, { header, body: present(body, "the transactions of a block") });
  if (set === null) return sets;
  const step = stepOf(header, present(certificate, "the certificate of a change"), set);
  return { config: withSet(sets.config, set), steps: [...sets.steps, step] };
}

/**
 * The sets after the blocks from `first` to `head`. A set's hash covers its first height, so a hash never returns, and a
 * binary search of the headers finds each change. Any client can write into the namespace of changes, so a search of that
 * namespace would have no bound.
 * @param before the sets before block `first`
 */
export async function readSets(before: Sets, first: Height, head: Header, reads: Reads): Promise<Sets> {
  let sets = before;
  for (let low = first; sets.config.setHash !== head.seatsAfter; low++) {
    for (let high = head.height; low < high; ) {
      const middle = Math.floor((low + high) / 2);
      const { header } = present((await reads.heads(middle, 1))[0], "a header of the archive");
      if (header.seatsAfter === sets.config.setHash) low = middle + 1;
      else high = middle;
    }
    sets = setsAfter(sets, present((await reads.blocks(low, 1, true))[0], "a block of the archive"));
  }
  return sets;
}
