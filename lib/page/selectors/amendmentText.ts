/** P40: an amendment as the list of events and the chain show it. */
import type { Amendment } from "@/lib/protocol/chain/amendment";
import type { Header } from "@/lib/protocol/chain/header";
import { changeIn } from "@/lib/protocol/chain/seatChange";
import { isStamped } from "@/lib/protocol/chain/stamp";
import type { Transaction } from "@/lib/protocol/chain/transaction";
import { choicesOf, type ParamChange } from "@/lib/trace/paramChanges";
import { lineOf } from "@/lib/trace/selectors/payload";

/** A change with its key shortened, for one line. */
export const changeLine = ({ name, before, after }: ParamChange): string =>
  `${name.replace(/(?<= [0-9a-f]{8})[0-9a-f]{56}$/, "")}: ${before} → ${after}`;

/** What an amendment in a transaction asks for. The old values are not known there, and the text is untrusted. */
export const amendmentLines = ({ values, keys }: Amendment): readonly string[] => [
  ...values.map(({ name, value }) => `${lineOf(name, 32)} = ${choicesOf(name)?.[value] ?? value}`),
  ...keys.map(({ list, key, isListed }) => `${isListed ? "add" : "revoke"} ${list.slice(0, -1)} ${key}`),
];

/** Null unless the block has amended the table. Anyone can submit a change, but only a block that carries one out is stamped. */
export function amendedBy({ header, body }: { readonly header: Header; readonly body: readonly Transaction[] | null }) {
  const change = changeIn(body?.[0])?.change;
  return change?.type === "amend" && isStamped(header.seedAfter) ? amendmentLines(change.amendment) : null;
}
