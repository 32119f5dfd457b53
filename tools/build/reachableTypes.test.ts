import { expect, test } from "vitest";
import { reachableTypes } from "./reachableTypes";

const FILES: Readonly<Record<string, string>> = {
  "lib/a/index": `import type { Page } from "peer";
import { type Used, type Unused, type Old as Renamed } from "@/lib/b/types";
/** Mentions Unused. */
export interface Tab {
    readonly page: Page;
    use(Unused: Used): Renamed | import("./near").Near;
}
`,
  "lib/a/near": 'export type Near = "Far";\nexport type Far = 2;\n',
  "lib/b/types": `import type { Schema } from "zod";
declare const brand: unique symbol;
export type Used = {
    readonly [brand]: true;
};
export type Old = 
/** A member. */
1;
export type Unused = Schema;
`,
};
const read = (module: string): string => FILES[module] ?? expect.fail(module);

test("the published type declarations keep only the types that the exports need, with relative imports", () => {
  const kept = reachableTypes(["lib/a/index"], read, ["peer"]);
  expect(kept.get("lib/a/index")).toContain('import { type Old as Renamed } from "./../b/types.js";');
  expect(kept.get("lib/a/index")).toContain("/** Mentions Unused. */");
  expect(kept.get("lib/a/near")).toBe('export type Near = "Far";\nexport {};\n');
  expect(kept.get("lib/b/types")).toMatch(/^declare const brand.*Used.*Old = .*1;\nexport \{\};\n$/s);
});

test("building the type declarations throws if an export needs a type from a package that is not a peer dependency", () => {
  expect(() => reachableTypes(["lib/b/types"], read, ["peer"])).toThrow("got Schema of zod in lib/b/types");
});
