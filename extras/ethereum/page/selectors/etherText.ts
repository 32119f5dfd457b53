/** Amounts of ether, gas and tokens as text. All arithmetic is exact; a shortened amount begins with "≈" or "<". */

/** The digits after the point in lists and balances. */
export const SHORT_DIGITS = 6;

/** `1,234.5`. @param digitsMax further digits after the point are cut off. Default: none are. */
export function formatUnits(amount: bigint, decimals: number, digitsMax = decimals): string {
  const digits = amount.toString().padStart(decimals + 1, "0");
  const point = digits.length - decimals;
  const whole = digits.slice(0, point).replace(/\B(?=(\d{3})+$)/g, ",");
  const exact = digits.slice(point).replace(/0+$/, "");
  const shown = exact.slice(0, digitsMax).replace(/0+$/, "");
  const text = shown === "" ? whole : `${whole}.${shown}`;
  if (shown === exact) return text;
  return text === "0" ? `< ${formatUnits(1n, digitsMax)}` : `≈ ${text}`;
}

export const formatEther = (wei: bigint, digitsMax?: number): string => `${formatUnits(wei, 18, digitsMax)} ETH`;

export const formatGwei = (wei: bigint): string => `${formatUnits(wei, 9)} gwei`;

export const formatWhole = (count: number | bigint): string => formatUnits(BigInt(count), 0);

/** `0x1234…cdef`, for an address or a hash. */
export const shortHex = (hex: string): string => `${hex.slice(0, 6)}…${hex.slice(-4)}`;

/** `1 transaction`, `10,000 transactions`. */
export const formatCount = (count: number, one: string): string =>
  `${formatWhole(count)} ${one}${count === 1 ? "" : "s"}`;

/** `21,000 of 30,000 (70 %)`. */
export const formatGas = (used: number, limit: number): string =>
  `${formatWhole(used)} of ${formatWhole(limit)} (${Number(((100 * used) / limit).toFixed(2))} %)`;
