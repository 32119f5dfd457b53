import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { targetOf } from "./addresses";
import { diagramOf } from "./diagram";
import { readManualFiles } from "./files";
import { parseManual, search, servedManual } from "./manual";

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
  ["KEY backup", ["/docs/saving#keys", "/docs/saving#keys-1"], ["/docs/saving#disks"]],
  ["“saving disks”?", ["/docs/saving#disks"], []],
  ["DATA_DIR", [], ["/docs/saving#disks"]],
  ["?", [], []],
])("a search for %s finds the headings %j, and the text of %j", (query, ...wanted) => {
  const files = {
    "docs/README.md": "# Home\n## Keys",
    "docs/saving.md": "# Backups\n## `keys`\n## Keys\n## Disks\nkeys in `DATA_DIR`",
  };
  const { inHeadings, inText } = search(parseManual(new Map(Object.entries(files))), query);
  expect([inHeadings, inText].map((matches) => matches.map(({ href }) => href))).toEqual(wanted);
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
