/** The security policies as texts; what browsers make of them is e2e/operate/surface.spec.ts. */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { createContext, runInContext } from "node:vm";
import { describe, expect, test } from "vitest";
import { FIRST_SCRIPT } from "./firstScript";
import { pagePolicy, SONNER_STYLES } from "./policy";

const directives = (policy: string) =>
  new Map(
    policy.split("; ").map((directive) => {
      const [name = "", ...sources] = directive.split(" ");
      return [name, sources];
    }),
  );

describe("a page's Content-Security-Policy", () => {
  const policy = directives(pagePolicy("bm9uY2U=", false));

  test("allows scripts only by nonce, and no external source", () => {
    expect(policy.get("script-src")).toEqual(["'nonce-bm9uY2U='", "'strict-dynamic'"]);
    const allowed = [...policy.values()].flat().filter((source) => !source.startsWith("'"));
    expect(allowed).toEqual(["data:", "default"]);
  });

  test("denies by default, including base-uri and frame-ancestors", () => {
    expect(policy.get("default-src")).toEqual(["'none'"]);
    for (const name of ["base-uri", "frame-ancestors"]) expect(policy.get(name)).toEqual(["'none'"]);
  });

  test("lets other sites frame only the sandbox", () => {
    const paths = ["/sandbox", "/sandbox/x", "/", "/r/sandbox"];
    expect(paths.filter((path) => !pagePolicy("", false, path).includes("frame-ancestors"))).toEqual(["/sandbox"]);
  });

  test.each([
    ["/r/7QK4MZ2X", "'self'", undefined],
    ["/r/7QK4MZ2X/block/3", "'self'", undefined],
    ["/four/7QK4MZ2X", "'none'", "'self'"],
    ["/replay", "'none'", undefined],
    ["/sandbox", undefined, undefined],
  ])("lets %s be framed by %s, and frame %s", (path, ancestors, frames) => {
    const found = directives(pagePolicy("", false, path));
    expect([found.get("frame-ancestors")?.join(" "), found.get("frame-src")?.join(" ")]).toEqual([ancestors, frames]);
  });

  test("is loosened for development, where React evaluates strings", () => {
    const loose = directives(pagePolicy("bm9uY2U=", true));
    expect(loose.get("script-src")).toContain("'unsafe-eval'");
    expect(loose.has("require-trusted-types-for")).toBe(false);
    expect(policy.get("script-src")).not.toContain("'unsafe-eval'");
  });
});

test("the allowed style hashes match the installed sonner package", () => {
  const source = readFileSync("node_modules/sonner/dist/index.mjs", "utf8");
  const [, literal] = /^__insertCSS\((".*")\);?$/m.exec(source) ?? [];
  const text: unknown = JSON.parse(literal ?? "null");
  const hash = (style: string) => `sha256-${createHash("sha256").update(style).digest("base64")}`;
  expect(SONNER_STYLES).toEqual(["", String(text)].map(hash));
});

describe("the trusted-types policy", () => {
  interface Rules {
    readonly createScriptURL: (address: string) => string | null;
    readonly createHTML: (text: string) => string | null;
  }
  function created(address: string): { name: string; rules: Rules; nonce: unknown } {
    let made: [string, Rules] | undefined;
    const page: Record<string, unknown> = {
      URL,
      location: { href: address },
      origin: new URL(address).origin,
      addEventListener: () => {},
      document: { currentScript: { nonce: "abc" }, scripts: [{ text: "first()" }] },
      trustedTypes: { createPolicy: (name: string, rules: Rules) => (made = [name, rules]) },
    };
    page.self = page;
    runInContext(FIRST_SCRIPT, createContext(page));
    return { name: made?.[0] ?? "", rules: made?.[1] as Rules, nonce: page.__webpack_nonce__ };
  }

  test.each<[string, boolean]>([
    ["/_next/static/chunks/a.js", true],
    ["stream.js", true],
    ["http://table.example/x.js", true],
    ["https://table.example/x.js", false],
    ["//evil.example/x.js", false],
    ["http://table.example:81/x.js", false],
    ["http://table.example@evil.example/", false],
    ["data:text/javascript,1", false],
    ["javascript:1", false],
    ["blob:null/1", false],
  ])("allows the script URL %s only if it has the origin http://table.example", (address, allowed) => {
    const { name, rules } = created("http://table.example/r/ABCD2345");
    expect(name).toBe("default");
    expect(rules.createScriptURL(address)).toBe(allowed ? address : null);
  });

  test.each<[string, string, boolean]>([
    ["allows an empty script element", "<script></script>", true],
    ["allows the text of one of the page's scripts", "first()", true],
    ["refuses the text of an unknown script", "second()", false],
    ["refuses a script element with code", "<script>first()</script>", false],
    ["refuses ordinary markup", "<b>bold</b>", false],
    ["refuses an empty string", "", false],
  ])("%s as HTML", (_, text, allowed) => {
    expect(created("http://table.example/").rules.createHTML(text)).toBe(allowed ? text : null);
  });

  test("has no createScript rule, so strings cannot be evaluated as code", () => {
    expect(created("http://table.example/").rules).not.toHaveProperty("createScript");
  });

  test("exposes the nonce as __webpack_nonce__, for the style sheets of dialogs", () => {
    expect(created("http://table.example/").nonce).toBe("abc");
  });
});
