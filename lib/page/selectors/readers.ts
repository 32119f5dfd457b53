/** P42: which keys may read a table with readers, and which peers ask to. */
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { nameParts } from "@/lib/trace/selectors/names";
import type { ServerPresence } from "@/lib/trace/selectors/seatSummary";
import type { View } from "@/lib/trace/view";

export function isListedReader({ table }: Pick<View, "table">, key: PublicKey | null | undefined): boolean {
  const { readers, submitters = [] } = table?.params ?? {};
  return readers !== undefined && [...readers, ...submitters].some((listed) => listed === key);
}

/** They have no link, so only the server reports them. A former validator's tab claims its key without asking for anything. */
export function accessSeekers({ view, members }: ServerPresence & { readonly view: View }) {
  const { table, past, agenda } = view;
  if (table?.params.readers === undefined) return [];
  const seated = [table, ...past].flatMap(({ validators }) => validators.map(({ signingKey }) => signingKey));
  return members
    .flatMap(({ name, seatKey: key }) =>
      key === null || isListedReader(view, key) || agenda.vouched.includes(key) || seated.includes(key)
        ? []
        : [{ name: nameParts(name).short, key }],
    )
    .toSorted((a, b) => (a.key < b.key ? -1 : 1));
}
