/**
 * E17: lets a validator delegate the signing of Ethereum states to its executor, the component that runs the Ethereum
 * chain. The executor has its own key. The validator authorizes that key by signing a statement, called a binding. The
 * validator's own signing key therefore never has to leave the validator.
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
 * True if the validators execute the Ethereum chain and sign its states. False if the parameter `evm.rules` is absent:
 * such a chain follows version 1 of the rules, which does not require validators to execute it.
 */
export const hasStateCertificates = (evm: EvmParams | undefined): boolean => evm?.rules !== undefined;
