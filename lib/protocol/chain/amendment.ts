/**
 * P40: an amendment changes the parameters of a running table. This file encodes amendments and computes the resulting
 * parameters. seatChange.ts decides when an amendment takes effect.
 */
import { equalBytes } from "@/lib/base/bytes";
import { err, ok, type Result } from "@/lib/base/result";
import { flag, listUpTo, mapped, refine, struct, textUpTo, u8, u64 } from "./codec";
import type { EvmParams } from "./evmParams";
import { isAmendable } from "./features";
import { validateHarm } from "./harm";
import { type PublicKey, publicKeyPart } from "./ids";
import { pack } from "./packing";
import { DEDUP_WINDOW, type Params, validateParams } from "./params";
import { unboundedParamsPart } from "./paramsCodec";

/**
 * A change of a table's parameters. `values` sets parameters by name. `keys` adds public keys to the access lists
 * (`readers` and `submitters`), or removes keys from them.
 *
 * Both arrays must be sorted ({@link sortedAmendment}), so that equal amendments encode to equal bytes.
 */
export interface Amendment {
  readonly values: readonly { readonly name: string; readonly value: number }[];
  readonly keys: readonly { readonly list: KeyList; readonly key: PublicKey; readonly isListed: boolean }[];
}

export const KEY_LISTS = ["readers", "submitters"] as const;
export type KeyList = (typeof KEY_LISTS)[number];

const NUMBERS = [
  "roundMs",
  "clearingMs",
  "idleMs",
  "maxDriftMs",
  "awayMs",
  "maxTxBytes",
  "maxBlockBytes",
  "maxBlockTxs",
  "sealedMax",
] as const;
const OF_RULES = ["evm.workPerSecond", "evm.idleSeconds", "evm.keyless"] as const;
/**
 * The parameters that an amendment can set, in the order in which they are applied. The order matters: setting
 * `evm.rules` creates the object that holds `evm.workPerSecond`, `evm.idleSeconds` and `evm.keyless` (`OF_RULES`), so
 * those three come last.
 */
export const AMENDABLE = [...NUMBERS, ...KEY_LISTS, "evm.gasLimit", "evm.faucet", "evm.rules", ...OF_RULES] as const;
export type Amendable = (typeof AMENDABLE)[number];
/** The amendable parameters that are on/off switches: an amendment sets them to 0 (off) or 1 (on). */
export const SWITCHES: readonly Amendable[] = [...KEY_LISTS, "evm.faucet", "evm.keyless"];

export const AMENDED_KEYS_MAX = 32;

/**
 * Checks an operator's request for an amendment. Returns the new parameters, or the reason to refuse the request.
 * Unlike {@link appliedParams}, it also refuses harmful values (harm.ts).
 */
export function amendedParams(before: Params, seats: number, amendment: Amendment): Result<Params, string> {
  const after = appliedParams(before, seats, amendment);
  const error = after.ok ? validateHarm(before, after.value) : undefined;
  return error === undefined ? after : err(error);
}

/**
 * Applies an approved amendment. Returns the new parameters, or the reason why the amendment has no effect. The result
 * is part of consensus, so every software release must compute the same result.
 */
export function appliedParams(before: Params, seats: number, { values, keys }: Amendment): Result<Params, string> {
  if (!isAmendable(before)) return err("got a table of genesis version 1 or 2, want version 3");
  const unknown = values.find(({ name }) => !AMENDABLE.some((known) => known === name));
  if (unknown !== undefined)
    return err(`got ${JSON.stringify(unknown.name)}, want a parameter that can be amended: ${AMENDABLE.join(", ")}`);
  let params = before;
  for (const name of AMENDABLE) {
    const value = values.find((given) => given.name === name)?.value;
    const next = value === undefined ? ok(params) : withValue(params, name, value);
    if (!next.ok) return next;
    params = next.value;
  }
  for (const { list, key, isListed } of keys) {
    const others = params[list]?.filter((listed) => listed !== key);
    if (isListed) params = { ...params, [list]: [...(others ?? []), key].toSorted() };
    else if (others !== undefined) params = { ...params, [list]: others };
  }
  // Leave the table's own `dedupWindow` out of the validation, by substituting the default. No amendment can change
  // that parameter, and the simulator's tables use values that `validateParams` would refuse.
  const error = validateParams({ ...params, dedupWindow: DEDUP_WINDOW }, seats) ?? validateLowering(before, params);
  if (error !== undefined) return err(error);
  return equalBytes(pack(unboundedParamsPart, before), pack(unboundedParamsPart, params)) ? err(NO_CHANGE) : ok(params);
}

