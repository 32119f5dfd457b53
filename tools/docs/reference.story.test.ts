/** The generated blocks of docs/reference match the code, and the pages leave out no endpoint. */
import { beforeAll, expect, test } from "vitest";
import { readGateway } from "./gateway";
import { type Page, readPages } from "./reference";

let pages: readonly Page[];
beforeAll(async () => {
  pages = await readPages();
});

/** The lines of a page, without the padding that the formatter adds to tables. */
const linesOf = (page: string): readonly string[] => page.replace(/ +/g, " ").replace(/-{3,}/g, "---").split(/\n+/);

test("every generated section of the reference docs matches the current code", () => {
  const withoutBlocks = pages.filter(({ stored }) => !stored.includes("<!-- generated: "));
  expect(withoutBlocks.map(({ path }) => path)).toEqual(["docs/reference/web-ui.md"]);
  for (const { path, stored, fresh } of pages)
    expect(linesOf(stored), `${path} is stale: run \`npm run docs\``).toEqual(linesOf(fresh));
});

test("every gateway endpoint has an entry in the reference docs", async () => {
  const { operations } = await readGateway();
  const hasEntry = (id: string): boolean => pages.some(({ stored }) => stored.includes(`generated: endpoint ${id} `));
  expect(operations.map(({ operationId }) => operationId).filter((id) => !hasEntry(id))).toEqual([]);
});
