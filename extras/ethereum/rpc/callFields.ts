/** Parses a call with its overrides, and completes it for the block in which it runs. */
import type { EvmChain } from "@/extras/ethereum/chain/types";
import type { Authorization, BlockContext, Call, State } from "@/extras/ethereum/engine/types";
import { TARIFF, type Tariff } from "@/extras/ethereum/engine/work";
import type { EvmParams } from "@/lib/protocol/chain/evmParams";
import { SKIP_TEXTS } from "./admission";
import { invalidParams, refused } from "./errors";
import { CALL_GAS_MAX, CALL_ITEMS_MAX, TRANSACTION_GAS_MAX } from "./limits";
import { parseBlockOverrides, parseStateOverrides } from "./overrides";
import {
  invalid,
  isAbsent,
  optionalIn,
  parseAddress,
  parseCount,
  parseData,
  parseHash,
  parseList,
  parseQuantity,
  parseRecord,
  parseUnsigned,
} from "./params";
import { effectiveGasPrice } from "./transaction";

/** What a call needs of a chain. A verifying client has this much without any storage. */
export interface CallChain extends Pick<EvmChain, "chainId" | "engine"> {
  params(): Pick<EvmParams, "rules">;
}

export interface CallRequest {
  readonly call: Required<Omit<Call, "gas" | "gasPrice" | "seesBaseFee" | "tariff" | "rawBytes">>;
  /** The type of the transaction that has the request's fields. */
  readonly type: 0 | 1 | 2 | 4;
  readonly gas: number | null;
  /** 0 if the request names no fee. */
  readonly feeCap: bigint;
  readonly tipCap: bigint;
  readonly nonce: bigint | null;
  /** The overridden fields of the block. */
  readonly context: Partial<BlockContext>;
}

export function parseCall(
  chain: CallChain,
  value: unknown,
  stateOverrides?: unknown,
  blockOverrides?: unknown,
): CallRequest {
  // Since the merge, no instruction reads the difficulty.
  const { context, blobBaseFee } = parseBlockOverrides(blockOverrides, ["difficulty"]);
  const request = parseRecord(value, "transaction");
  const optional = optionalIn(request);
  const amount = (name: string) => optional(name, parseQuantity);
  if ([request.blobVersionedHashes, request.blobs].some((list) => Array.isArray(list) && list.length > 0))
    throw invalidParams("blobs are not supported");
  const [input, data] = [optional("input", parseData), optional("data", parseData)];
  if (input !== undefined && data !== undefined && input !== data)
    throw invalidParams('both "data" and "input" are set and not equal');
  const [price, maxFee, maxTip] = [amount("gasPrice"), amount("maxFeePerGas"), amount("maxPriorityFeePerGas")];
  if (price !== undefined && (maxFee ?? maxTip) !== undefined)
    throw refused("both gasPrice and (maxFeePerGas or maxPriorityFeePerGas) specified");
  if (maxFee !== undefined && (maxTip ?? 0n) > maxFee)
    throw refused("max priority fee per gas higher than max fee per gas");
  const chainId = optional("chainId", parseCount) ?? chain.chainId;
  if (chainId !== chain.chainId)
    throw refused(`chainId does not match node's (have=${chainId}, want=${chain.chainId})`);
  const call = {
    from: optional("from", parseAddress) ?? `0x${"0".repeat(40)}`,
    to: optional("to", parseAddress) ?? null,
    data: input ?? data ?? "0x",
    value: amount("value") ?? 0n,
    accessList: optional("accessList", parseAccessList) ?? [],
    authorizations: optional("authorizationList", parseAuthorizations) ?? [],
    ...parseStateOverrides(stateOverrides),
    blobBaseFee,
  } satisfies CallRequest["call"];
  if (call.to === null && call.authorizations.length > 0)
    throw refused("EIP-7702 transaction cannot be used to create contract");
  const nonce = optional("nonce", parseCount);
  if (nonce !== undefined && !Number.isSafeInteger(nonce)) throw invalid("nonce", "a number below 2^53");
  const legacyType = isAbsent(request.accessList) ? 0 : 1;
  const gas = amount("gas");
  return {
    call,
    type: call.authorizations.length > 0 ? 4 : price === undefined ? 2 : legacyType,
    gas: gas === undefined ? null : Number(gas),
    context,
    feeCap: price ?? maxFee ?? 0n,
    tipCap: price ?? maxTip ?? 0n,
    nonce: nonce === undefined ? null : BigInt(nonce),
  };
}

/** The call as `eth_call` runs it. */
export function callIn(chain: CallChain, request: CallRequest, state: State, context: BlockContext): Call {
  const { call, feeCap } = request;
  const gasPrice = effectiveGasPrice(request, context.baseFeePerGas);
  if (gasPrice >= 2n ** 128n) throw refused(SKIP_TEXTS["insufficient-funds"]);
  let gas = request.gas || CALL_GAS_MAX;
  // A request without gas must not fail only because its sender cannot pay for more gas than any transaction can have.
  if (!request.gas && feeCap > 0n) {
    const affordable = Number((balanceOf(chain, request, state) - call.value) / feeCap);
    gas = Math.max(affordable, Math.min(TRANSACTION_GAS_MAX, context.gasLimit));
  }
  const tariff = chain.params().rules === undefined ? UNMETERED_TARIFF : CALL_TARIFF;
  return { ...call, gas: Math.min(gas, CALL_GAS_MAX), gasPrice, tariff };
}

const balanceOf = (chain: CallChain, { call }: CallRequest, state: State): bigint =>
  call.overrides.findLast(({ address }) => address === call.from)?.balance ??
  chain.engine.account(state, call.from).balance;

/** A call stores nothing. */
const CALL_TARIFF: Tariff = { ...TARIFF, byteWork: 0 };

/** Where the chain counts no work, the slow precompiles of a call get as much gas as those of a transaction can have. */
const UNMETERED_TARIFF: Tariff = {
  byteWork: 0,
  surchargeMax: TRANSACTION_GAS_MAX,
  weights: TARIFF.weights.map(([address]) => [address, 2]),
};

function parseAccessList(value: unknown, name: string) {
  return parseList(value, name, CALL_ITEMS_MAX).map((item) => {
    const { address, storageKeys } = parseRecord(item, name);
    const keys = parseList(storageKeys ?? [], "storageKeys", CALL_ITEMS_MAX);
    return { address: parseAddress(address), storageKeys: keys.map((key) => parseHash(key, "storageKeys")) };
  });
}

/** As in a transaction, an authorization with a wrong signature costs gas and has no effect. */
function parseAuthorizations(value: unknown, name: string): Authorization[] {
  return parseList(value, name, CALL_ITEMS_MAX).map((item) => {
    const fields = parseRecord(item, name);
    const number = (field: string, bits = 256) => parseUnsigned(fields[field], `${name}.${field}`, bits);
    return {
      chainId: number("chainId"),
      address: parseAddress(fields.address),
      nonce: number("nonce", 64),
      yParity: number("yParity", 8),
      r: number("r"),
      s: number("s"),
    };
  });
}
