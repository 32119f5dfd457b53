/**
 * Codes, ids, numbers and links as people copy them: with the marks of the sentence that stood round them, with spaces in
 * between, in either letter case, with signs that nobody sees. Each reader returns the one spelling that the program
 * compares, or null; the caller reports what it expected. Every entry point for typed text calls these readers (names:
 * `tidyName` in protocol/chain/names.ts). Signed and stored data is never normalised.
 */

/** A table's code: 8 characters of Crockford's base32. */
export const CODE = /^[0-9A-HJKMNP-TV-Z]{8}$/;
const CODE_IN_SENTENCE =
  /(?<![\p{L}\p{N}])(?=.{0,8}\d)([0-9A-HJKMNP-TV-Z]{4}[ -]?[0-9A-HJKMNP-TV-Z]{4})(?![\p{L}\p{N}])/u;

/** A table's code, also as it is dictated: O is 0, I and L are 1. */
export function codeIn(text: string): string | null {
  const spelled = base32In(text);
  return CODE.test(spelled) ? spelled : null;
}

const base32In = (text: string): string =>
  bare(text)
    .replace(/[\s\p{Pd}\u2212]/gu, "")
    .toUpperCase()
    .replace(/O/g, "0")
    .replace(/[IL]/g, "1");

/** Hexadecimal digits in lower case without `0x`, however many: an id, a hash, a key, or the beginning of one. */
export function hexIn(text: string): string | null {
  const digits = bare(text).replace(/\s/g, "").toLowerCase().replace(/^0x/, "");
  return /^[0-9a-f]+$/.test(digits) ? digits : null;
}

/** A whole network ID, transaction ID, block ID or public key: 64 hexadecimal digits. */
export const hashIn = (text: string): string | null => wholeHexIn(text, 64);

/** The ID that pairs a presenter's page with a phone: 32 hexadecimal digits. */
export const remoteIdIn = (text: string): string | null => wholeHexIn(text, 32);

/** The key of a shared moment, from the part of its link after `#`: 32 hexadecimal digits. */
export function momentKeyIn(fragment: string): string | null {
  const written = decoded(fragment);
  // More of the sentence may follow.
  return wholeHexIn(written, 32) ?? wholeHexIn(/[0-9a-z]+/i.exec(visible(written))?.[0] ?? "", 32);
}

function wholeHexIn(text: string, length: number): string | null {
  const digits = hexIn(text);
  return digits?.length === length ? digits : null;
}

/** The ID of a shared moment: 16 characters of Crockford's base32 in lower case. */
export function momentIdIn(text: string): string | null {
  const spelled = base32In(text);
  return /^[0-9A-Z]{16}$/.test(spelled) ? spelled.toLowerCase() : null;
}

