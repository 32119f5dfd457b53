/** P22: reads where a durable store's history begins, and which earlier blocks are never pruned. */
import type { Height } from "@/lib/protocol/chain/ids";
import { ALL_KEPT, type Kept } from "@/lib/validator/records/blocks";
import type { Reader } from "./engine";
import { keptFrom } from "./kept";
import { numberKey, numberOf, SETS, within } from "./keys";
import { blockRecord, keptRecord, open, openWhole } from "./records";

/**
 * Reads the height and log position at which the stored history begins. A store that has pruned nothing has no `kept`
 * record, and its history begins at the first block.
 */
export const readKept = async (reader: Reader): Promise<Kept> =>
  openWhole("marks", "kept", keptRecord, await reader.get("marks", "kept")) ?? ALL_KEPT;

/** A block that changes the validator set. The block, its body and its ID record are never pruned. */
export interface SetChange {
  readonly height: Height;
  /**
   * The log position of the block's first transaction ID. The record that holds the block's transaction IDs is keyed by
   * this position. Null if the block is damaged.
   */
  readonly logIndex: number | null;
}

export async function readSetChanges(reader: Reader): Promise<SetChange[]> {
  const keys = await reader.keys("marks", within(SETS));
  return Promise.all(
    keys.map(async (setKey) => {
      const height = numberOf(setKey.slice(SETS.length + 1)) - 1;
      const block = open("blocks", numberKey(height), blockRecord, await reader.get("blocks", numberKey(height)));
      return typeof block === "object" ? keptFrom(block.header) : { height, logIndex: null };
    }),
  );
}
