/** The parsed manual: its pages, its table of contents, and the search. Only the server runs this. */
import { lexer, type MarkedToken, type Token, type Tokens } from "marked";
import { present } from "@/lib/base/assert";
import { anchorOf, HOME, placeOf, targetOf } from "./addresses";
import { fromFiles } from "./files";

export interface Entry {
  readonly title: string;
  readonly href: string;
}

export interface Heading extends Entry {
  readonly anchor: string;
  readonly depth: number;
  /** The Markdown up to the next heading, in lower case, for the search. */
  text: string;
}

export interface Page extends Entry {
  /** The file to which the page's links are relative. */
  readonly path: string;
  readonly tokens: readonly MarkedToken[];
  readonly headings: ReadonlyMap<Token, Heading>;
}

export interface Chapter {
  readonly title: string;
  readonly entries: Entry[];
}

export interface Manual {
  /** By address. */
  readonly pages: ReadonlyMap<string, Page>;
  readonly chapters: readonly Chapter[];
}

export const servedManual = fromFiles(parseManual);

/** @param files sorted, so that a README precedes the other files of its folder */
export function parseManual(files: ReadonlyMap<string, string>): Manual {
  const pages = new Map<string, Page>();
  for (const [path, text] of files) {
    const { address, section } = placeOf(path);
    if (section === undefined) pages.set(address, pageOf(address, path, lexer(text)));
    else {
      const before = pages.get(address) ?? { path, tokens: lexer(`# ${path.slice(0, -section.length - 1)}`) };
      const code: Tokens.Code = { type: "code", raw: text, text: text.trimEnd() };
      pages.set(address, pageOf(address, before.path, [...before.tokens, ...lexer(`## \`${section}\``), code]));
    }
  }
  return { pages, chapters: chaptersOf(present(pages.get(HOME), "the manual's first page")) };
}

/** Without extensions, the lexer makes only its own kinds of tokens. */
export const known = (tokens: readonly Token[] = []) => tokens as readonly MarkedToken[];

const childrenOf = (token: MarkedToken): readonly MarkedToken[] =>
  token.type === "list" ? token.items : known("tokens" in token ? token.tokens : []);

const textOf = (token: MarkedToken): string =>
  childrenOf(token).map(textOf).join("") || ("text" in token ? token.text : "");

function pageOf(href: string, path: string, tokens: readonly Token[]): Page {
  const headings = new Map<Token, Heading>();
  const taken = new Set<string>();
  let heading: Heading | undefined;
  for (const token of known(tokens)) {
    if (token.type !== "heading") {
      if (heading !== undefined) heading.text += token.raw.toLowerCase();
      continue;
    }
    const title = textOf(token);
    let anchor = anchorOf(title);
    for (let i = 1; taken.has(anchor); i++) anchor = `${anchorOf(title)}-${i}`;
    taken.add(anchor);
    heading = { title, anchor, depth: token.depth, href: `${href}#${anchor}`, text: "" };
    headings.set(token, heading);
  }
  const [first] = headings.values();
  return { href, path, title: first?.title ?? path, tokens: known(tokens), headings };
}

/** The lists of links on the first page, each under its heading. */
function chaptersOf({ tokens, path }: Page): readonly Chapter[] {
  function entriesIn(token: MarkedToken): Entry[] {
    if (token.type !== "link") return childrenOf(token).flatMap(entriesIn);
    const target = targetOf(token.href, path);
    return "href" in target ? [{ title: textOf(token), href: target.href }] : [];
  }
  const chapters: Chapter[] = [];
  for (const token of tokens) {
    if (token.type === "heading" && token.depth === 2) chapters.push({ title: textOf(token), entries: [] });
    if (token.type === "list") chapters.at(-1)?.entries.push(...entriesIn(token));
  }
  return chapters;
}

export interface Match extends Heading {
  readonly pageTitle: string;
}

export interface Found {
  /** These headings contain one of the words, and together with their page's title and address all of them. Higher ones come first. */
  readonly inHeadings: readonly Match[];
  /** The other sections with all words. Flags, variables and error codes have no headings. */
  readonly inText: readonly Match[];
}

/** Each word costs a pass over the manual. */
const WORDS_MAX = 16;

export function search({ pages }: Manual, query: string): Found {
  const words = [...new Set(query.toLowerCase().match(/[\p{L}\p{N}_-]+(\.\w+)*/gu))].slice(0, WORDS_MAX);
  const inHeadings: Match[] = [];
  const inText: Match[] = [];
  for (const { title: pageTitle, href, headings } of pages.values()) {
    const page = `${pageTitle} ${href}`.toLowerCase();
    const matches = (text: string): boolean =>
      words.every((word) => page.includes(word) || text.includes(word)) && words.some((word) => text.includes(word));
    for (const heading of headings.values()) {
      const title = heading.title.toLowerCase();
      if (matches(title)) inHeadings.push({ ...heading, pageTitle });
      else if (matches(`${title} ${heading.text}`)) inText.push({ ...heading, pageTitle });
    }
  }
  return { inHeadings: inHeadings.toSorted((a, b) => a.depth - b.depth), inText };
}
