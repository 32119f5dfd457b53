/** Parses a call and its state overrides. A field that the engine cannot apply is an error. */
import type { EvmChain } from "@/lib/evm/chain/types";
import type { AccountOverride, Authorization, Call } from "@/lib/evm/engine/types";
import { invalidParams, refused } from "./errors";
import { CALL_ITEMS_MAX, TRANSACTION_GAS_MAX } from "./limits";
import {
  invalid,
  isAbsent,
  parseAddress,
  parseCount,
  parseData,
  parseHash,
  parseList,
  parseQuantity,
  parseRecord,
} from "./params";

export interface CallRequest {
  readonly call: Required<Omit<Call, "gasPrice">>;
  /** 0 if the request names no fee. */
  readonly feeCap: bigint;
  readonly tipCap: bigint;
  readonly nonce: bigint | null;
}

export function parseCall(
  chain: EvmChain,
  value: unknown,
  stateOverrides?: unknown,
  blockOverrides?: unknown,
): CallRequest {
  if (Object.keys(parseRecord(blockOverrides ?? {}, "block overrides")).length > 0)
    throw invalidParams("block overrides are not supported");
  const request = parseRecord(value, "transaction");
  const optional = <T>(name: string, parse: (value: unknown, name: string) => T) =>
    isAbsent(request[name]) ? undefined : parse(request[name], name);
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
    gas: Math.min(Number(amount("gas") ?? 0n) || TRANSACTION_GAS_MAX, TRANSACTION_GAS_MAX, chain.head().gasLimit),
    accessList: optional("accessList", parseAccessList) ?? [],
    authorizations: optional("authorizationList", parseAuthorizations) ?? [],
    overrides: parseOverrides(stateOverrides),
  } satisfies CallRequest["call"];
  if (call.to === null && call.authorizations.length > 0)
    throw refused("EIP-7702 transaction cannot be used to create contract");
  const nonce = optional("nonce", parseCount);
  if (nonce !== undefined && !Number.isSafeInteger(nonce)) throw invalid("nonce", "a number below 2^53");
  return {
    call,
    feeCap: price ?? maxFee ?? 0n,
    tipCap: price ?? maxTip ?? 0n,
    nonce: nonce === undefined ? null : BigInt(nonce),
  };
}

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
    const number = (field: string, bits = 256n) => parseUnsigned(fields[field], `${name}.${field}`, bits);
    return {
      chainId: number("chainId"),
      address: parseAddress(fields.address),
      nonce: number("nonce", 64n),
      yParity: number("yParity", 8n),
      r: number("r"),
      s: number("s"),
    };
  });
}

const OVERRIDE_FIELDS = ["balance", "nonce", "code", "state", "stateDiff"];

function parseOverrides(value: unknown): AccountOverride[] {
  return entriesOf(value ?? {}, "state overrides").map(([key, item]) => {
    const address = parseAddress(key);
    const fields = parseRecord(item, "state override");
    const other = Object.keys(fields).find((name) => !OVERRIDE_FIELDS.includes(name) && !isAbsent(fields[name]));
    if (other !== undefined) throw invalidParams(`the state override ${other.slice(0, 100)} is not supported`);
    const { balance, nonce, code, state, stateDiff } = fields;
    if (!isAbsent(state) && !isAbsent(stateDiff))
      throw invalidParams(`account ${address} has both 'state' and 'stateDiff'`);
    // The engine would still run the precompile.
    if (!isAbsent(code) && isPrecompile(BigInt(address)))
      throw invalidParams(`the code of the precompile ${address} cannot be overridden`);
    return {
      address,
      balance: isAbsent(balance) ? null : parseQuantity(balance, "balance"),
      nonce: isAbsent(nonce) ? null : parseUnsigned(nonce, "nonce", 64n),
      code: isAbsent(code) ? null : parseData(code, "code"),
      clearsStorage: !isAbsent(state),
      slots: entriesOf(state ?? stateDiff ?? {}, "storage override").map(
        ([slot, word]) => [parseHash(slot, "storage key"), parseHash(word, "storage value")] as const,
      ),
    };
  });
}

const isPrecompile = (address: bigint): boolean => (address >= 1n && address <= 0x11n) || address === 0x100n;

function entriesOf(value: unknown, name: string): [string, unknown][] {
  const entries = Object.entries(parseRecord(value, name));
  if (entries.length > CALL_ITEMS_MAX) throw invalid(name, `at most ${CALL_ITEMS_MAX} entries`);
  return entries;
}

function parseUnsigned(value: unknown, name: string, bits: bigint): bigint {
  const number = parseQuantity(value, name);
  if (number >> bits > 0n) throw invalid(name, `a number of at most ${bits} bits`);
  return number;
}
