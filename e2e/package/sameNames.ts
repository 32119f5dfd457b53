/** A project's tests whose fixtures have the names of ours. They need no browser, and start no devnet. */
export const SAME_NAMES = `import { test as base, mergeTests } from "@playwright/test";
import { type DevnetOptions, expect, test as ours } from "roundtable/playwright";

const option = ours.extend<{ devnetOptions: DevnetOptions }>({ devnetOptions: [{ seats: 1 }, { option: true }] });
option.describe("a group", () => {
  option.use({ devnetOptions: { seats: 7 } });
  option("sets its own option", ({ devnetOptions }) => expect(devnetOptions.seats).toBe(7));
});

const derived = ours.extend<{ seats: number; devnetOptions: DevnetOptions }>({
  seats: 2,
  devnetOptions: ({ seats }, use) => use({ seats }),
});
derived("derives its own option", ({ devnetOptions }) => expect(devnetOptions.seats).toBe(2));

const perTest = base.extend<{ devnet: string }>({ devnet: ({ baseURL }, use) => use(baseURL ?? "mine") });
const perWorker = base.extend<{}, { devnet: string }>({ devnet: ["mine", { scope: "worker" }] });
const fromOurs = ours.extend<{ devnet: string }>({ devnet: ["mine", { auto: true }] });
const testOption = base.extend<{ devnetOptions: string }>({ devnetOptions: ["mine", { option: true }] });
const workerOption = base.extend<{}, { devnetOptions: string }>({ devnetOptions: ["mine", { scope: "worker" }] });
for (const [name, own] of Object.entries<unknown>({ perTest, perWorker, fromOurs })) {
  const theirs = own as typeof perTest;
  mergeTests(ours, theirs)(name + " last", ({ devnet }) => expect(devnet).toBe("mine"));
  mergeTests(theirs, ours)(name + " first", ({ devnet }) => expect(devnet).toBe("mine"));
}
for (const [name, own] of Object.entries<unknown>({ testOption, workerOption })) {
  const theirs = own as typeof testOption;
  mergeTests(ours, theirs)(name + " last", ({ devnetOptions }) => expect(devnetOptions).toBe("mine"));
  mergeTests(theirs, ours)(name + " first", ({ devnetOptions }) => expect(devnetOptions).toBe("mine"));
}

// Playwright refuses to load a worker's fixture that needs a missing or test-scoped one.
const configured = ours.extend({ devnetOptions: { seats: 3 } }).extend<{}, { rpc: string }>({
  rpc: [({ devnet }, use) => use(devnet.rpc), { scope: "worker" }],
});
configured("overrides our option", ({ devnetOptions }) => expect(devnetOptions.seats).toBe(3));

const overridden = mergeTests(base, ours)
  .extend({ devnet: ({}, use) => use({ rpc: "mine" } as never) })
  .extend<{}, { rpc: string }>({ rpc: [({ devnet }, use) => use(devnet.rpc), { scope: "worker" }] });
overridden("overrides our devnet for a worker", ({ rpc }) => expect(rpc).toBe("mine"));`;
