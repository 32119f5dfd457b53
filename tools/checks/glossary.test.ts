/**
 * The user's manual sets a term in bold where it introduces the term, and the glossary must have every such term. A term that no
 * page sets in bold escapes this check.
 */
import { expect, test } from "vitest";
import { PAGES, read } from "./docPages";

const GLOSSARY = "docs/concepts/glossary.md";
/** Bold text that is an emphasis or a label in the page, or that only its own section uses. */
const NOT_TERMS = new Set([
  "bounded",
  "consistently late",
  "empty",
  "for any free seat",
  "never the data folder",
  "paused",
  "proposal delay",
  "token",
]);

const pages = PAGES.filter((path) => path.startsWith("docs/") && path !== GLOSSARY);
const terms = boldIn(read(GLOSSARY)).flatMap((text) => text.replace(/:$/, "").toLowerCase().split(", "));
// Labels of buttons start with a capital, and a bold sentence or list head ends with punctuation.
const introduced = pages
  .filter((path) => !/^docs\/(internals|reference|specification)\//.test(path))
  .flatMap((path) => boldIn(read(path)).filter((text) => /^[a-z]\w*( \w+){0,3}$/.test(text)));

test("the glossary has every term that a page introduces", () => {
  // "Nullify" is defined by "nullify vote".
  const isDefined = (text: string): boolean => terms.some((term) => `${stemOf(term)} `.startsWith(`${stemOf(text)} `));
  expect(introduced.filter((text) => !NOT_TERMS.has(text) && !isDefined(text))).toEqual([]);
});

test("every bold phrase that is exempt from the glossary still appears in the docs", () => {
  expect([...NOT_TERMS].filter((text) => !introduced.includes(text))).toEqual([]);
});

test("the glossary defines each term once", () => {
  expect(terms.filter((term, at) => terms.indexOf(term) !== at)).toEqual([]);
});

test("every glossary term is used on another page of the docs", () => {
  const text = pages.map(read).join(" ").replace(/\s+/g, " ").toLowerCase();
  expect(terms.filter((term) => !text.includes(stemOf(term)))).toEqual([]);
});

function boldIn(page: string): readonly string[] {
  return Array.from(page.matchAll(/\*\*([^*]+)\*\*/g), ([, text = ""]) => text.replace(/\s+/g, " "));
}

function stemOf(term: string): string {
  return term.toLowerCase().replace(/s$/, "");
}
