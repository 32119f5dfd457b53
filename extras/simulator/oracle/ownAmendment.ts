/**
 * The oracle's own implementation of P40: the parameters after an amendment, and their stamp. Like ownCodec.ts, it shares no code
 * with lib/protocol/chain. It knows only the amendments of an Ethereum chain that motionDraws.ts draws.
 */
import { type Bytes, concatBytes, fromHex, toHex } from "@/lib/base/bytes";
import type { Amendment } from "@/lib/protocol/chain/amendment";
import type { EvmParams, EvmRules } from "@/lib/protocol/chain/evmParams";
import type { Params } from "@/lib/protocol/chain/params";
import { ascii, sha256 } from "@/lib/protocol/crypto/hash";
import { bigEndian } from "./ownCodec";

/** In the order of their encoding. */
const LIMITS = ["roundMs", "clearingMs", "idleMs", "maxDriftMs", "maxTxBytes", "maxBlockBytes", "maxBlockTxs"] as const;
const NUMBERS: readonly string[] = [...LIMITS, "awayMs", "sealedMax"];
const DEFAULT_WINDOW = 2 ** 22;

/** Null if a table with so many seats cannot take the amendment. */
export function paramsAfter(before: Params, seats: number, amendment: Amendment): Params | null {
  const after = applied(before, amendment);
  const isValid =
    amendment.values.every(
      ({ name }) => NUMBERS.includes(name) || name.startsWith("evm.") || name === "readers" || name === "submitters",
    ) &&
    after.maxTxBytes >= before.maxTxBytes &&
    after.maxTxBytes <= after.maxBlockBytes &&
    4 * (after.clearingMs + after.idleMs) <= 3 * after.roundMs &&
    (after.sealedMax ? seats >= 4 : !before.sealedMax);
  return isValid && !isFulfilled(before, amendment) ? after : null;
}

export const isFulfilled = (params: Params, amendment: Amendment): boolean =>
  sameParams(params, applied(params, amendment));

/** P41: whether both amendments name one parameter or key, or one removes a list of which the other names a key. */
export function isSameSubject(a: Amendment, b: Amendment): boolean {
  const named = ({ values, keys }: Amendment) => [
    ...values.map(({ name }) => name),
    ...keys.map((it) => it.list + it.key),
  ];
  const removes = ({ values }: Amendment, list: string) => values.some(({ name, value }) => name === list && !value);
  return (
    named(a).some((name) => named(b).includes(name)) ||
    a.keys.some(({ list }) => removes(b, list)) ||
    b.keys.some(({ list }) => removes(a, list))
  );
}

function applied(before: Params, { values, keys }: Amendment): Params {
  let after = before;
  for (const { name, value } of values)
    if (name === "readers" || name === "submitters")
      after = { ...after, [name]: value === 0 ? undefined : (after[name] ?? []) };
    else if (after.evm && name.startsWith("evm."))
      after = { ...after, evm: withEvmValue(after.evm, name.slice(4), value) };
    else after = { ...after, [name]: value };
  for (const { list, key, isListed } of keys)
    if (isListed) after = { ...after, [list]: [...new Set([...(after[list] ?? []), key])].sort() };
    else after = { ...after, [list]: after[list]?.filter((other) => other !== key) };
  return after;
}

function withEvmValue(evm: EvmParams, name: string, value: number): EvmParams {
  if (name === "gasLimit") return { ...evm, gasLimit: value };
  if (name === "faucet") return { ...evm, faucet: value === 1 };
  const defaults = { chainId: 0, workPerSecond: 25_000_000, idleSeconds: 10, keyless: evm.faucet, development: false };
  return { ...evm, rules: { ...(evm.rules ?? defaults), ...(name !== "rules" && { [name]: value }) } };
}

export const sameParams = (a: Params, b: Params): boolean => a === b || toHex(paramsBytes(a)) === toHex(paramsBytes(b));

function paramsBytes(params: Params): Bytes {
  const { dedupWindow = DEFAULT_WINDOW, evm, readers, sealedMax, submitters } = params;
  const sized = (bytes: Bytes): Bytes => concatBytes(bigEndian(bytes.length, 4), bytes);
  const listOf = (keys: readonly string[]): Bytes => concatBytes(bigEndian(keys.length, 4), ...keys.map(fromHex));
  const named = Object.entries({
    dedupWindow: dedupWindow !== DEFAULT_WINDOW && bigEndian(dedupWindow, 8),
    evm: evm && evmBytes(evm),
    evmL1: evm?.l1 && concatBytes(bigEndian(evm.l1.chainId, 8), bigEndian(evm.l1.deadlineSeconds, 4)),
    evmRules: evm?.rules && rulesBytes(evm.rules),
    readers: readers && listOf(readers),
    sealedMax: sealedMax && bigEndian(sealedMax, 4),
    submitters: submitters && listOf(submitters),
  }).flatMap(([name, value]) => (value ? [concatBytes(sized(ascii(name)), sized(value))] : []));
  return concatBytes(
    ...LIMITS.map((name) => bigEndian(params[name], 4)),
    Uint8Array.of(params.delegation === "fair" ? 0 : 1),
    bigEndian(params.awayMs ?? 0, 4),
    bigEndian(named.length, 4),
    ...named,
  );
}

const evmBytes = ({ namespace, gasLimit, blockSeconds, faucet, accounts }: EvmParams): Bytes =>
  concatBytes(
    bigEndian(namespace, 4),
    Uint8Array.of(0, ...bigEndian(gasLimit, 4), blockSeconds, Number(faucet)),
    bigEndian(accounts.length, 4),
    ...accounts.map(({ address, balance }) =>
      fromHex(address.slice(2) + BigInt(balance).toString(16).padStart(32, "0")),
    ),
  );

const rulesBytes = ({ chainId, workPerSecond, idleSeconds, keyless, development }: EvmRules): Bytes =>
  concatBytes(
    ...[chainId, workPerSecond, idleSeconds].map((value) => bigEndian(value, 4)),
    Uint8Array.of(Number(keyless), Number(development), 0, 0, 0, 0),
  );

/** The seed of a block that changes the set of an amended table. */
export function stampOf(seed: string, params: Params): string {
  const stem = fromHex(seed).slice(0, 12);
  const mark = sha256(concatBytes(ascii("rt/stamped/v1"), stem));
  const hash = sha256(concatBytes(ascii("rt/stamp/v1"), stem, paramsBytes(params)));
  return toHex(concatBytes(stem, mark.slice(0, 8), hash.slice(0, 12)));
}