/** A whole number, zero or more, also with its thousands apart: `4 294 967 295`, `4,294,967,295`, `#12`. */
export function numberIn(text: string): number | null {
  if (text.length > NUMBER_CHARS_MAX) return null;
  // No more than quotes and brackets may stand before it: a sign or a point there makes it another number.
  const written = visible(text)
    .replace(/\s/g, " ")
    .replace(/^[\s\p{Ps}\p{Pi}"'`#]+|[\s\p{Pe}\p{Pf}"'`.,;:!?]+$/gu, "");
  // One point may be a decimal one; two are none.
  const isGrouped = /^\d{1,3}(?:([ ,'’_])\d{3}(?:\1\d{3})*|(?:\.\d{3}){2,})$/.test(written);
  const digits = isGrouped ? written.replace(/\D/g, "") : written;
  return /^\d+$/.test(digits) && Number.isSafeInteger(Number(digits)) ? Number(digits) : null;
}

/** The largest whole number has 16 digits: the rest is for what stands round and between them. */
const NUMBER_CHARS_MAX = 100;

export interface TableLink {
  readonly code: string;
  /** What it asks for beside the code, without `?`; empty if nothing. */
  readonly query: string;
  /**
   * What stands after `#`: the network's id in 64 digits, which a height and a block's id may follow, after points. Empty
   * if there is nothing, else as it came: it is damaged.
   */
  readonly identity: string;
  /** What the path names at the table, such as `block/14`; left out if nothing. */
  readonly place?: string;
}

/** Path, query and fragment. White space ends the path, except between the two halves of the code. */
const LINK = /\/r\/((?:[0-9a-z]{4}\s+(?=[0-9a-z]{4}(?![0-9a-z])))?[^\s?#]+)(?:\?([^\s#]*))?(?:#(.*))?/isu;

/** The table that a text leads to: a link somewhere in it, or a code. */
export function tableLinkIn(text: string): TableLink | null {
  const [, path, query = "", rest = ""] = LINK.exec(visible(text)) ?? [];
  if (path !== undefined) {
    const [first = "", ...parts] = decoded(path).split("/");
    const code = codeIn(first);
    const place = bare(parts.join("/"));
    const link = { query: bare(query), identity: identityIn(rest), ...(place === "" ? {} : { place }) };
    return code === null ? null : { code, ...link };
  }
  const code = codeIn(text) ?? codeIn(CODE_IN_SENTENCE.exec(visible(text))?.[1] ?? "");
  return code === null ? null : { code, query: "", identity: "" };
}

/** The server of a table's link, with its password and its path prefix; undefined if the text has no link. */
export const serverIn = (text: string): string | undefined =>
  /https?:\/\/[^\s?#]+?(?=\/r\/|\/api\/v1\/tables\/)/i.exec(text.replace(UNSEEN, ""))?.[0];

/** A server's address, or a link, without the quotes and punctuation around it. The caller checks the result. */
export const addressIn = (text: string): string =>
  text.replace(UNSEEN, "").replace(/^[\s\p{Pi}"'`<(„]+|[\s\p{Pi}\p{Pf}"'`>).,;]{1,8}$/gu, "");

/** The part of a link after `#`, without the `#`: see {@link TableLink.identity}. */
export function identityIn(fragment: string): string {
  // A browser's "link to highlighted text" appends its own part.
  const [written = ""] = decoded(fragment).replace(CONTROL, "").split(":~:");
  const whole = hashIn(written);
  if (whole !== null) return whole;
  // More of the sentence may follow.
  const [first = ""] = written.trim().split(/\s/);
  return hashIn(first) ?? withBlockIn(first) ?? withBlockIn(written) ?? bare(first);
}

/** The end of a devnet's link. It has no character that a shell would interpret. */
const CONTROL = /\/control=([0-9a-f]*)/i;

/** The part of a devnet's link after `#`. */
export const withControl = (identity: string, secret: string): string => `${identity}/control=${secret}`;

/** The secret in the part of a devnet's link after `#`; null if there is none. */
export const controlIn = (fragment: string): string | null =>
  CONTROL.exec(decoded(fragment))?.[1]?.toLowerCase() ?? null;

/** `<network ID>.<height>.<block ID>`, which is long enough for mail programs to break it across lines. */
function withBlockIn(text: string): string | null {
  const [network = "", height = "", block = "", ...more] = bare(text).replace(/\s/g, "").split(".");
  const [networkId, blockId] = [hashIn(network), hashIn(block)];
  const isWhole = networkId !== null && blockId !== null && /^\d+$/.test(height) && more.length === 0;
  return isWhole ? `${networkId}.${height}.${blockId}` : null;
}

/** Nothing is seen of these: byte order marks, zero-width spaces, direction marks, soft hyphens, fillers. */
const UNSEEN = /[\p{Cf}\p{Default_Ignorable_Code_Point}]/gu;

/** Without unseen signs, and with digits and letters of full width as plain ones. */
export const visible = (text: string): string =>
  text.replace(UNSEEN, "").replace(/[\uFF01-\uFF5E]/g, (wide) => String.fromCharCode(wide.charCodeAt(0) - 0xfee0));

/** From the first letter or digit to the last one, in time that grows with the text's length and no faster. */
const bare = (text: string): string => /[\p{L}\p{N}](?:.*[\p{L}\p{N}])?/su.exec(visible(text))?.[0] ?? "";

/** Without percent signs, if they are an encoding. */
export function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

export const WHERE_THE_ID_IS =
  "The network ID is after the # in the table's link. Get that link from the table's page or from its operator.";
