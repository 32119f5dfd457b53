/**
 * Everything that a page of the manual names must exist: link targets and their anchors, commands and their flags,
 * environment variables and files. Apart from links, only code spans and code blocks are checked.
 */
import { existsSync, readFileSync } from "node:fs";
import { dirname, posix, resolve } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { SUMMARIES } from "@/lib/cli/help";
import { ROOT } from "@/lib/cli/tools";
import { flagsIn, readHelp, SCRIPTS } from "@/tools/testing/help";
import { environmentIn, readSources } from "@/tools/testing/sources";
import { PAGES, read } from "./docPages";
import { codeIn, commandsIn, headingsIn, linksIn } from "./markdown";

const sources = readSources();
const environment = environmentIn(sources);
/** Names that other programs and the examples read, which the pages may mention. */
const FOREIGN = /^(NODE_|npm_|DEBIAN_|FOUNDRY_|LC_ALL$|OPTIONS$|RPC_URL$|TABLE_URL$|PRIVATE_KEY$)/;
/** Commands of the package (lib/commands/roundtable.ts). */
const PACKAGED = Object.keys(SUMMARIES);
/** The changelog tells users to stop passing these. */
const REMOVED_FLAGS = ["ignore-older"];

let help: Awaited<ReturnType<typeof readHelp>>;
beforeAll(async () => {
  help = await readHelp();
});

test("the table of contents links to every page of the manual", () => {
  const listed = new Set(linksIn(read("docs/README.md")).map((link) => posix.join("docs", link)));
  expect(PAGES.filter((path) => !listed.has(path))).toEqual(["README.md", "docs/README.md"]);
});

describe.each(PAGES)("%s", (path) => {
  const page = read(path);
  const code = codeIn(page);

  test("links to files and headings that exist", () => {
    const broken = linksIn(page).filter((link) => {
      const [file = "", anchor] = decodeURI(link).split("#");
      const target = file === "" ? resolve(ROOT, path) : resolve(ROOT, dirname(path), file);
      if (!existsSync(target)) return true;
      return anchor !== undefined && target.endsWith(".md") && !headingsIn(readFileSync(target, "utf8")).has(anchor);
    });
    expect(broken).toEqual([]);
  });

  test("mentions only commands and flags that exist", () => {
    const all = new Set([...[...help.values()].flatMap(flagsIn), ...(path === "CHANGELOG.md" ? REMOVED_FLAGS : [])]);
    const wrong = code.flatMap((text) => {
      const commands = commandsIn(text);
      // An option that stands alone belongs to some command; one behind another program's name is that program's.
      if (commands.length === 0) return /^(-- )?--/.test(text) ? flagsIn(text).filter((flag) => !all.has(flag)) : [];
      return commands.flatMap(({ program, name, args }) => {
        const isKnown = program === "npm" ? name in SCRIPTS : PACKAGED.includes(name) || name === "";
        if (!isKnown) return [`${program} ${name}`];
        const word = /^ -- ([a-z]+)/.exec(args)?.[1];
        const command = help.has(`${name} ${word}`) ? `${name} ${word}` : name;
        if (word !== undefined && ["bench", "sim"].includes(command)) return [`${name} ${word}`];
        const taken = new Set(["help", "version", ...flagsIn(help.get(command) ?? "")]);
        // These commands pass their options to another tool.
        const isOurs = help.has(command) && !["dev", "chaos", "format"].includes(command);
        return isOurs ? flagsIn(args).flatMap((flag) => (taken.has(flag) ? [] : [`${command} --${flag}`])) : [];
      });
    });
    expect(wrong).toEqual([]);
  });

  test("has no command that would fetch roundtable or roundtable-sdk from the npm registry", () => {
    const byName = /\b(?:npx|npm (?:exec|i|install))(?: +--?[\w=-]+)* +roundtable(?:-sdk)?(?=[\s@]|$)/;
    expect(code.filter((text) => byName.test(text))).toEqual([]);
  });

  test("sets only environment variables that the code reads", () => {
    const assigned = code.flatMap((text) =>
      Array.from(text.matchAll(/(?<![\w$.-])([A-Z][A-Z0-9_]{2,})=/g), ([, name]) => name as string),
    );
    expect(assigned.filter((name) => !environment.has(name) && !FOREIGN.test(name))).toEqual([]);
  });

  test("mentions only constants and variables that exist in the source code", () => {
    const capital = code.filter((text) => /^[A-Z][A-Z0-9]*_[A-Z0-9_]+$/.test(text) && !FOREIGN.test(text));
    expect(capital.filter((name) => !sources.some(({ text }) => text.includes(name)))).toEqual([]);
  });

  test("mentions only files that exist", () => {
    const files = code.filter((text) =>
      /^(app|components|docs|e2e|examples|extras|lib|public|tools)\/[\w./[\]-]*$/.test(text),
    );
    expect(files.filter((file) => !existsSync(resolve(ROOT, file)))).toEqual([]);
  });
});
