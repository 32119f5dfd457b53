import { expect, test } from "vitest";
import { postJson, withVariable } from "./shellHints";

test("a suggested command sets an environment variable in the syntax of each shell", () => {
  expect(withVariable("PORT", 3001, "npm start", "darwin")).toBe(" PORT=3001 npm start");
  expect(withVariable("PORT", 3001, "npm start", "win32").split("\n")).toEqual([
    "",
    "  PowerShell:  $env:PORT=3001; npm.cmd start",
    '  cmd:         set "PORT=3001" && npm start',
  ]);
});

test("a suggested command quotes JSON in the syntax of each shell", () => {
  expect(postJson("URL", { a: 1 }, "linux")).toBe(`  curl -s "URL" -d '{"a":1}'`);
  expect(postJson("URL", { a: 1 }, "win32").split("\n")).toEqual([
    `  PowerShell:  Invoke-RestMethod "URL" -Method Post -Body '{"a":1}'`,
    String.raw`  cmd:         curl -s "URL" -d "{\"a\":1}"`,
  ]);
});
