/**
 * What a search finds at once: validators, the block of a height, and what the page already holds of blocks and
 * transactions. The rest of the chain is searched by components/chain/useChainSearch.ts.
 */
import { hexIn, numberIn } from "@/lib/base/pasted";
import type { TxId } from "@/lib/protocol/chain/ids";
import { nameParts } from "@/lib/trace/selectors/names";
import type { View } from "@/lib/trace/view";
import { matcherOf } from "./textMatch";

export type SearchResult =
  | { readonly type: "validator"; readonly seat: number; readonly name: string }
  | { readonly type: "block"; readonly height: number }
  | {
      readonly type: "transaction";
      readonly id: TxId;
      /** Null while it is not final. */
      readonly height: number | null;
      /** Its payload on one line; null if only the id is known. */
      readonly line: string | null;
    };

/** Fewer digits may be a word, or match too many ids. */
export const ID_DIGITS_MIN = 4;
export const ID_DIGITS = 64;

/** The beginning of an id or a hash, or all of it, also after the word that the page writes before it. */
export function idIn(text: string): string | null {
  const digits = hexIn(text.replace(/^\W*(?:transaction|tx|block|hash|id)\b/i, ""));
  return digits !== null && digits.length >= ID_DIGITS_MIN && digits.length <= ID_DIGITS ? digits : null;
}

/** The height that the text names, if there is such a block: `14`, `#14`, `Block #14`. */
export function heightIn(text: string, tip: number): number | null {
  const height = numberIn(text.replace(/^\W*(?:block|height)\b/i, ""));
  return height !== null && height >= 1 && height <= tip ? height : null;
}

export const keyOf = (found: SearchResult): string => {
  if (found.type === "transaction") return found.id;
  return found.type === "block" ? `block ${found.height}` : `seat ${found.seat}`;
};

/** A transaction of this page, whose text it knows before it is final. */
export interface OwnText {
  readonly id: TxId;
  readonly text: string | null;
  readonly status: View["transactions"][number]["status"];
}

export function findsAtOnce(text: string, view: View, own: readonly OwnText[]): readonly SearchResult[] {
  const height = heightIn(text, view.tip.height);
  const digits = idIn(text);
  return [
    ...(height === null ? [] : [{ type: "block", height } as const]),
    ...validatorsIn(text, digits, view),
    ...(digits === null ? [] : [...blocksIn(digits, view), ...waitingIn(digits, view)]),
    ...ownIn(text, digits, own),
  ];
}

/** By a part of the name, by the key, or as the page writes a seat: `Seat 2`. */
function validatorsIn(text: string, digits: string | null, { table }: View): readonly SearchResult[] {
  const matches = matcherOf(text);
  const seat = /\bseat\b/i.test(text) ? numberIn(text.replace(/^\W*seat\b|,.*$/gis, "")) : null;
  return (table?.validators ?? []).flatMap(({ name, signingKey }, at) => {
    const isIt = seat === at || matches?.(name) || (digits !== null && signingKey.startsWith(digits));
    return isIt ? [{ type: "validator", seat: at, name: nameParts(name).short } as const] : [];
  });
}

const blocksIn = (digits: string, { blocks }: View): readonly SearchResult[] =>
  blocks.filter(({ id }) => id.startsWith(digits)).map(({ height }) => ({ type: "block", height }));

const waitingIn = (digits: string, { pool }: View): readonly SearchResult[] =>
  pool.shown
    .filter(({ id }) => id.startsWith(digits))
    .map(({ id }) => ({ type: "transaction", id, height: null, line: null }));

function ownIn(text: string, digits: string | null, own: readonly OwnText[]): readonly SearchResult[] {
  const matches = matcherOf(text);
  return own
    .filter(({ id, text: typed }) => (digits !== null && id.startsWith(digits)) || (typed !== null && matches?.(typed)))
    .map(({ id, text: typed, status }) => ({
      type: "transaction",
      id,
      height: status.type === "final" ? status.height : null,
      line: typed,
    }));
}

/** Results of several searches, each once; the first that names it says most. */
export function merged(...lists: readonly (readonly SearchResult[])[]): readonly SearchResult[] {
  const found = new Map<string, SearchResult>();
  for (const it of lists.flat()) if (!found.has(keyOf(it))) found.set(keyOf(it), it);
  return [...found.values()];
}
