import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { targetOf } from "./addresses";
import { diagramOf } from "./diagram";
import { isMissingFromManual, readManualFiles, ruleAt } from "./files";
import { parseManual, servedManual } from "./manual";
import { search } from "./search";

test.each([
  ["../README.md", { href: "/docs" }],
  ["../../SECURITY.md#keys", { href: "/docs/security#keys" }],
  ["../../examples/systemd", { sourcePath: "examples/systemd" }],
  ["../../examples/dapp/src/Pool.sol", { href: "/docs/examples/dapp#srcpoolsol" }],
  ["../../lib/evm/README.md", { sourcePath: "lib/evm/README.md" }],
])("a guide's link to %s leads to %j", (link, target) => {
  expect(targetOf(link, "docs/guides/lab.md")).toEqual(target);
});

test.each([
  [
    "lists matches in headings separately from matches in the text",
    "KEY backup",
    ["/docs/saving#keys", "/docs/saving#keys-1"],
    ["/docs/saving#disks"],
  ],
  ["ignores quotation marks and punctuation", "“saving disks”?", ["/docs/saving#disks"], []],
  ["finds a variable name in the text", "DATA_DIR", [], ["/docs/saving#disks"]],
  ["finds nothing for a lone question mark", "?", [], []],
])("a search of the manual %s", (_, query, ...wanted) => {
  const files = {
    "docs/README.md": "# Home\n## Keys",
    "docs/saving.md": "# Backups\n## `keys`\n## Keys\n## Disks\nkeys in `DATA_DIR`",
  };
  const { inHeadings, inText } = search(parseManual(new Map(Object.entries(files))), query);
  expect([inHeadings, inText].map((matches) => matches.map(({ href }) => href))).toEqual(wanted);
});

test.each([
  ["quorum", "/docs/concepts/glossary#consensus", "n, f, q: the number of validators"],
  ["Finality votes", "/docs/concepts/glossary#consensus", "Finality vote (precommit): a vote"],
  ["not-starter", "/docs/reference/errors#", "not-starter · 403"],
  ["P1", "/docs/specification/chain#p1-genesis", ""],
])("a search for %s begins with its definition", (query, href, excerpt) => {
  const { definitions, inHeadings } = search(servedManual(), query);
  const [first] = [...definitions, ...inHeadings];
  expect(first?.href).toContain(href);
  expect(first?.excerpt.join("")).toContain(excerpt);
});

test("an excerpt is the plain text around the words, from the passage that has most of them", () => {
  const text = `# Home\nA disk.\n\n${"before ".repeat(50)}a [full](x.md)\n**Disk** ${"after ".repeat(50)}`;
  const [match] = search(parseManual(new Map([["docs/README.md", text]])), "disk full").inText;
  expect(match?.excerpt).toEqual([
    expect.stringMatching(/^… (before ){5,12}a $/),
    "full",
    " ",
    "Disk",
    expect.stringMatching(/^( after){20,30} …$/),
  ]);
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

test("keys and dependencies in an example's folder are not published", () => {
  const root = mkdtempSync(join(tmpdir(), "roundtable-manual-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const name of [
    "run.mjs",
    ".env",
    "key.json",
    "compose.yaml",
    "server.service",
    "../compose/a.mjs",
    "node_modules/a/index.mjs",
  ]) {
    const path = join(root, "examples/a", name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, "");
  }
  expect([...readManualFiles(root).keys()]).toEqual(["examples/a/run.mjs"]);
});

test("every diagram of the manual can be drawn", () => {
  const sources = [...servedManual().pages.values()]
    .flatMap(({ tokens }) => tokens)
    .flatMap((token) => (token.type === "code" && token.lang === "mermaid" ? [token.text] : []));
  expect(sources).not.toEqual([]);
  expect(sources.filter((source) => diagramOf(source) === null)).toEqual([]);
  expect(diagramOf("flowchart LR\nA{Choice} ==> B")).toBeNull();
});
