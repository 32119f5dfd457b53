/**
 * Finds a text within payloads as people remember, type and copy it: in either letter case, with other spaces and line
 * breaks, within quotes, cut off where the page cut it, and JSON with or without its indents.
 */

/** Returns whether a content contains the text; null if the text is too short to search for. */
export function matcherOf(text: string): ((content: string) => boolean) | null {
  const matches = foldedMatcherOf(text);
  return matches === null ? null : (content) => matches(folded(content));
}

/** The same for contents that were {@link folded} before, which takes most of the time of a search. */
export function foldedMatcherOf(text: string): ((content: string) => boolean) | null {
  const word = folded(text).trim();
  if (word.length < CHARS_MIN) return null;
  const bare = word.replace(AROUND, "").trim();
  const words = bare.length < CHARS_MIN ? [word] : [word, bare];
  const json = JSON_SIGNS.test(word) ? squeezed(bare === "" ? word : bare) : null;
  return (content) => words.some((it) => content.includes(it)) || (json !== null && squeezed(content).includes(json));
}

/** A single letter would match nearly everything. */
const CHARS_MIN = 2;
/** Quotes on both sides, and the dots where the page cut a line. */
const AROUND = /^["'`“”„‘’«»‹›]{1,4}|(?:["'`“”„‘’«»‹›]|\.{3}){1,4}$/g;
const JSON_SIGNS = /[{}[\]":,]/;
const UNSEEN = /[\p{Cf}\p{Default_Ignorable_Code_Point}]/gu;

/** Full width, ligatures and composed letters have one form each (Unicode TR15, NFKC), and so have quotes. */
export const folded = (text: string): string =>
  text
    .replace(UNSEEN, "")
    .normalize("NFKC")
    .toLowerCase()
    .replace(/\s+/g, " ")
    .replace(/[‘’]/g, "'")
    .replace(/[“”„]/g, '"');

const squeezed = (text: string): string => text.replace(/\s/g, "");
