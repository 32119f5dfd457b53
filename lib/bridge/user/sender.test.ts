import { fromNumber } from "ox/Hex";
import { expect, test } from "vitest";
import { gasFor } from "./sender";

const to = `0x${"11".repeat(20)}` as const;

test.each([
  [100_000n, 120_000n],
  [15_000_000n, 16_777_216n],
  // This chain has no cap.
  [20_000_000n, 24_000_000n],
])(
  "a gas estimate of %d gets a safety margin that does not push it across the gas cap of EIP-7825",
  async (estimate, gas) => {
    expect(await gasFor(async () => fromNumber(estimate), to, { to })).toBe(gas);
  },
);
