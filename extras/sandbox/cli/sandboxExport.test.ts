import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { COMPRESSED, exportSandbox, SANDBOX_MARK, SINGLE_FILE } from "./sandboxExport";

const home = suiteFolder();

function built(name: string): string {
  mkdirSync(join(home, name, `sandbox-${name}`), { recursive: true });
  const write = (path: string, text: string) => writeFileSync(join(home, name, path + COMPRESSED), gzipSync(text));
  write(`sandbox-${name}/page.js`, name);
  for (const page of ["index.html", SINGLE_FILE]) write(page, `${SANDBOX_MARK}${name}`);
  return join(home, name);
}

test("a sandbox export creates its folder, and a second export keeps the old files that open pages need", () => {
  const target = join(home, "slides", "week 3");
  for (const name of ["old", "new"]) expect(exportSandbox(built(name), target).ok).toBe(true);
  expect(readdirSync(target)).toEqual(["index.html", SINGLE_FILE, "sandbox-new", "sandbox-old"]);
  expect(readFileSync(join(target, "index.html"), "utf8")).toBe(`${SANDBOX_MARK}new`);
  expect(readFileSync(join(target, "sandbox-old", "page.js"), "utf8")).toBe("old");
});

test.each(["index.html", SINGLE_FILE])(
  "a sandbox export refuses to overwrite an unrelated %s, and refuses a file as its target folder",
  (page) => {
    const blog = join(home, `blog-${page}`);
    mkdirSync(blog);
    writeFileSync(join(blog, page), "<h1>My blog</h1>");
    expect(exportSandbox(built("any"), blog)).toMatchObject({ error: expect.stringContaining("is not a sandbox") });
    expect(exportSandbox(built("any"), join(blog, page)).ok).toBe(false);
    expect(readdirSync(blog)).toEqual([page]);
    expect(readFileSync(join(blog, page), "utf8")).toBe("<h1>My blog</h1>");
  },
);
