/** P22: reads what a durable store keeps: where its history begins, and the earlier blocks that stay for good. */
import type { Height } from "@/lib/protocol/chain/ids";
import { ALL_KEPT, type Kept } from "@/lib/validator/records/blocks";
import type { Reader } from "./engine";
import { keptFrom } from "./kept";
import { numberKey, numberOf, SETS, within } from "./keys";
import { blockRecord, keptRecord, open, openWhole } from "./records";

/** A store that has dropped nothing has no mark. */
export const readKept = async (reader: Reader): Promise<Kept> =>
  openWhole("marks", "kept", keptRecord, await reader.get("marks", "kept")) ?? ALL_KEPT;

/** A block that changes the validator set. It stays for good, with its body and its record of IDs. */
export interface SetChange {
  readonly height: Height;
  /** The key of the record of IDs; null if the block is damaged. */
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
