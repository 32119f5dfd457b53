/**
 * The parsed manual: its pages and its table of contents. Only the server runs this, and on request, so that an edit of the
 * manual needs no build.
 */
import { extname } from "node:path";
import { lexer, type MarkedToken, type Token, type Tokens } from "marked";
import { present } from "@/lib/base/assert";
import { anchorOf, HOME, placeOf, targetOf } from "@/lib/server/published/addresses";
import { fromFiles } from "@/lib/server/published/files";

export interface Entry {
  readonly title: string;
  readonly href: string;
}

export interface Heading extends Entry {
  readonly anchor: string;
  readonly depth: number;
  /** The text up to the next heading, for the search. */
  readonly passages: Passage[];
}

/** A paragraph, an item of a list, a row of a table, or a block of code, as plain text. */
export interface Passage {
  readonly text: string;
  /** The terms that the passage defines. */
  readonly terms: readonly string[];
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
      const code: Tokens.Code = { type: "code", raw: text, text: text.trimEnd(), lang: extname(path).slice(1) };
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
  childrenOf(token).map(textOf).join("") || ("text" in token && token.type !== "html" ? token.text : "");

export function pageOf(href: string, path: string, tokens: readonly Token[]): Page {
  const headings = new Map<Token, Heading>();
  const taken = new Set<string>();
  let heading: Heading | undefined;
  for (const token of known(tokens)) {
    if (token.type !== "heading") {
      heading?.passages.push(...passagesOf(token, path));
      continue;
    }
    const title = textOf(token);
    let anchor = anchorOf(title);
    for (let i = 1; taken.has(anchor); i++) anchor = `${anchorOf(title)}-${i}`;
    taken.add(anchor);
    heading = { title, anchor, depth: token.depth, href: `${href}#${anchor}`, passages: [] };
    headings.set(token, heading);
  }
  const [first] = headings.values();
  return { href, path, title: first?.title ?? path, tokens: known(tokens), headings };
}

const GLOSSARY = "docs/sequencer/glossary.md";

/** The glossary defines what it prints in bold, and a row of a reference table defines the names in its first cell. */
function passagesOf(token: MarkedToken, path: string): readonly Passage[] {
  if (token.type === "space" || token.type === "html") return [];
  if (token.type === "list") return token.items.flatMap((item) => passagesOf(item, path));
  if (token.type !== "table") {
    const terms = path === GLOSSARY ? textsOf("strong", token).flatMap((bold) => bold.split(",")) : [];
    return [{ text: textOf(token), terms }];
  }
  return token.rows.map((row) => {
    const cells = row.map(({ tokens }) => known(tokens));
    const first = path.startsWith("docs/reference/") ? (cells[0] ?? []) : [];
    const texts = cells.map((cell) => cell.map(textOf).join("")).filter((text) => text !== "");
    const terms = first.flatMap((part) => textsOf("codespan", part)).map((name) => name.replace(/ <.*/, ""));
    return { text: texts.join(" · "), terms };
  });
}

const textsOf = (type: MarkedToken["type"], token: MarkedToken): readonly string[] =>
  token.type === type ? [textOf(token)] : childrenOf(token).flatMap((child) => textsOf(type, child));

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