export const NO_CHANGE = "got the present values, want an amendment that changes a parameter";

function withValue(params: Params, name: Amendable, value: number): Result<Params, string> {
  if (SWITCHES.includes(name) && value > 1) return err(`got ${name} ${value}, want 0 or 1`);
  if (name === "readers" || name === "submitters") {
    const { [name]: list = [], ...open } = params;
    return ok(value === 0 ? open : { ...params, [name]: list });
  }
  if (name === "sealedMax" && value === 0) {
    const { sealedMax: _, ...unsealed } = params;
    return ok(unsealed);
  }
  if (!name.startsWith("evm.")) return ok({ ...params, [name]: value });
  if (params.evm === undefined) return err(`got ${name}, but this table has no Ethereum chain`);
  const evm = withEvmValue(params.evm, name, value);
  return evm.ok ? ok({ ...params, evm: evm.value }) : evm;
}

/**
 * The values that `evm.rules` starts with when an amendment upgrades the Ethereum chain from version 1 of its rules to
 * version 2. Never change these values, even if the defaults for new tables change: nodes of every software release
 * must compute the same parameters from the same amendment.
 */
const INITIAL_RULES = { chainId: 0, workPerSecond: 25_000_000, idleSeconds: 10, development: false } as const;

function withEvmValue(evm: EvmParams, name: Amendable, value: number): Result<EvmParams, string> {
  const field = { [name.slice("evm.".length)]: SWITCHES.includes(name) ? value === 1 : value };
  if (name === "evm.rules")
    return value === 2
      ? ok({ ...evm, rules: evm.rules ?? { ...INITIAL_RULES, keyless: evm.faucet } })
      : err(`got evm.rules ${value}, want 2`);
  if (!OF_RULES.some((ofRules) => ofRules === name)) return ok({ ...evm, ...field });
  return evm.rules === undefined
    ? err(`got ${name} for a chain with the first rules, want evm.rules=2 too`)
    : ok({ ...evm, rules: { ...evm.rules, ...field } });
}

function validateLowering(before: Params, after: Params): string | undefined {
  if (after.maxTxBytes < before.maxTxBytes)
    return `got maxTxBytes ${after.maxTxBytes}, want at least ${before.maxTxBytes}, because accepted transactions must still fit`;
  return before.sealedMax && !after.sealedMax
    ? "got sealedMax 0, want at least 1, because sealing cannot be turned off again"
    : undefined;
}

const placeOfValue = ({ name }: Amendment["values"][number]): string => name;
const placeOfKey = ({ list, key }: Amendment["keys"][number]): string => `${list} ${key}`;
const sortedBy = <T>(items: readonly T[], place: (item: T) => string): T[] =>
  items.toSorted((a, b) => (place(a) < place(b) ? -1 : 1));

export const sortedAmendment = ({ values, keys }: Amendment): Amendment => ({
  values: sortedBy(values, placeOfValue),
  keys: sortedBy(keys, placeOfKey),
});

/** Why the amendment cannot be encoded, or undefined. */
export function validateAmendmentForm({ values, keys }: Amendment): string | undefined {
  if (keys.length > AMENDED_KEYS_MAX)
    return `got ${keys.length} keys, want at most ${AMENDED_KEYS_MAX} in one amendment`;
  const odd = values.find(({ value }) => !Number.isSafeInteger(value) || value < 0);
  if (odd !== undefined) return `got ${odd.name} ${odd.value}, want an integer that is not negative`;
  for (const places of [values.map(placeOfValue), keys.map(placeOfKey)]) {
    const misplaced = places.find((place, at) => place <= (places[at - 1] ?? ""));
    if (misplaced !== undefined) return `got ${misplaced} twice or out of order, want it once`;
  }
  return undefined;
}

const keyListPart = mapped(
  u8,
  (tag) => {
    const list = KEY_LISTS[tag];
    if (list === undefined) throw new RangeError(`got list ${tag}, want 0 or 1`);
    return list;
  },
  (list: KeyList) => KEY_LISTS.indexOf(list),
);

export const amendmentPart = refine(
  struct<Amendment>({
    values: listUpTo(32, struct<Amendment["values"][number]>({ name: textUpTo(32), value: u64 })),
    keys: listUpTo(
      AMENDED_KEYS_MAX,
      struct<Amendment["keys"][number]>({ list: keyListPart, key: publicKeyPart, isListed: flag }),
    ),
  }),
  validateAmendmentForm,
);
