/** The checks of a new transaction that need no state, with geth's error texts. pool.ts checks nonce and balance. */

import type { EvmChain } from "@/extras/ethereum/chain/types";
import { isDeposit } from "@/extras/ethereum/engine/deposit";
import type { SignedTransaction } from "@/extras/ethereum/engine/types";
import type { Bytes } from "@/lib/base/bytes";
import { refused } from "./errors";
import { TRANSACTION_BYTES_MAX, TRANSACTION_GAS_MAX } from "./limits";
import { decodeFields, type Fields } from "./transaction";

/** EIP-4844 */
const BLOB_TYPE = 3;
/** EIP-3860 */
const INIT_CODE_BYTES_MAX = 49_152;
/** The rounding of EIP-1559 never lowers a base fee of 7 wei, so a lower fee cap can never be met. */
const FEE_CAP_MIN = 7n;

/** Recovers the sender last, because that takes most of the time. @throws RpcError */
export function admit(chain: EvmChain, raw: Bytes): { readonly signed: SignedTransaction; readonly fields: Fields } {
  // A transaction with blobs is also too large, but a smaller one would not help. Only the derivation makes deposits.
  if (raw[0] === BLOB_TYPE || isDeposit(raw)) throw refused("transaction type not supported");
  if (raw.length > TRANSACTION_BYTES_MAX)
    throw refused(`oversized data: transaction size ${raw.length}, limit ${TRANSACTION_BYTES_MAX}`);
  const fields = decodeFields(raw);
  if (fields.chainId === null && !chain.params().rules?.keyless)
    throw refused("only replay-protected (EIP-155) transactions allowed over RPC");
  if (fields.chainId !== null && fields.chainId !== BigInt(chain.chainId))
    throw refused(`invalid sender: invalid chain id for signer: have ${fields.chainId} want ${chain.chainId}`);
  if (fields.tipCap > fields.feeCap) throw refused("max priority fee per gas higher than max fee per gas");
  if (fields.feeCap < FEE_CAP_MIN)
    throw refused(`transaction underpriced: gas fee cap ${fields.feeCap}, minimum needed ${FEE_CAP_MIN}`);
  if (fields.type === 4 && fields.authorizations.length === 0)
    throw refused("set code tx must have at least one authorization tuple");
  checkGas(fields, chain.params().gasLimit);
  const signed = chain.recover(raw);
  if (signed === null) throw refused("invalid sender: invalid signature or encoding");
  return { signed, fields };
}

function checkGas({ gas, to, input, accessList, authorizations }: Fields, blockGasLimit: number): void {
  const length = input.length / 2 - 1;
  if (to === null && length > INIT_CODE_BYTES_MAX)
    throw refused(`max initcode size exceeded: code size ${length} limit ${INIT_CODE_BYTES_MAX}`);
  if (gas > TRANSACTION_GAS_MAX)
    throw refused(`transaction gas limit too high (cap: ${TRANSACTION_GAS_MAX}, tx: ${gas})`);
  if (gas > blockGasLimit) throw refused("exceeds block gas limit");
  let tokens = 0;
  for (let at = 2; at < input.length; at += 2) tokens += input[at] === "0" && input[at + 1] === "0" ? 1 : 4;
  const creation = to === null ? 32_000 + 2 * Math.ceil(length / 32) : 0;
  const access = accessList.reduce((sum, { storageKeys }) => sum + 2400 + 1900 * storageKeys.length, 0); // EIP-2930
  const intrinsic = 21_000 + 4 * tokens + creation + access + 25_000 * authorizations.length;
  if (gas < intrinsic) throw refused(`intrinsic gas too low: gas ${gas}, minimum needed ${intrinsic}`);
  const floor = 21_000 + 10 * tokens; // EIP-7623
  if (gas < floor) throw refused(`insufficient gas for floor data gas cost: gas ${gas}, minimum needed ${floor}`);
}

export const SKIP_TEXTS = {
  "nonce-too-low": "nonce too low",
  "nonce-too-high": "nonce too high",
  "insufficient-funds": "insufficient funds for gas * price + value",
  "fee-too-low": "max fee per gas less than block base fee",
  "intrinsic-gas": "intrinsic gas too low",
  "gas-limit": "exceeds block gas limit",
  "wrong-chain": "invalid chain id for signer",
  invalid: "invalid transaction",
  "queue-full": "too many transactions wait for a block",
  "too-much-work": "the transaction calls too many precompiles or stores too many bytes; split it",
  "opened-before":
    "these bytes were already ordered in an envelope; change a field such as the gas limit, and sign again",
} as const;
