/**
 * Splits a typed query into its terms and gives each its plain spelling. Phones, word processors and input methods change
 * quotes, dashes, letter case and spaces; eventQuery.ts parses only the plain spelling.
 */
import { visible } from "@/lib/base/pasted";

export interface Piece {
  /** The term with straight quotes, its key in lower case, and no spaces around `:`, `>` and `,`. */
  readonly piece: string;
  /** Index and length of the term in the typed text. */
  readonly at: number;
  readonly length: number;
}

/** A value or one item of a list. A quote that is not closed reaches to the end of the query. */
const ITEM = String.raw`(?:"[^"]*"?|[^\s",])+`;
/** A space after a comma continues the list, unless the next term begins there. */
const LIST = String.raw`(?:${ITEM})?(?:\s*,(?:\s*(?!-|[a-z]+\s*[:<>=])${ITEM})?)*`;
const OTHER = String.raw`-?[a-z]+:(?:"[^"]*"?|[^\s"])+|-?"[^"]*"?|\S+`;

/** @param keys the words that may stand before a colon */
export function piecesOf(typed: string, keys: readonly string[]): readonly Piece[] {
  // One entry for each UTF-16 unit that is kept, so that a mistake is marked at its place in the typed text.
  const units = typed.split("").flatMap((unit, at) =>
    plainUnit(unit)
      .split("")
      .map((plain) => ({ plain, at })),
  );
  const text = withStraightQuotes(units.map(({ plain }) => plain).join(""));
  const keyed = String.raw`(-?(?:${keys.join("|")}))\s*(?::|(?=[<>=]))\s*([<>]=?|=?)\s*(${LIST})`;
  return Array.from(text.matchAll(new RegExp(`${keyed}|${OTHER}`, "gi")), (match) => {
    const [whole, key, compare, list = ""] = match;
    const at = units[match.index]?.at ?? 0;
    const length = (units[match.index + whole.length - 1]?.at ?? at) + 1 - at;
    const piece = key === undefined ? whole : `${key.toLowerCase()}:${compare === "=" ? "" : compare}${tight(list)}`;
    return { piece, at, length };
  });
}

const SIGNS: Readonly<Record<string, string>> = { "≥": ">=", "≤": "<=", "、": ",", "،": "," };

const plainUnit = (unit: string): string => SIGNS[unit] ?? visible(unit);

/**
 * Keeps the length of the text. Text between straight quotes stays as it is, and so does an apostrophe or a dash inside a
 * word.
 */
const withStraightQuotes = (text: string): string =>
  text.replace(QUOTED_OR_SIGN, (found, inner: string | undefined, single: string | undefined) => {
    if (found.startsWith('"') && inner === undefined) return found;
    if (inner !== undefined || single !== undefined) return `"${inner ?? single}"`;
    return /[\p{Pd}−]/u.test(found) ? "-" : '"';
  });

const CURLY = "“”„‟«»「」『』";
const QUOTED_OR_SIGN = new RegExp(
  [
    String.raw`"[^"]*"(?=$|[\s,])`,
    `["${CURLY}]([^"${CURLY}]*)["${CURLY}]`,
    String.raw`(?<=^|[\s:,\p{Pd}−])['‘’‚‹›\x60]([^"]*?)['‘’‹›\x60](?=$|[\s,])`,
    `[${CURLY}]`,
    String.raw`(?<=^|\s)[\p{Pd}−]`,
  ].join("|"),
  "gu",
);

/** Without the spaces outside of quotes, and without a comma at the end. */
const tight = (list: string): string => list.replace(/("[^"]*"?)|\s+/g, "$1").replace(/,+$/, "");
