/** The page's account: the only code that signs with its key. */

import type { Hex } from "ox/Hex";
import { sign } from "ox/Secp256k1";
import { toHex } from "ox/Signature";
import { getSignPayload, serialize } from "ox/TxEnvelopeEip1559";
import { createSerialQueue } from "@/lib/base/serialQueue";
import { PROVIDER_CODES, ProviderError } from "./providerError";
import { ask, hexField, quantity, quantityField, type Requester } from "./wallet/responses";

/** The account fills in every field that is absent. */
export interface TransactionRequest {
  /** Absent for a deployment. */
  readonly to?: Hex | undefined;
  readonly value?: bigint | undefined;
  readonly data?: Hex | undefined;
  readonly gas?: bigint | undefined;
  readonly nonce?: bigint | undefined;
  readonly maxFeePerGas?: bigint | undefined;
  readonly maxPriorityFeePerGas?: bigint | undefined;
}

export interface Account {
  readonly address: Hex;
  /**
   * Resolves to the transaction's hash once the node has accepted it. Rejects with the node's error.
   * @param sendSealed takes the signed transaction instead of the node's pool, and resolves to its hash
   */
  send(request: TransactionRequest, sendSealed?: (raw: Hex) => Promise<Hex>): Promise<Hex>;
  /** Signs the hash of a message (EIP-191) or of typed data (EIP-712). */
  signHash(payload: Hex): Hex;
}

/** Resolves to the reason why the account must not sign a transaction, as a sentence; null if it may. */
export type WhyRefused = (request: TransactionRequest, node: Requester) => Promise<string | null>;

interface Key {
  readonly address: Hex;
  readonly privateKey: Hex;
}

/** @param awaitTurn resolves when the node's pending nonce is the right one for the next transaction */
export function createAccount(
  node: Requester,
  key: Key,
  awaitTurn: (isSealed: boolean) => Promise<void>,
  whyRefused?: WhyRefused,
): Account {
  /** One transaction at a time, so that each gets the nonce after the previous one. */
  const inTurn = createSerialQueue();
  return {
    address: key.address,
    send: (request, sendSealed) =>
      inTurn(async () => {
        await awaitTurn(sendSealed !== undefined);
        const refusal = await whyRefused?.(request, node);
        if (refusal != null) throw new ProviderError(PROVIDER_CODES.refused, refusal);
        return signAndSend(node, key, request, sendSealed);
      }),
    signHash: (payload) => toHex(sign({ payload, privateKey: key.privateKey })),
  };
}

async function signAndSend(
  node: Requester,
  { address, privateKey }: Key,
  request: TransactionRequest,
  sendSealed: ((raw: Hex) => Promise<Hex>) | undefined,
): Promise<Hex> {
  // A tip does not change the order of transactions, so the default is none.
  const { to = null, value = 0n, data = "0x", maxPriorityFeePerGas = 0n } = request;
  const number = (method: string, ...params: unknown[]) => ask(node, quantityField, method, ...params);
  // With its nonce, a replacement is estimated before the transaction that it replaces.
  const place = request.nonce === undefined ? {} : { nonce: quantity(request.nonce) };
  const [chainId, nonce, gas, maxFeePerGas] = await Promise.all([
    number("eth_chainId"),
    request.nonce ?? number("eth_getTransactionCount", address, "pending"),
    request.gas ?? number("eth_estimateGas", { from: address, to, value: quantity(value), data, ...place }, "pending"),
    // The base fee can rise while the transaction waits.
    request.maxFeePerGas ?? number("eth_gasPrice").then((price) => 2n * price + maxPriorityFeePerGas),
  ]);
  const fields = { chainId: Number(chainId), nonce, gas, maxFeePerGas, maxPriorityFeePerGas, to, value, data };
  const unsigned = { type: "eip1559", ...fields } as const;
  const signature = sign({ payload: getSignPayload(unsigned), privateKey });
  // ox keeps the capitals of a checksummed address, but `fromHex` takes only lower case.
  const raw: Hex = `0x${serialize(unsigned, { signature }).slice(2).toLowerCase()}`;
  if (sendSealed === undefined) return ask(node, hexField, "eth_sendRawTransaction", raw);
  // The pool makes this check for an unsealed transaction. A sealed one that fails it would be skipped, and yet be public.
  if ((await number("eth_getBalance", address, "latest")) < value + gas * maxFeePerGas)
    throw new ProviderError(PROVIDER_CODES.refused, "insufficient funds for gas * price + value");
  return sendSealed(raw);
}
