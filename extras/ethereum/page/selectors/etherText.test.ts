import fc from "fast-check";
import { expect, test } from "vitest";
import { formatCount, formatEther, formatGas, formatGwei, formatUnits, shortHex } from "./etherText";

test.each([
  [0n, undefined, "0 ETH"],
  [1n, undefined, "0.000000000000000001 ETH"],
  [1_234_567_500_000_000_000_000_000n, undefined, "1,234,567.5 ETH"],
  [10n ** 12n, 6, "0.000001 ETH"],
  [10n ** 12n - 1n, 6, "< 0.000001 ETH"],
  [10n ** 18n - 1n, 6, "≈ 0.999999 ETH"],
  [10n ** 18n + 1n, 6, "≈ 1 ETH"],
])("%s wei is displayed as $2", (wei, digitsMax, words) => {
  expect(formatEther(wei, digitsMax)).toBe(words);
});

test("any token amount that is displayed in full parses back to the same value", () => {
  fc.assert(
    fc.property(fc.bigInt(0n, 2n ** 256n - 1n), fc.nat(255), (amount, decimals) => {
      const [whole = "", fraction = ""] = formatUnits(amount, decimals).replaceAll(",", "").split(".");
      expect(BigInt(whole + fraction.padEnd(decimals, "0"))).toBe(amount);
    }),
  );
});

test("formats gas, counts and shortened hashes", () => {
  expect(formatGwei(875_000_000n)).toBe("0.875 gwei");
  expect(formatGas(21_000, 30_000_000)).toBe("21,000 of 30,000,000 (0.07 %)");
  expect([0, 1, 1000].map((count) => formatCount(count, "log"))).toEqual(["0 logs", "1 log", "1,000 logs"]);
  expect(shortHex(`0x1234${"0".repeat(32)}cdef`)).toBe("0x1234…cdef");
});
