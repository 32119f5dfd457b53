/**
 * Parses a query for events: `type:attest from:Ada round:>2 ok:false "text"`. All terms must match; `-` negates a term;
 * a comma means or. A seat is given by its number or its name; a text may be an id or its beginning. An invalid query
 * is refused with the place of the mistake and what was expected.
 */
import { numberIn, visible } from "@/lib/base/pasted";
import { err, ok, type Result } from "@/lib/base/result";
import { folded } from "@/lib/page/selectors/textMatch";
import { EVENT_TYPES } from "@/lib/trace/traceEvents";

export type Term = WordTerm | NumberTerm | OkTerm | TextTerm;

interface Negatable {
  /** True: the term must not match. */
  readonly not: boolean;
}
/** Matches any of the words. */
export interface WordTerm extends Negatable {
  readonly key: "type";
  readonly words: readonly string[];
}
export interface NumberTerm extends Negatable {
  readonly key: NumberKey;
  readonly compare: Compare;
  readonly numbers: readonly number[];
  /** The validators that were given by name, as `folded` spells them. Their seats may differ from one height to another. */
  readonly names?: readonly string[];
}
export interface OkTerm extends Negatable {
  readonly key: "ok";
  readonly value: boolean;
}
export interface TextTerm extends Negatable {
  readonly key: "text";
  readonly text: string;
  /** Height of the block with the transaction of this id, once it was looked up. */
  readonly height?: number;
}

export type Compare = "=" | ">" | ">=" | "<" | "<=";
export const NUMBER_KEYS = ["from", "to", "seat", "height", "round", "seq", "bytes"] as const;
export type NumberKey = (typeof NUMBER_KEYS)[number];
const SEAT_KEYS = ["from", "to", "seat"] as const satisfies readonly NumberKey[];
const KEYS = ["type", "ok", ...NUMBER_KEYS] as const;

/** Words after `type:`: types of events, and kinds of messages, votes and certificates. */
export const TYPE_TEXTS: readonly string[] = [
  ...EVENT_TYPES,
  ...["commitment", "propose", "attest", "finality", "nullify"],
  ...["proposal", "vote", "certificate", "status", "evidence"],
  ...["hello", "announce", "want", "transactions", "submitter", "wantBlock", "block", "wantRange", "range"],
];

export interface QueryError {
  /** Index of the first wrong character, and how many there are. */
  readonly at: number;
  readonly length: number;
  readonly detail: string;
}

export const QUERY_CHARS_MAX = 500;

type Names = Readonly<Record<"seats" | "former", readonly string[]>>;

/**
 * @param seats the names of the validators, in seat order
 * @param former the names of the validators of earlier sets
 */
export function parseQuery(
  text: string,
  seats: readonly string[] = [],
  former: readonly string[] = [],
): Result<readonly Term[], QueryError> {
  if (text.length > QUERY_CHARS_MAX)
    return err({
      at: QUERY_CHARS_MAX,
      length: 1,
      detail: `got ${text.length} characters, want at most ${QUERY_CHARS_MAX}`,
    });
  const terms: Term[] = [];
  for (const { piece, at, length } of piecesOf(text, KEYS)) {
    const term = parseTerm(piece, { seats, former });
    if (!term.ok) return err({ at, length, detail: term.error });
    terms.push(term.value);
  }
  return ok(terms);
}

function parseTerm(piece: string, names: Names): Result<Term, string> {
  const not = piece.startsWith("-") && piece.length > 1;
  const rest = not ? piece.slice(1) : piece;
  if (rest.startsWith('"')) {
    if (rest.length < 2 || !rest.endsWith('"')) return err(`got ${rest}, want a closing quote`);
    return ok({ key: "text", not, text: rest.slice(1, -1) });
  }
  const colon = rest.indexOf(":");
  const key = rest.slice(0, Math.max(0, colon));
  const value = rest.slice(colon + 1);
  const ofSeat = SEAT_KEYS.find((each) => each === key);
  if (ofSeat !== undefined) return parseSeats(ofSeat, value, not, names);
  if (key === "type") return parseWords(value, not);
  if (key === "ok") return parseOk(value, not);
  const numeric = NUMBER_KEYS.find((each) => each === key);
  if (numeric !== undefined) return parseNumbers(numeric, value, not);
  if (rest.includes('"')) return err(`got ${rest}, want quotes around the whole text`);
  if (colon < 0) return ok({ key: "text", not, text: rest });
  return err(`got ${key}:, want one of ${KEYS.map((each) => `${each}:`).join(" ")}`);
}

