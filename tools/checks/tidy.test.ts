/** Conventions that no linter checks: citations of the protocol, and a few forbidden patterns. */
import { readdirSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { ROOT } from "@/lib/cli/tools";
import { readSources } from "@/tools/testing/sources";
import { citationFindings, rulesIn, type SourceFile } from "./citations";

const SPECIFICATION = resolve(ROOT, "docs/specification");

const files = readSources();
const readPage = (name: string): string => readFileSync(resolve(SPECIFICATION, name), "utf8");
const specification = readdirSync(SPECIFICATION).map(readPage).join("\n");

describe("this repository", () => {
  // The commands cite rules as examples.
  test("cites every protocol rule in the code and in a test, and cites no undefined rule", () => {
    const citing = files.filter(({ path }) => !/^tools\/|\/(cli|commands)\//.test(path));
    expect(citationFindings(specification, citing)).toEqual([]);
  });

  test("defines each rule once, and lists it in the index of the specification", () => {
    const indexed = Array.from(readPage("README.md").matchAll(/^\| \[(P\d+)\]/gm), ([, id]) => id);
    expect(rulesIn(specification).sort()).toEqual(indexed.sort());
  });

  test("neither reassigns an export nor spies on one, because tools/testing/localImports.ts would hide the change", () => {
    const changesExport = /^export (?:let|var) |^import \* as (\w+) from "[@.]\.?\/.*\bspyOn\(\1,/ms;
    expect(files.filter(({ text }) => changesExport.test(text)).map(({ path }) => path)).toEqual([]);
  });

  test("never calls cpSync, which lib/cli/copyTree.ts replaces", () => {
    expect(files.filter(({ text }) => /\bcpSync\(/.test(text)).map(({ path }) => path)).toEqual([]);
  });

  test("has no UI text with a fixed plural after a variable count, which could print '1 blocks'", () => {
    const things =
      "blocks|transactions|signatures|rounds|events|validators|messages|seats|links|times|steps|attestations";
    // A constant is never 1.
    const plural = new RegExp(
      `\\{(?![A-Z_]+\\})[^{}]*\\} (?!of )(?:[a-z]+ )?(?:${things}|votes(?! (?:for|to)))\\b(?!=).*`,
      "g",
    );
    const onScreen = files.filter(({ path }) =>
      /^(components|extras\/\w+\/(ui|page)|lib\/(page\/state|(page|trace)\/selectors|validator\/session))\/(?!.*\.test\.)/.test(
        path,
      ),
    );
    expect(onScreen.flatMap(({ path, text }) => text.match(plural)?.map((found) => `${path}: ${found}`) ?? [])).toEqual(
      [],
    );
  });
});

describe("the check of protocol rule citations", () => {
  const protocol = "# The protocol\n## P1 Genesis\n### P2 Quorum\nP3 is mentioned here only.\n";
  const both: readonly SourceFile[] = [
    { path: "lib/protocol/chain/a.ts", text: "// P1 and P2.\n" },
    { path: "lib/protocol/chain/a.test.ts", text: 'test("P1: …");\n// (P2)\n' },
  ];

  test.each<readonly [string, readonly SourceFile[], readonly string[]]>([
    ["passes if every rule is cited in a source file and in a test", both, []],
    ["reports a rule that only a test cites", both.slice(1), ["P1 is cited by no source", "P2 is cited by no source"]],
    ["reports a rule that no test cites", both.slice(0, 1), ["P1 is cited by no test", "P2 is cited by no test"]],
    [
      "reports a citation of an undefined rule",
      [...both, { path: "e2e/x.spec.ts", text: "// P3" }],
      ["e2e/x.spec.ts cites P3, which is no rule of the protocol"],
    ],
    [
      "does not mistake P-256, SHAP1, P1x, P01 or P100 for a citation",
      [...both, { path: "b.ts", text: "P-256 SHAP1 P1x P01 P100" }],
      [],
    ],
  ])("%s", (_story, given, findings) => {
    expect(citationFindings(protocol, given)).toEqual(findings);
  });
});
