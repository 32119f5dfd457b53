/** The faucet (E9): which requests it grants, and the withdrawals that pay them. It needs no key and no server. */
import type { Hex } from "ox/Hex";
import type { Withdrawal } from "@/extras/ethereum/engine/types";
import { type Bytes, fromHex, toHex } from "@/lib/base/bytes";

/** 10 ether. */
const GRANT_GWEI = 10_000_000_000;
/** A grant counts against both limits for this time: one grant for an address, and `GRANTS_MAX` for the chain. */
export const GRANT_WINDOW_MS = 60_000;
export const GRANTS_MAX = 256;

/** No accepted transaction type starts with this byte. */
const REQUEST_TYPE = 0x7f;
const REQUEST_BYTES = 21;

export interface Grant {
  readonly address: Hex;
  /** The timestamp of the table block that ordered the request. */
  readonly atMs: number;
}

export interface Faucet {
  /** The index of the next withdrawal. */
  readonly paidCount: number;
  /** The grants that the next block pays. */
  readonly unpaid: readonly Grant[];
  /** The paid grants that may still count against the limits, oldest first. */
  readonly paid: readonly Grant[];
}

export interface FaucetRefusal {
  readonly address: Hex;
  readonly limit: "address" | "chain";
  /** Until the grant that is in the way stops counting. */
  readonly waitMs: number;
}

export const UNUSED_FAUCET: Faucet = { paidCount: 0, unpaid: [], paid: [] };

export const faucetRequest = (address: Hex): Bytes => Uint8Array.of(REQUEST_TYPE, ...fromHex(address.slice(2)));

/** Null if the payload is no request. */
export const requestedAddress = (payload: Bytes): Hex | null =>
  payload.length === REQUEST_BYTES && payload[0] === REQUEST_TYPE ? `0x${toHex(payload.subarray(1))}` : null;

const stillCounting = (paid: readonly Grant[], nowMs: number) =>
  paid.filter(({ atMs }) => nowMs < atMs + GRANT_WINDOW_MS);

/** Null if the faucet would grant a request at this time. */
export function refusalOf({ paid, unpaid }: Faucet, address: Hex, nowMs: number): FaucetRefusal | null {
  const counting = [...stillCounting(paid, nowMs), ...unpaid];
  const own = counting.find((grant) => grant.address === address);
  const obstacle = own ?? (counting.length >= GRANTS_MAX ? counting[0] : undefined);
  if (obstacle === undefined) return null;
  return { address, limit: own ? "address" : "chain", waitMs: Math.max(0, obstacle.atMs + GRANT_WINDOW_MS - nowMs) };
}

/** Only for a request that `refusalOf` does not refuse, so the faucet never holds more than `GRANTS_MAX` grants. */
export const withGrant = (faucet: Faucet, grant: Grant): Faucet => ({
  ...faucet,
  paid: stillCounting(faucet.paid, grant.atMs),
  unpaid: [...faucet.unpaid, grant],
});

export const withdrawalsOf = ({ paidCount, unpaid }: Faucet): Withdrawal[] =>
  unpaid.map(({ address }, at) => ({ index: paidCount + at, address, amountGwei: GRANT_GWEI }));

export const afterPayment = ({ paidCount, unpaid, paid }: Faucet): Faucet => ({
  paidCount: paidCount + unpaid.length,
  unpaid: [],
  paid: [...paid, ...unpaid],
});
