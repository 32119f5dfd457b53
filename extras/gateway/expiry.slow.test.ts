/** When a table expires. Its last block is from 1970 here, as after a long outage or a jump of the clock. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import type { SignedGenesis } from "@/lib/protocol/chain/signedGenesis";
import { createExpiry, type ExpiryDeps } from "./expiry";
import type { GatewayTable } from "./table";

const networkId = "ab".repeat(32) as NetworkId;
const DESERTED = {
  days: 1,
  height: 7,
  hasSeat: false,
  isLinked: false,
  isListed: true,
  isServed: true,
  isHosted: true,
  isReadable: true,
  l1: undefined as { chainId: number } | undefined,
  l1Url: undefined as string | undefined,
  isStandalone: false,
  isRefilling: false,
};

/** Returns a function that starts a gateway, runs it for some hours, and tells whether the table has expired. */
function setUp(stored?: string) {
  const folder = testFolder();
  if (stored !== undefined) writeFileSync(join(folder, "expiry.json"), stored);
  return async (hours: number, change: Partial<typeof DESERTED> = {}): Promise<boolean> => {
    const { days, height, hasSeat, isRefilling, isStandalone, ...facts } = { ...DESERTED, ...change };
    const inventory = {
      tables: async () => [{ room: "7QK4MZ2X", networkId, height, lastBlockMs: 0 }],
      isHosted: async () => facts.isHosted,
      markDeleted: vi.fn(),
    };
    const served = facts.isServed ? [{ networkId, archive: { isRefilling } } as GatewayTable] : [];
    const record = { genesis: { params: { evm: { l1: facts.l1 } } } } as SignedGenesis;
    const deps: ExpiryDeps = {
      folder,
      archive: { inventory, records: async () => (facts.isReadable ? [record] : []) },
      directory: async () =>
        facts.isListed ? [{ networkId, record: null, access: "open", hasSeat, hasCode: true }] : null,
      tables: { all: () => served, isDeserted: () => !facts.isLinked, isStandalone },
      emit: () => undefined,
    };
    const check = createExpiry(deps, { expireDays: days, l1Url: facts.l1Url });
    for (let hour = 0; hour < hours; hour++) await check();
    return inventory.markDeleted.mock.calls.length > 0;
  };
}

test("a table expires when the gateway has seen it deserted for the whole time, across restarts", async () => {
  const run = setUp();
  // The last run is that of a table that has been allowed again.
  expect([await run(12), await run(12), await run(1), await run(24)]).toEqual([false, false, true, false]);
});

test.each([{ hasSeat: true }, { isLinked: true }, { height: 8 }, { isRefilling: true }])(
  "the count starts again after %o",
  async (change) => {
    const run = setUp();
    expect([await run(24), await run(1, change), await run(24), await run(1)]).toEqual([false, false, false, true]);
  },
);

test.each([
  { days: 0 },
  { days: 3 },
  { isStandalone: true },
  { isServed: false, isHosted: false },
  { isServed: false, hasSeat: true },
  { l1: { chainId: 11_155_111 } },
  { l1: { chainId: 900 }, l1Url: "https://l1.example" },
  { isReadable: false },
  { isListed: false },
])("a table outlasts two days with %o", async (change) => {
  expect(await setUp()(50, change)).toBe(false);
});

test.each([
  [`{"${networkId}":{"height":7,"checks":24}}`, true],
  [`{"${networkId}":{"height":7}}`, false],
  ["", false],
])("a stored count is used only if it is intact (%#)", async (stored, expires) => {
  expect(await setUp(stored)(1)).toBe(expires);
});

test.each([{ isServed: false }, { l1: { chainId: 900 } }, { l1Url: "https://l1.example" }])(
  "a table also expires with %o",
  async (change) => {
    expect(await setUp()(25, change)).toBe(true);
  },
);
