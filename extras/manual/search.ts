/** Searches the manual's sections with MiniSearch, and lists the definitions of the query first. */
import MiniSearch, { type SearchResult } from "minisearch";
import { stemmer } from "stemmer";
import { present } from "@/lib/base/assert";
import { fromFiles } from "@/lib/server/published/files";
import { type Heading, type Manual, servedManual } from "./manual";

type Section = Heading & { readonly pageTitle: string };

export interface Match extends Section {
  readonly isDefinition: boolean;
  /** True if no section has every word of the query. */
  readonly isPartial: boolean;
  /** Plain text and matching words in turn, beginning with plain text. */
  readonly excerpt: readonly string[];
}

/** Enough for a pasted error message. */
const QUERY_LETTERS_MAX = 120;
/** Each match costs an excerpt. */
export const MATCHES_MAX = 40;
const QUESTION_WORDS_MIN = 3;
const FEW_HITS = 5;

/** A name such as `STUN_PORT`, `--data` or `127.0.0.1` is one word. */
const WORD = /(?:--)?[\p{L}\p{N}]+(?:(?:[_-]|\.(?=\d))[\p{L}\p{N}]+)*/gu;
const STOP_WORD = /^(an?|and|the|that|it|of|to|is|are|do|does|can|i|my|how|what|where|why)$/i;
/** These narrow a search, as in "stand in", but do not make a section a partial match. */
const COMMON_WORD =
  /^(about|as|at|be|but|by|could|did|for|from|get|has|have|if|in|me|no|not|on|or|our|should|so|there|this|want|was|we|when|which|who|will|with|would|you|your)$/i;
const CONTRACTION = /\w+n['’]t\b|\b['’](s|m|re|ve)\b/gi;

const wordsOf = (text: string): string[] => text.match(WORD)?.filter((word) => !STOP_WORD.test(word)) ?? [];
const partsOf = (word: string): string[] => word.split(/[_-]|(?<=[a-z])(?=[A-Z])/).filter(Boolean);
/** A name is also found by its parts: `eth_getLogs` by "getLogs" and by "logs". */
const formsOf = (word: string): string[] =>
  /^.[a-z]*$/.test(word) ? [word] : [...new Set([word, ...word.split(/[_-]/), ...partsOf(word)])];
/** Porter's algorithm alone gives "deploi" for "deploy", but "deploy" for "deployment". */
const stemOf = (word: string): string => stemmer(word).replace(/y$/, "i");

export const servedSearch = fromFiles(() => createSearch(servedManual()));

/** Builds the index in small steps, because the same process relays messages between validators. */
export async function createSearch({ pages }: Manual): Promise<(query: string) => readonly Match[]> {
  const sections = [...pages.values()].flatMap(({ title, headings }) =>
    Array.from(headings.values(), (heading) => ({ ...heading, pageTitle: title })),
  );
  const index = new MiniSearch({
    fields: ["title", "pageTitle", "text"],
    tokenize: (text) => wordsOf(text).flatMap(formsOf),
    processTerm: stemOf,
    // As a prefix, "tab" would find every "table".
    searchOptions: { combineWith: "AND", boost: { title: 3 }, prefix: (stem) => stem.length > 3 },
  });
  await index.addAllAsync(
    sections.map((it, id) => ({ ...it, id, text: it.passages.map(({ text }) => text).join(" ") })),
  );
  return (query) => {
    const words = wordsOf(query.slice(0, QUERY_LETTERS_MAX).replace(CONTRACTION, ""));
    let hits = index.search("", { tokenize: () => [...new Set(words)] });
    if (hits.length === 0)
      hits = index.search("", { tokenize: () => [...new Set(words.flatMap(partsOf))], fuzzy: 0.2 });
    const isPartial = hits.length === 0;
    // A long section, such as a program, has all words of a question by chance. A title with most of them says more.
    if (!isPartial && words.length >= QUESTION_WORDS_MIN && hits.length < FEW_HITS)
      hits = index.search("", {
        tokenize: () => tellingOf(words),
        combineWith: "OR",
        boost: { title: 3, pageTitle: 3 },
      });
    return (isPartial ? withMostWords(index, words) : hits)
      .map(({ id, terms }) => {
        const section = present(sections[id], "an indexed section");
        const definition = definitionIn(section, words);
        // Definitions keep the order of the files, in which the glossary precedes the reference and the rules.
        return { section, definition, stems: new Set(terms), order: definition === undefined ? sections.length : id };
      })
      .sort((a, b) => a.order - b.order)
      .slice(0, MATCHES_MAX)
      .map(({ section, stems, definition }) => {
        const texts = (definition === undefined ? section.passages : [definition]).map(({ text }) => text);
        return { ...section, isDefinition: definition !== undefined, isPartial, excerpt: excerptOf(texts, stems) };
      });
  };
}

const tellingOf = (words: readonly string[]): string[] => [...new Set(words)].filter((word) => !COMMON_WORD.test(word));

/** The sections that have any of the words: those with more words first, and then by score. */
function withMostWords(index: MiniSearch, words: readonly string[]): SearchResult[] {
  return index
    .search("", { tokenize: () => tellingOf(words), combineWith: "OR" })
    .sort((a, b) => b.queryTerms.length - a.queryTerms.length);
}

/** Equal for a term and its plural. Stems would confuse terms such as "proposer" and "proposal". */
const keyOf = (words: readonly string[]): string => words.join(" ").toLowerCase().replace(/s$/, "");

/** The heading of a rule, such as "P1 Genesis", defines both its ID and its name. */
function definitionIn({ title, passages }: Section, words: readonly string[]) {
  const isQuery = (term: string): boolean => keyOf(wordsOf(term)) === keyOf(words);
  const rule = /^([A-Z]\d+) (.+)/.exec(title);
  return rule?.some(isQuery) ? passages[0] : passages.find(({ terms }) => terms.some(isQuery));
}

/** About two lines. */
const EXCERPT_LETTERS = 220;
const LEAD_LETTERS = 60;
const EXCERPT = new RegExp(`.{0,${EXCERPT_LETTERS}}\\S{0,40}`);

/** Cuts the text with the most stems between words, around its first match. */
function excerptOf(texts: readonly string[], stems: ReadonlySet<string>): readonly string[] {
  const stemsIn = (word: string) =>
    formsOf(word)
      .map(stemOf)
      .filter((stem) => stems.has(stem));
  const mark = (text: string) => text.replace(WORD, (word) => (stemsIn(word).length > 0 ? `\0${word}\0` : word));
  const counts = texts.map((text) => new Set([...new Set(wordsOf(text))].flatMap(stemsIn)).size);
  const text = mark(texts[counts.indexOf(Math.max(...counts))] ?? "").replace(/\s+/g, " ");
  const first = text.indexOf("\0");
  const from = first < EXCERPT_LETTERS - LEAD_LETTERS ? 0 : text.lastIndexOf(" ", first - LEAD_LETTERS) + 1;
  const [kept = ""] = EXCERPT.exec(text.slice(from)) ?? [];
  return `${from > 0 ? "… " : ""}${kept}${from + kept.length < text.length ? " …" : ""}`.split("\0");
}
