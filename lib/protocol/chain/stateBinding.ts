/**
 * E17: a binding is a validator's signed statement that authorizes a separate key to sign Ethereum states on the
 * validator's behalf. That key belongs to the executor, which runs the Ethereum chain, so the seat's own signing key
 * never has to leave the validator.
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
 * Whether the validators execute the Ethereum chain and sign its states. On a chain without `evm.rules` (version 1 of
 * the rules), validators need not execute it.
 */
export const hasStateCertificates = (evm: EvmParams | undefined): boolean => evm?.rules !== undefined;
