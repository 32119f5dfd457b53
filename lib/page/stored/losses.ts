/** Names the keys that are lost with a table, and what they control. Reads only storage, because the table is not running. */

import { etherWords, SHORT_DIGITS } from "@/extras/ethereum/page/selectors/etherWords";
import { keyPrefix } from "@/extras/ethereum/page/storedKeys";
import { countOf } from "@/lib/base/words";
import type { StoredTable } from "./inventory";

/** One text for each loss. Empty if no key in this browser controls anything. */
export function lossesOf(
  { seats, items, networkId }: Pick<StoredTable, "seats" | "items" | "networkId">,
  local: Pick<Storage, "getItem"> | null,
): readonly string[] {
  const validators = seats.filter(({ holds }) => holds === "seat" || (holds === "lobby" && networkId === null));
  const count = (wanted: string): number => validators.filter(({ purpose }) => purpose === wanted).length;
  const listed = seats.filter(({ holds }) => holds === "access").length;
  const prefix = keyPrefix(networkId ?? "");
  return [
    count("seat") > 0 && `${countOf(count("seat"), "validator")} will be deleted, and can never vote again.`,
    count("practice") > 0 &&
      `${countOf(count("practice"), "practice validator")} will be deleted, and can never vote again.`,
    listed > 0 && `${countOf(listed, "key")} that the table allows to read or submit will be deleted.`,
    ...items.map((item) => item.startsWith(prefix) && accountLoss(item.slice(prefix.length), local?.getItem(item))),
  ].filter((loss) => loss !== false);
}

function accountLoss(address: string, item: string | null | undefined): string {
  const { balance, tokens, withdrawals } = fieldsIn(item);
  const counted = (list: unknown, one: string, many?: string) =>
    Array.isArray(list) && list.length > 0 && countOf(list.length, one, many);
  const seen = [
    typeof balance === "string" && /^\d+$/.test(balance) && etherWords(BigInt(balance), SHORT_DIGITS),
    counted(tokens, "kind of token", "kinds of token"),
    counted(withdrawals, "unclaimed withdrawal"),
  ].filter((part) => part !== false);
  // Only a tab that shows this account records its funds, so a payment from another tab may be missing.
  const last =
    seen.length === 0
      ? "Its balance is unknown."
      : `Last seen with ${new Intl.ListFormat("en").format(seen)}, but it may have received more since.`;
  return `The Ethereum account ${address} will be lost, with any ether that it has. ${last}`;
}

/** A damaged item may still hold a key, so it is named too. */
function fieldsIn(item: string | null | undefined): Readonly<Record<string, unknown>> {
  try {
    return JSON.parse(item ?? "") ?? {};
  } catch {
    return {};
  }
}