/** The items of a list, without their quotes. A comma between quotes belongs to its item. */
const itemsOf = (list: string): readonly string[] =>
  list.match(/(?:"[^"]*"?|[^",])+/g)?.map((item) => item.replaceAll('"', "").trim()) ?? [""];

function parseWords(value: string, not: boolean): Result<Term, string> {
  const words = itemsOf(value).map((item) => TYPE_TEXTS.find((word) => folded(word) === folded(item)) ?? item);
  const unknown = words.find((word) => !TYPE_TEXTS.includes(word));
  if (unknown === undefined) return ok({ key: "type", not, words });
  const near = TYPE_TEXTS.filter((word) => unknown.length > 1 && word.startsWith(folded(unknown).slice(0, 2)));
  return err(`got type:${unknown}, want ${near.length > 0 ? near.join(", ") : "an event's type"}`);
}

function parseOk(value: string, not: boolean): Result<Term, string> {
  const word = folded(itemsOf(value).join());
  if (word !== "true" && word !== "false") return err(`got ok:${value}, want ok:true or ok:false`);
  return ok({ key: "ok", not, value: word === "true" });
}

function parseNumbers(key: NumberKey, value: string, not: boolean): Result<Term, string> {
  const [, compare = "", list = ""] = /^(>=|<=|>|<|)(.*)$/s.exec(value) ?? [];
  // A comma means "or", unless that is impossible: after a comparison, or before a leading zero as in `1,000`.
  const grouped = compare !== "" || /,0\d/.test(list) ? numberIn(list) : null;
  const numbers = grouped === null ? itemsOf(list).map(numberIn) : [grouped];
  if (!numbers.every((number) => number !== null))
    return err(`got ${key}:${value}, want a number, ${key}:2 or ${key}:>2`);
  if (compare !== "" && numbers.length > 1) return err(`got ${key}:${value}, want one number after ${compare}`);
  return ok({ key, not, compare: (compare === "" ? "=" : compare) as Compare, numbers });
}

/**
 * Accepts `from:3`, `from:v3` as in addresses, `from:Ada`, `from:"Quick Otter",3`. A name that two seats share matches
 * both.
 */
function parseSeats(key: NumberKey, value: string, not: boolean, { seats, former }: Names): Result<Term, string> {
  const bare = value.replace(/(^|,)v(?=\d)/gi, "$1");
  if (/^[<>=\d,]+$/.test(bare)) return parseNumbers(key, bare, not);
  const isName = (item: string): boolean => [...seats, ...former].some((name) => folded(name).trim() === folded(item));
  const items = itemsOf(value);
  const numbers = items.filter((item) => !isName(item)).map((item) => numberIn(item.replace(/^v/i, "")));
  const named = items.filter(isName).map(folded);
  if (numbers.every((seat) => seat !== null))
    return ok({ key, not, compare: "=", numbers, ...(named.length > 0 && { names: named }) });
  const names = seats.length === 0 ? "" : `: ${seats.map((name, seat) => `${seat} ${name}`).join(", ")}`;
  return err(`got ${key}:${value}, want a seat's number or name${names}`);
}

// Splits a typed query into its terms and gives each its plain spelling. Phones, word processors and input methods change
// quotes, dashes, letter case and spaces; eventQuery.ts parses only the plain spelling.

interface Piece {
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
function piecesOf(typed: string, keys: readonly string[]): readonly Piece[] {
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
