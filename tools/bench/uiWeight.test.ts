import { expect, test } from "vitest";
import { scriptsIn } from "./uiWeight";

test("the page size benchmark counts each script of a route once, and skips noModule scripts", () => {
  const page = `<script src="/_next/static/chunks/a.js" async=""></script>
    <script src="/_next/static/chunks/old.js" noModule=""></script>
    <script>self.__next_f.push([1,"\\"/_next/static/chunks/b.js\\",\\"/_next/static/chunks/a.js\\""])</script>`;
  expect(scriptsIn(page)).toEqual(["/_next/static/chunks/a.js", "/_next/static/chunks/b.js"]);
});
