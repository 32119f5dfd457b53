/**
 * Tracks the validator sets that a light client has verified (P30), and finds the set that decided a given header.
 * seatSteps.ts verifies each change of the set.
 */

import { countOf } from "@/lib/base/format";
import { ok, type Result } from "@/lib/base/result";
import type { ChainConfig } from "@/lib/protocol/chain/genesis";
import { blockIdOf, type Header } from "@/lib/protocol/chain/header";
import type { BlockId, Height } from "@/lib/protocol/chain/ids";
import type { SeatStep } from "@/lib/protocol/chain/proof";
import type { Verifier } from "@/lib/protocol/crypto/verifier";
import { followSeats, type StepParams } from "./seatSteps";
import { type Finding, fails, holds } from "./steps";

/**
 * The validator sets that a light client has verified. `tables` has the configuration of each set, oldest first.
 * `changedBy` has the ID of each block that changed the set, by height.
 */
export interface KnownSets {
  readonly tables: readonly [ChainConfig, ...ChainConfig[]];
  readonly changedBy: ReadonlyMap<Height, BlockId>;
}

export const firstSet = (table: ChainConfig): KnownSets => ({ tables: [table], changedBy: new Map() });

export const lastSet = ({ tables }: KnownSets): ChainConfig => tables.at(-1) as ChainConfig;

/**
 * The configuration at a height. The result is reliable only if a block of that height or a later height has been
 * verified with these sets. Otherwise the sets may lack a change that happened before that height.
 */
export const setAt = ({ tables }: KnownSets, height: Height): ChainConfig =>
  tables.findLast(({ from }) => from <= height) ?? tables[0];

/**
 * Returns the height at which the validators of the given configuration took their current seats. That height can be
 * lower than the configuration's `from`, because a change of parameters starts a new configuration but keeps the
 * validators (P40).
 */
export function seatedFrom({ tables }: KnownSets, { from, validators }: ChainConfig): Height {
  const keysOf = (seats: ChainConfig["validators"]): string => seats.map(({ signingKey }) => signingKey).join();
  const former = tables.findLastIndex((table) => table.from < from && keysOf(table.validators) !== keysOf(validators));
  return tables[former + 1]?.from ?? from;
}

/**
 * Adds one validator set change to the known sets. Returns an error if the change is invalid, for example if the latest
 * known set has not signed the change.
 */
export async function afterStep(
  known: KnownSets,
  step: SeatStep,
  verifier: Verifier,
  params?: StepParams,
): Promise<Result<KnownSets, string>> {
  const next = await followSeats(lastSet(known), [step], verifier, params);
  if (!next.ok) return next;
  const changedBy = new Map([...known.changedBy, [step.header.height, blockIdOf(step.header)]]);
  return ok({ tables: [...known.tables, next.value], changedBy });
}

/**
 * Returns the validator set that must have certified this header, or undefined if `known` lacks a change of the set.
 * The header's `seatsAfter` reveals a missing change, because it is the hash of the set that applies after the block.
 */
export function decidingSet({ tables, changedBy }: KnownSets, header: Header): ChainConfig | undefined {
  const table = tables.findLast(({ from }) => from <= header.height);
  const isKnown = header.seatsAfter === table?.setHash || changedBy.get(header.height) === blockIdOf(header);
  return isKnown ? table : undefined;
}

/**
 * Checks that the headers form a chain, newest first: each header is the parent of the one before it in the list. Every
 * header but the first must also agree with the known validator set changes:
 * - If the set changed at the header's height, the header must be the block that made the change. Otherwise the new set
 *   could forge older blocks, by certifying a block that descends from them.
 * - The header's `seatsAfter` must be the hash of a known set. Otherwise a proof could omit an amendment (P40). An
 *   amendment keeps the validators, so later certificates would still verify. But it changes the set's hash, because
 *   the hash covers the set's first height.
 */
export function checkDescent(headers: readonly Header[], known: KnownSets): Finding {
  for (const [i, header] of headers.entries()) {
    const child = headers[i - 1];
    if (child === undefined) continue;
    if (header.height !== child.height - 1) return fails(`got height ${header.height}, want ${child.height - 1}`);
    const blockId = blockIdOf(header);
    if (blockId !== child.parentId) return fails(`got block ${blockId}, want parent ${child.parentId}`);
    const changed = known.changedBy.get(header.height);
    if (changed !== undefined && changed !== blockId)
      return fails(`got block ${blockId} of height ${header.height}, want ${changed}, which changed the validators`);
    if (decidingSet(known, header) === undefined)
      return fails(
        `got no change to validator set ${header.seatsAfter}, want all changes up to height ${header.height}`,
      );
  }
  const [first, last] = [headers[0] as Header, headers.at(-1) as Header];
  return holds(
    headers.length === 1
      ? `the certificate is for block ${first.height} itself`
      : `block ${last.height} is reached by ${countOf(headers.length - 1, "parent link")} from block ${first.height}`,
  );
}
