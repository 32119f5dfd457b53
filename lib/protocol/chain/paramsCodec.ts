/**
 * The encoding of a chain's parameters (P1). In genesis version 3, the fixed fields are followed by a list of (name,
 * value) pairs, so a parameter can be added without a new genesis version. The list is sorted by name, and omits every
 * parameter that has its default value. Equal parameters therefore always encode to equal bytes.
 */
import { type Bytes, equalBytes } from "@/lib/base/bytes";
import { bytesUpTo, codec, hexOf, listUpTo, mapped, type Part, refine, struct, textUpTo, u8, u32, u64 } from "./codec";
import {
  type CarriedFrom,
  carriedFromPart,
  type EvmRules,
  evmPart,
  evmRulesPart,
  type L1Params,
  l1Part,
  portalVersionPart,
} from "./evmParams";
import type { PublicKey } from "./ids";
import { pack, unpack } from "./packing";
import { DEDUP_WINDOW, type Delegation, type Params, SUBMITTERS_MAX, UNBOUNDED_LOG_SIZE } from "./params";

const DELEGATIONS: readonly Delegation[] = ["fair", "whitepaper"];

const limitFields = {
  roundMs: u32,
  clearingMs: u32,
  idleMs: u32,
  maxDriftMs: u32,
  maxTxBytes: u32,
  maxBlockBytes: u32,
  maxBlockTxs: u32,
};

const delegation = mapped(
  u8,
  (tag) => {
    const rule = DELEGATIONS[tag];
    if (rule === undefined) throw new RangeError(`got delegation ${tag}, want 0 or 1`);
    return rule;
  },
  (rule: Delegation) => DELEGATIONS.indexOf(rule),
);

const boundedFields = { ...limitFields, maxLogSize: u32, delegation };

/** The encodings of the parameters: `fixedSetParamsPart` for genesis version 1, and `paramsPart` for version 2. */
export const fixedSetParamsPart: Part<Params> = struct<Params>(boundedFields);
export const paramsPart: Part<Params> = struct<Params & { readonly awayMs: number }>({ ...boundedFields, awayMs: u32 });

export const paramsCodec = codec("parameters", paramsPart);

/**
 * The parameters that are encoded as (name, value) pairs; the others have fixed positions in the encoding. A field that
 * is added to `Params` automatically becomes part of this type. The compiler then demands its encoding in
 * {@link VALUES}.
 */
type Named = Omit<Params, keyof typeof boundedFields | "awayMs"> & {
  readonly evmCarriedFrom?: CarriedFrom | undefined;
  readonly evmL1?: L1Params | undefined;
  readonly evmPortal?: 2 | undefined;
  readonly evmRules?: EvmRules | undefined;
};
type Name = keyof Named;
type Values = { [K in Name]: NonNullable<Named[K]> };

/** The encoding of each named parameter's value. */
const VALUES: { readonly [K in Name]: Part<Values[K]> } = {
  dedupWindow: u64,
  evm: evmPart,
  evmCarriedFrom: carriedFromPart,
  evmL1: l1Part,
  evmPortal: portalVersionPart,
  evmRules: evmRulesPart,
  readers: listUpTo(SUBMITTERS_MAX, hexOf<PublicKey>(32)),
  sealedMax: refine(u32, (value) => (value === 0 ? "got the default of sealedMax, want it omitted" : undefined)),
  submitters: listUpTo(SUBMITTERS_MAX, hexOf<PublicKey>(32)),
};
const NAMES = (Object.keys(VALUES) as Name[]).toSorted();
/** The defaults of the named parameters. A parameter without a default is absent unless the genesis lists it. */
const DEFAULTS: Partial<Values> = { dedupWindow: DEDUP_WINDOW };

interface Entry {
  readonly name: string;
  readonly value: Bytes;
}

const ENTRIES_MAX = 64;
const NAME_BYTES_MAX = 32;
const VALUE_BYTES_MAX = 16_384;

const entriesPart = listUpTo(
  ENTRIES_MAX,
  struct<Entry>({ name: textUpTo(NAME_BYTES_MAX), value: bytesUpTo(VALUE_BYTES_MAX) }),
);

function encodeValue<K extends Name>(name: K, named: { readonly [N in Name]?: Values[N] | undefined }): Bytes | null {
  const value = named[name];
  return value === undefined ? null : pack(VALUES[name], value);
}

function isDefault(name: Name, value: Bytes): boolean {
  const standard = encodeValue(name, DEFAULTS);
  return standard !== null && equalBytes(standard, value);
}

const entriesOf = (named: Named): Entry[] =>
  NAMES.flatMap((name) => {
    if (name === "sealedMax" && named.sealedMax === 0) return [];
    const { rules: evmRules, carriedFrom: evmCarriedFrom, l1: evmL1 } = named.evm ?? {};
    const value = encodeValue(name, { ...named, evmRules, evmCarriedFrom, evmL1, evmPortal: evmL1?.portal });
    return value === null || isDefault(name, value) ? [] : [{ name, value }];
  });

function decodeInto<K extends Name>(named: Partial<Values>, name: K, value: Bytes): void {
  named[name] = unpack(VALUES[name], value);
}

function namedOf(entries: readonly Entry[]): Named {
  const named = { ...DEFAULTS };
  let previous = "";
  for (const entry of entries) {
    const name = NAMES.find((known) => known === entry.name);
    if (name === undefined)
      throw new RangeError(`unknown parameter ${JSON.stringify(entry.name)}: this table needs a later release`);
    if (name <= previous) throw new RangeError(`got parameter ${name} after ${previous}, want ascending names`);
    if (isDefault(name, entry.value)) throw new RangeError(`got the default of ${name}, want it omitted`);
    decodeInto(named, name, entry.value);
    previous = name;
  }
  const { evmRules: rules, evmCarriedFrom: carriedFrom, evmL1, evmPortal: portal, ...others } = named;
  if (portal && !evmL1) throw new RangeError("got the parameter evmPortal, want it only with evmL1");
  const l1 = evmL1 && { ...evmL1, ...(portal && { portal }) };
  if (rules === undefined && (carriedFrom || l1))
    throw new RangeError(`got the parameter ${l1 ? "evmL1" : "evmCarriedFrom"}, want it only with evmRules`);
  if (rules === undefined) return others;
  if (others.evm === undefined) throw new RangeError("got the parameter evmRules, want it only with evm");
  return { ...others, evm: { ...others.evm, rules, ...(carriedFrom && { carriedFrom }), ...(l1 && { l1 }) } };
}

const namedPart = mapped(entriesPart, namedOf, entriesOf);
const fixedFieldsPart: Part<Omit<Params, "maxLogSize">> = struct<
  Omit<Params, "maxLogSize" | Name> & { readonly awayMs: number }
>({ ...limitFields, delegation, awayMs: u32 });

/** The parameters in a genesis of version 3. */
export const unboundedParamsPart: Part<Params> = {
  write(writer, params) {
    fixedFieldsPart.write(writer, params);
    namedPart.write(writer, params);
  },
  read: (reader) => ({ ...fixedFieldsPart.read(reader), maxLogSize: UNBOUNDED_LOG_SIZE, ...namedPart.read(reader) }),
};
