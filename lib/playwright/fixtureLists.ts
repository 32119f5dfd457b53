/**
 * Our only use of Playwright's internals. No public call removes a fixture, or tells a library of a `mergeTests`. But each
 * `test` has an object under the symbol `testType`, whose constructor assigns the list of all definitions to `fixtures`.
 * If a later Playwright differs, nothing is revised, and Playwright itself reports a name that is defined twice.
 */

/** The argument of one `test.extend`. */
export type Definitions = Readonly<Record<string, unknown>>;
type FixtureList = readonly { readonly fixtures: Definitions }[];

/** Passes the list of each `test` that `extend` or `mergeTests` makes from now on through `revise`. */
export function onFixtureLists(test: object, revise: (list: FixtureList) => FixtureList): void {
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
