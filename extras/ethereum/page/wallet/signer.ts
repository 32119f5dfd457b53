/** The methods of a wallet, which the page's provider answers with the page's account. No method asks the user first. */

import { fromString, type Hex } from "ox/Hex";
import { getSignPayload as messageHash } from "ox/PersonalMessage";
import * as z from "zod/mini";
import type { Account } from "@/extras/ethereum/page/account";
import type { Signer } from "@/extras/ethereum/page/node";
import { PROVIDER_CODES, ProviderError } from "@/extras/ethereum/page/providerError";
import { typedDataHash, typedDataSchema } from "@/extras/ethereum/signing/typedData";
import { boundedJson, JSON_LIMITS } from "@/lib/base/json";
import { messageOf } from "@/lib/base/messageOf";
import { addressField, hexField, quantityField } from "./responses";

const optional = <T>(field: z.ZodMiniType<T>) =>
  z.pipe(
    z.nullish(field),
    z.transform((value) => value ?? undefined),
  );

const transactionSchema = z.object({
  from: optional(addressField),
  to: optional(addressField),
  data: optional(hexField),
  input: optional(hexField),
  value: optional(quantityField),
  gas: optional(quantityField),
  nonce: optional(quantityField),
  chainId: optional(quantityField),
  gasPrice: optional(quantityField),
  maxFeePerGas: optional(quantityField),
  maxPriorityFeePerGas: optional(quantityField),
  // The account signs only plain EIP-1559 transactions, and must not drop a part of a request.
  authorizationList: z.optional(z.never()),
  blobVersionedHashes: z.optional(z.never()),
  accessList: z.optional(z.tuple([])),
});

const INVALID_PARAMS = -32602;
/** EIP-1193 */
const UNAUTHORIZED = 4100;
/** Wallets answer `wallet_switchEthereumChain` (EIP-3326) with this code, and clients then try to add the chain. */
const UNKNOWN_CHAIN = 4902;

export function signerOf(account: Account, chainId: number): Signer {
  function requireOwn(address: Hex | undefined): void {
    if (address !== undefined && address.toLowerCase() !== account.address.toLowerCase())
      throw new ProviderError(UNAUTHORIZED, `got the account ${address}, want ${account.address}`);
  }
  function requireChain(given: unknown, code: number): null {
    if (given === undefined || Number(given) === chainId) return null;
    throw new ProviderError(code, `got chainId ${given}, want ${chainId}`);
  }
  const chainIn = (params: unknown) => read(z.object({ chainId: quantityField }), listOf(params)[0], "chain").chainId;
  return {
    accounts: [account.address],
    methods: {
      async eth_sendTransaction(params) {
        const asked = read(transactionSchema, listOf(params)[0], "transaction");
        requireOwn(asked.from);
        requireChain(asked.chainId, INVALID_PARAMS);
        const { input = asked.data, maxFeePerGas = asked.gasPrice } = asked;
        return account.send({ ...asked, data: input, maxFeePerGas });
      },
      async personal_sign(params) {
        const [given, address] = listOf(params);
        const message = read(z.string(), given, "message");
        requireOwn(read(addressField, address, "address"));
        return account.signHash(messageHash(hexField.safeParse(message).data ?? fromString(message)));
      },
      async eth_signTypedData_v4(params) {
        const [address, given] = listOf(params);
        requireOwn(read(addressField, address, "address"));
        const json = typeof given === "string" ? ofTypedData(() => boundedJson(given, JSON_LIMITS.message)) : given;
        const typed = read(typedDataSchema, json, "typed data");
        requireChain(typed.domain.chainId ?? undefined, INVALID_PARAMS);
        return account.signHash(ofTypedData(() => typedDataHash(typed)));
      },
      wallet_switchEthereumChain: async (params) => requireChain(chainIn(params), UNKNOWN_CHAIN),
      wallet_addEthereumChain: async (params) => requireChain(chainIn(params), PROVIDER_CODES.unsupported),
    },
  };
}

function ofTypedData<T>(step: () => T): T {
  try {
    return step();
  } catch (error) {
    throw new ProviderError(INVALID_PARAMS, `invalid typed data: ${messageOf(error)}`);
  }
}

const listOf = (params: unknown): readonly unknown[] => (Array.isArray(params) ? params : []);

function read<T>(schema: z.ZodMiniType<T>, value: unknown, name: string): T {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  throw new ProviderError(
    INVALID_PARAMS,
    `invalid or unsupported ${[name, ...(parsed.error.issues[0]?.path ?? [])].join(".")}`,
  );
}
