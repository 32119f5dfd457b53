/** Searches the manual: first the definitions of the query, then the headings that match it, then the other sections. */
import type { Entry, Heading, Manual, Passage } from "./manual";

export interface Match extends Entry {
  readonly depth: number;
  readonly pageTitle: string;
  /** Plain text and words of the query in turn, beginning with plain text. */
  readonly excerpt: readonly string[];
}

export interface Found {
  /** These sections define the query as a term. */
  readonly definitions: readonly Match[];
  /** These headings contain one of the words, and together with their page's title and address all of them. */
  readonly inHeadings: readonly Match[];
  /** The other sections with all words. */
  readonly inText: readonly Match[];
}

/** Each word costs a pass over the manual. */
const WORDS_MAX = 16;

const wordsOf = (text: string): readonly string[] => text.toLowerCase().match(/[\p{L}\p{N}_-]+(\.\w+)*/gu) ?? [];

/** Equal for a term and its plural. */
const keyOf = (term: string): string => wordsOf(term).join(" ").replace(/s$/, "");

export function search({ pages }: Manual, query: string): Found {
  const words = [...new Set(wordsOf(query))].slice(0, WORDS_MAX);
  const definitions: Match[] = [];
  const inHeadings: Match[] = [];
  const inText: Match[] = [];
  const key = keyOf(query);
  for (const { title: pageTitle, href, headings } of words.length === 0 ? [] : pages.values()) {
    const page = `${pageTitle} ${href}`.toLowerCase();
    const matches = (text: string): boolean =>
      words.every((word) => page.includes(word) || text.includes(word)) && words.some((word) => text.includes(word));
    for (const heading of headings.values()) {
      const { title, depth, passages } = heading;
      const definition = passages.find(({ terms }) => terms.some((term) => keyOf(term) === key));
      const match = (): Match => {
        const excerpt = excerptOf((definition ?? bestOf(heading, words))?.text ?? "", words);
        return { title, href: heading.href, depth, pageTitle, excerpt };
      };
      if (definition !== undefined) definitions.push(match());
      else if (matches(title.toLowerCase())) inHeadings.push(match());
      else if (matches([title, ...passages.map(({ text }) => text)].join(" ").toLowerCase())) inText.push(match());
    }
  }
  // The heading of a rule, such as "P1 Genesis", defines both its ID and its name.
  const isNamed = ({ title }: Match): boolean => title.split(/(?<=^[A-Z]\d+) /).some((part) => keyOf(part) === key);
  inHeadings.sort((a, b) => Number(isNamed(b)) - Number(isNamed(a)) || a.depth - b.depth);
  return { definitions, inHeadings, inText };
}

/** The first of the passages with the most words. */
function bestOf({ passages }: Heading, words: readonly string[]): Passage | undefined {
  const counts = passages.map(({ text }) => words.filter((word) => text.toLowerCase().includes(word)).length);
  return passages[counts.indexOf(Math.max(...counts))];
}

/** About two lines. */
const EXCERPT_LETTERS = 220;
const LEAD_LETTERS = 60;

/** Cuts a passage between words, around the first word of the query. */
function excerptOf(passage: string, words: readonly string[]): readonly string[] {
  const text = passage.replace(/\s+/g, " ").trim();
  // Of the characters of a word, only the dot is special in a pattern.
  const escaped = words.toSorted((a, b) => b.length - a.length).map((word) => word.replaceAll(".", "\\."));
  const pattern = new RegExp(`(${escaped.join("|")})`, "i");
  const first = text.search(pattern);
  const from = first < EXCERPT_LETTERS - LEAD_LETTERS ? 0 : text.lastIndexOf(" ", first - LEAD_LETTERS) + 1;
  const until = text.indexOf(" ", from + EXCERPT_LETTERS);
  return `${from > 0 ? "… " : ""}${until < 0 ? text.slice(from) : `${text.slice(from, until)} …`}`.split(pattern);
}
