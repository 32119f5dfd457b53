/** Tells a deposit (B3) from other transactions. extras/bridge encodes deposits, and wasm/deposit.rs runs them. */
import type { Bytes } from "@/lib/base/bytes";

export const DEPOSIT_TYPE = 0x7e;

export const isDeposit = (raw: Bytes): boolean => raw[0] === DEPOSIT_TYPE;
