/**
 * Lets a project have its own fixtures `devnet` and `devnetOptions`. Playwright gives a name the scope of its first
 * definition, so a project's test-scoped fixture loads only if ours is left out.
 */
import type { Fixtures, TestType } from "@playwright/test";

export type DevnetNames = "devnet" | "devnetOptions";
/** The type is `unknown` in an override of ours, which declares none. */
type Without<Worker, Own, Name extends string, Names extends string = Name> =
  Own extends Record<Name, infer Type> ? (unknown extends Type ? Worker : Omit<Worker, Names>) : Worker;
type Replaced<Worker, Own> = Without<Without<Worker, Own, "devnetOptions">, Own, "devnet", DevnetNames>;

export type RoundtableTest<Test extends object, Worker extends object> = {
  extend<T extends object, W extends object = object>(
    fixtures: Fixtures<T, W, Test, Replaced<Worker, T & W>>,
  ): RoundtableTest<Test & T, Replaced<Worker, T & W> & W>;
} & TestType<Test, Worker>;

/** @param ours the argument of `extend` that has given `test` our `devnet` and `devnetOptions` */
export function allowOwnDevnet(test: object, ours: Definitions): void {
  // A subset keeps our place in the list even if it is empty, since a later `extend` can need our fixtures again.
  const subsets = new WeakSet([ours]);
  onFixtureLists(test, (list) => {
    const place = list.find(({ fixtures }) => subsets.has(fixtures));
    if (place === undefined) return list;
    const at = list.indexOf(place);
    const others = list.filter(({ fixtures }) => !subsets.has(fixtures));
    const kept = namesToKeep(others.flatMap(({ fixtures }, index) => parse(fixtures, index < at)));
    const fixtures = Object.fromEntries(kept.map((name) => [name, ours[name]]));
    subsets.add(fixtures);
    return others.toSpliced(at, 0, { ...place, fixtures });
  });
}

interface Fixture {
  readonly name: string;
  /** Null for a definition without options, which inherits the scope of an earlier one. */
  readonly scope: string | null;
  readonly needs: readonly string[];
  readonly isBeforeOurs: boolean;
}

/** A definition is the project's own unless it reads as an override of ours. */
function namesToKeep(all: readonly Fixture[]): readonly DevnetNames[] {
  const definitionOf = (name: string) => all.find((it) => it.name === name && !it.needs.includes(name));
  const inheritsOurScope = ({ name, scope }: Fixture): boolean =>
    scope === null && all.some((it) => it.scope === "worker" && it.needs.includes(name));
  const [devnet, options] = [definitionOf("devnet"), definitionOf("devnetOptions")];

  const readsOurOptions = options === undefined && devnet?.scope === null && devnet.needs.includes("devnetOptions");
  const hasOwnDevnet = devnet !== undefined && !inheritsOurScope(devnet) && !readsOurOptions;
  const kept = hasOwnDevnet ? [] : (["devnet"] as const);
  if (options === undefined || inheritsOurScope(options)) return [...kept, "devnetOptions"];
  if (options.scope === "worker") return options.isBeforeOurs ? kept : [...kept, "devnetOptions"];

  const isPerTest = options.scope === "test" || options.needs.some((name) => definitionOf(name)?.scope !== "worker");
  // Our devnet lasts for a worker, so it cannot read an option that lasts for a test.
  return isPerTest || options.isBeforeOurs || hasOwnDevnet ? [] : ["devnet", "devnetOptions"];
}

function parse(fixtures: Definitions, isBeforeOurs: boolean): readonly Fixture[] {
  return Object.entries(fixtures).map(([name, given]) => {
    const [value, options] = Array.isArray(given) && typeof given[1] === "object" ? given : [given];
    return { name, scope: options ? (options.scope ?? "test") : null, needs: needsOf(value), isBeforeOurs };
  });
}

/** Like Playwright, reads a fixture's dependencies from its first parameter. */
function needsOf(value: unknown): readonly string[] {
  if (typeof value !== "function") return [];
  const source = String(value).replace(/\/\/.*|\/\*[\s\S]*?\*\//g, "");
  const pattern = /^[^(]*\(\s*\{([^)]*)\}/.exec(source)?.[1] ?? "";
  const properties = pattern.replace(/\{[^{}]*\}|\[[^[\]]*\]/g, "").split(",");
  return properties.flatMap((property) => /[\w$]+/.exec(property)?.[0] ?? []);
}

// Our only use of Playwright's internals. No public call removes a fixture, or tells a library of a `mergeTests`. But each
// `test` has an object under the symbol `testType`, whose constructor assigns the list of all definitions to `fixtures`.
// If a later Playwright differs, nothing is revised, and Playwright itself reports a name that is defined twice.

/** The argument of one `test.extend`. */
type Definitions = Readonly<Record<string, unknown>>;
type FixtureList = readonly { readonly fixtures: Definitions }[];

/** Passes the list of each `test` that `extend` or `mergeTests` makes from now on through `revise`. */
function onFixtureLists(test: object, revise: (list: FixtureList) => FixtureList): void {
  const key = Object.getOwnPropertySymbols(test).find(({ description }) => description === "testType");
  const inner = key && Reflect.get(test, key);
  if (!isList(inner?.fixtures) || inner.constructor === Object) return;
  Object.defineProperty(Object.getPrototypeOf(inner), "fixtures", {
    configurable: true,
    set(list: unknown) {
      // Older versions assign `undefined` first.
      if (list === undefined) return;
      const value = isList(list) ? revise(list) : list;
      Object.defineProperty(this, "fixtures", { value, configurable: true, enumerable: true, writable: true });
    },
  });
}

const isList = (list: unknown): list is FixtureList =>
  Array.isArray(list) && list.every((entry) => entry?.fixtures instanceof Object);
