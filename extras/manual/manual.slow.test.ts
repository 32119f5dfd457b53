import { expect, test } from "vitest";
import { targetOf } from "@/lib/server/published/addresses";
import { isMissingFromManual, ruleAt } from "@/lib/server/published/files";
import { diagramOf } from "./diagram";
import { highlight } from "./highlight";
import { parseManual, servedManual } from "./manual";
import { createSearch, MATCHES_MAX, servedSearch } from "./search";

const search = await servedSearch();

test.each([
  ["../README.md", { href: "/docs" }],
  ["../../SECURITY.md#keys", { href: "/docs/security#keys" }],
  ["../../examples/systemd", { sourcePath: "examples/systemd" }],
  ["../../examples/dapp/src/Pool.sol", { href: "/docs/examples/dapp#srcpoolsol" }],
  ["../../extras/ethereum/README.md", { sourcePath: "extras/ethereum/README.md" }],
])("a guide's link to %s leads to %j", (link, target) => {
  expect(targetOf(link, "docs/sequencer/lab.md")).toEqual(target);
});

test.each([
  ["pausing a tab", "pause"],
  ["deployment", "operating/deploy"],
  ["deploying NGINX", "operating/deploy"],
  ["“backing up”", "operating/data"],
  ["replacing a validator", "replace"],
  ["How do I upgrade?", "upgrading"],
  ["promethues", /monitoring|metrics/],
  ["can't connect", "troubleshooting"],
  ["where’s the log?", "monitoring"],
  ["getLogs", "json-rpc"],
  ["how to write a Playwright test", "sequencer/playwright"],
])("the first five matches for %s include %s", (query, page) => {
  const hrefs = search(query).map(({ href }) => href);
  expect(hrefs.slice(0, 5).join(" ")).toMatch(page);
});

test.each([
  ["quorum", "sequencer/glossary", ""],
  ["Finality votes", "sequencer/glossary", /^Finality vote/],
  ["not-starter", "reference/errors", /^not-starter/],
  ["STUN_PORT", "reference/configuration", /^STUN_PORT/],
  ["--data", "reference/commands", /^--data /],
  ["P1", "specification/chain#p1-", ""],
])("a search for %s begins with its definition", (query, href, excerpt) => {
  const [first] = search(query);
  expect(first).toMatchObject({ isDefinition: true, href: expect.stringContaining(href) });
  expect(first?.excerpt.join("")).toMatch(excerpt);
});

test("a search ignores punctuation and the end of a long query, and limits its matches and their excerpts", () => {
  expect(search("?")).toEqual([]);
  expect(search(`table${" ".repeat(200)}xyzzy`)).toHaveLength(MATCHES_MAX);
  for (const { excerpt } of search("genesis.json")) expect(excerpt.join("").length).toBeLessThan(300);
});

test("if no section has every word, those with the most words come first, and common words do not count", async () => {
  const text =
    "# Home\n## Common\nHow do I do this for you, with me?\n## Invite\nInvite, invite.\n## Both\nInvite a class.";
  const find = await createSearch(parseManual(new Map([["docs/README.md", text]])));
  const found = (query: string) => find(query).map(({ title, isPartial }) => [title, isPartial]);
  expect(found("how do I invite friends for this class with me")).toEqual([
    ["Both", true],
    ["Invite", true],
  ]);
  expect(found("invite class")).toEqual([["Both", false]]);
  expect(found("how do I xyzzy for you")).toEqual([]);
});

test("an excerpt marks other forms of the words, in the passage that has most of them", async () => {
  const text = `# Home\nA disk.\n\n${"before ".repeat(50)}a [filled](x.md)\n**Disk** ${"after ".repeat(50)}`;
  const [match] = (await createSearch(parseManual(new Map([["docs/README.md", text]]))))("filling disks");
  expect(match?.excerpt.join("|")).toMatch(/^… (before ){5,12}a \|filled\| \|Disk\|( after){20,30} …$/);
});

test.each([
  ["sh", "open /t/a#key --local # why", ["# why"]],
  ["js", 'await f("a")', ["await", '"a"']],
  ["json", '{ "a": "b" }', ['"b"']],
  ["yaml", "a: true", ["true"]],
  ["python", "import os", ["import"]],
  ["text", '# "a"', []],
])("in the %s block %s, highlighting colours %j", (language, code, coloured) => {
  expect(highlight(code, language).flatMap(({ kind, text }) => (kind ? [text] : []))).toEqual(coloured);
});

const blocks = () =>
  [...servedManual().pages.values()].flatMap(({ tokens }) => tokens.filter((it) => it.type === "code"));

test("highlighting keeps the text of every code block", () => {
  for (const { text, lang } of blocks())
    expect(highlight(text, lang).reduce((all, run) => all + run.text, "")).toBe(text);
});

test("each rule's ID leads to the rule's heading, and an unknown ID is a missing page", () => {
  const rules = [...servedManual().pages.values()]
    .flatMap(({ headings }) => [...headings.values()])
    .filter(({ title }) => /^[A-Z]\d+ /.test(title));
  for (const { title, href } of rules) expect(ruleAt(`/docs/rules/${title.split(" ")[0]}`)).toBe(href);
  expect(ruleAt("/docs/rules/P8")).toBe("/docs/specification/consensus#p8-attest");
  expect(ruleAt("/docs/rules/b1")).toBe("/docs/specification/bridge#b1-messages");
  expect([ruleAt("/docs/rules/P999"), isMissingFromManual("/docs/rules/P999")]).toEqual([undefined, true]);
});

test("every diagram of the manual can be drawn", () => {
  const sources = blocks().flatMap(({ lang, text }) => (lang === "mermaid" ? [text] : []));
  expect(sources).not.toEqual([]);
  expect(sources.filter((source) => diagramOf(source) === null)).toEqual([]);
  expect(diagramOf("flowchart LR\nA{Choice} ==> B")).toBeNull();
});
