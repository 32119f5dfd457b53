/** Names the keys that are lost with a table, and what they control. Reads only storage, because the table is not running. */

import { countOf } from "@/lib/base/format";
import type { StoredItems } from "@/lib/page/state/extension";
import type { StoredTable } from "./inventory";

/** One text for each loss. Empty if no key in this browser controls anything. */
export function lossesOf(
  { seats, items, networkId }: Pick<StoredTable, "seats" | "items" | "networkId">,
  local: Pick<Storage, "getItem"> | null,
  extras: readonly StoredItems[],
): readonly string[] {
  const validators = seats.filter(({ holds }) => holds === "seat" || (holds === "lobby" && networkId === null));
  const count = (wanted: string): number => validators.filter(({ purpose }) => purpose === wanted).length;
  const listed = seats.filter(({ holds }) => holds === "access").length;
  return [
    count("seat") > 0 && `${countOf(count("seat"), "validator")} will be deleted, and can never vote again.`,
    count("practice") > 0 &&
      `${countOf(count("practice"), "practice validator")} will be deleted, and can never vote again.`,
    listed > 0 && `${countOf(listed, "key")} that the table allows to read or submit will be deleted.`,
    ...items.flatMap((item) => extras.flatMap(({ lossOf }) => lossOf(item, local?.getItem(item) ?? null) ?? [])),
  ].filter((loss) => loss !== false);
}
