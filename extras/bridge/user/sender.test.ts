import { fromNumber } from "ox/Hex";
import { expect, test } from "vitest";
import { gasFor } from "./sender";

const to = `0x${"11".repeat(20)}` as const;

test.each([
  ["far below the gas cap of EIP-7825 is raised by a fifth", 100_000n, 120_000n],
  ["just below the gas cap of EIP-7825 is raised only to the cap", 15_000_000n, 16_777_216n],
  // This chain has no cap.
  ["above the gas cap of EIP-7825 (on a chain without the cap) is raised by a fifth", 20_000_000n, 24_000_000n],
])("a gas estimate %s", async (_, estimate, gas) => {
  expect(await gasFor(async () => fromNumber(estimate), to, { to })).toBe(gas);
});
