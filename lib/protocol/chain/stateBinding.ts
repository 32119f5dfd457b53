/**
 * E17: a binding is a validator's signed statement that an executor's key signs states on its behalf. The seat's own
 * signing key therefore never leaves the validator.
 */
import { type Bytes, concatBytes, fromHex } from "@/lib/base/bytes";
import { ascii } from "@/lib/protocol/crypto/hash";
import type { EvmParams } from "./evmParams";

export interface StateBinding {
  /** The seat's signing key, in hexadecimal. */
  readonly signingKey: string;
  /** The seat's signature of {@link bindingBytes}. */
  readonly binding: Bytes;
}

/**
 * The bytes that a validator signs to bind an executor's key to its seat.
 * @param address the address of the executor's key: `0x` and 40 lower-case hexadecimal digits
 */
export const bindingBytes = (networkId: string, address: string): Bytes =>
  concatBytes(ascii("rt/state-key/v1"), fromHex(networkId), fromHex(address.slice(2)));

/**
 * Whether the validators execute the Ethereum chain and sign its states. Under the first rules they need not execute.
 */
export const hasStateCertificates = (evm: EvmParams | undefined): boolean => evm?.rules !== undefined;
