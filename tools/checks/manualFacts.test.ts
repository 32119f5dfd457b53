/** Compares what the manual and the folders' READMEs say about folders, parameters and rule IDs with the code. */
import { readdirSync } from "node:fs";
import { posix, resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { OLDEST_PEER } from "@/lib/base/version";
import { ROOT } from "@/lib/cli/tools";
import { AMENDABLE } from "@/lib/protocol/chain/amendment";
import type { EvmParams } from "@/lib/protocol/chain/evmParams";
import type { Params } from "@/lib/protocol/chain/params";
import { readSources } from "@/tools/testing/sources";
import { PAGES, read } from "./docPages";
import { codeIn, firstCellsIn, sectionOf } from "./markdown";

const sources = readSources();
const READMES = ["components", "extras", "lib", "tools"].flatMap((folder) =>
  readdirSync(resolve(ROOT, folder), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith("README.md"))
    .map((name) => `${folder}/${name.replaceAll("\\", "/")}`),
);

describe("the folders listed in architecture.md", () => {
  const order = firstCellsIn(sectionOf(read("docs/internals/architecture.md"), "Folders")).flatMap(codeIn);
  const topOf = (path: string): string => path.split("/", /^(lib|extras)\//.test(path) ? 2 : 1).join("/");
  const isTestCode = (path: string): boolean => /\.test\.tsx?$|\/testing(\/|\.ts$|$)/.test(path);
  const upward = (from: string, imported: readonly string[]): readonly string[] =>
    imported.filter((to) => order.indexOf(topOf(to)) > order.indexOf(topOf(from))).map((to) => `${from}: ${to}`);

  test("are all folders with sources", () => {
    const folders = sources.filter(({ path }) => /^(?!public)\w+\//.test(path)).map(({ path }) => topOf(path));
    expect(order.toSorted()).toEqual([...new Set(folders)].sort());
  });

  const product = sources.filter(({ path }) => order.includes(topOf(path)) && !isTestCode(path));
  /** The files that a source imports, or starts as workers. */
  const usedBy = ({ path, text }: (typeof sources)[number]): readonly string[] => [
    ...(text.match(/(?<=(?:from |import ?\(?)"@\/)[^"]+/g) ?? []),
    ...(text.match(/(?<=new URL\(")\.[^"]+\.ts(?=")/g) ?? []).map((file) => posix.join(posix.dirname(path), file)),
  ];

  test("import files and start workers only from folders that are listed earlier", () => {
    expect(product.flatMap((source) => upward(source.path, usedBy(source)))).toEqual([]);
  });
});

describe("the reference of the table parameters", () => {
  // The compiler reports a field that these two lists lack.
  const PARAMS: Record<keyof Params, 0> = {
    roundMs: 0,
    clearingMs: 0,
    idleMs: 0,
    maxDriftMs: 0,
    awayMs: 0,
    delegation: 0,
    dedupWindow: 0,
    maxTxBytes: 0,
    maxBlockBytes: 0,
    maxBlockTxs: 0,
    maxLogSize: 0,
    submitters: 0,
    readers: 0,
    evm: 0,
    sealedMax: 0,
  };
  const EVM: Record<keyof EvmParams, 0> = {
    namespace: 0,
    fork: 0,
    gasLimit: 0,
    blockSeconds: 0,
    faucet: 0,
    accounts: 0,
    rules: 0,
    carriedFrom: 0,
    l1: 0,
  };
  const [written = ""] = sectionOf(read("docs/reference/configuration.md"), "Table parameters").split("<!--");

  test("describes every parameter", () => {
    expect(firstCellsIn(written).flatMap(codeIn).sort()).toEqual(Object.keys(PARAMS).sort());
  });

  test("names every field of evm", () => {
    const [, fields = ""] = /^\| `evm` +\| `\{ (.*?) \}`/m.exec(written) ?? [];
    expect(fields.split(", ").sort()).toEqual(Object.keys(EVM).sort());
  });

  test("lists exactly the parameters that an amendment can set", () => {
    const paragraph = written.split("\n\n").find((text) => text.includes("can [amend]")) ?? "";
    expect(codeIn(paragraph).toSorted()).toEqual(AMENDABLE.toSorted());
  });
});

// .ci/releases would skip a row of another form, and takes the last row for the last release.
test("the list of releases has a commit for each version, oldest first, and includes the oldest release that may share a table", () => {
  const rows = (read("CHANGELOG.md").split("\n## Releases\n")[1]?.match(/^\|.*/gm) ?? []).slice(2);
  expect(rows.filter((row) => !/^\| \d+\.\d+\.\d+ +\| `[\da-f]{7,40}` +\|$/.test(row))).toEqual([]);
  const versions = rows.map((row) => row.split(" ")[1] ?? "");
  expect(versions).toEqual([...new Set(versions)].sort((a, b) => a.localeCompare(b, "en", { numeric: true })));
  expect(versions).toContain(OLDEST_PEER);
});

describe("the IDs of specification rules", () => {
  const ID = /\b[PEBSL]\d{1,2}\b/g;
  const specification = PAGES.filter((path) => path.startsWith("docs/specification/")).map(read);
  const defined = new Set(specification.join("\n").match(/(?<=^(?:#+|\|) )[PEBSL]\d+\b/gm));
  const lastOf = (letter: string): number =>
    Math.max(...[...defined].flatMap((id) => (id.startsWith(letter) ? [Number(id.slice(1))] : [])));

  // L1 and L2 are also the layers of the bridge.
  test("that the READMEs and the manual cite are all defined", () => {
    const unknown = [...READMES, ...PAGES].flatMap((path) =>
      (read(path).match(ID) ?? []).filter((id) => id !== "L2" && !defined.has(id)).map((id) => `${path}: ${id}`),
    );
    expect(unknown).toEqual([]);
  });

  test.each([...READMES, "docs/specification/README.md"])(
    "that %s cites as a range starting at rule 1 include the newest rule",
    (path) => {
      const text = read(path).replace(/\s+/g, " ");
      const lasts = (text.match(/\b[PEBS](?=1 to )/g) ?? []).map((letter) => `${letter}${lastOf(letter)}`);
      expect(lasts.filter((id) => !text.match(ID)?.includes(id))).toEqual([]);
    },
  );
});

describe.each(READMES)("%s", (path) => {
  const folder = posix.dirname(path);
  const page = read(path);

  test("names source files that exist", () => {
    const named = codeIn(page).filter((text) => /^[\w./-]+\.(tsx?|m?js)$/.test(text));
    expect(named.filter((name) => !sources.some(({ path }) => `/${path}`.endsWith(`/${name}`)))).toEqual([]);
  });

  test("names each of its subfolders", () => {
    const named = new Set(codeIn(page).map((text) => text.split("/")[0]));
    const subfolders = readdirSync(resolve(ROOT, folder), { withFileTypes: true }).filter((it) => it.isDirectory());
    expect(subfolders.map(({ name }) => name).filter((name) => name !== "testing" && !named.has(name))).toEqual([]);
  });
});
