/** Parses the state overrides and block overrides of a call. A field that the engine cannot apply is an error. */
import type { Hex } from "ox/Hex";
import type { AccountOverride, BlockContext, Call } from "@/extras/ethereum/engine/types";
import { invalidParams, refused } from "./errors";
import { CALL_ITEMS_MAX } from "./limits";
import {
  invalid,
  isAbsent,
  optionalIn,
  parseAddress,
  parseData,
  parseHash,
  parseRecord,
  parseUnsigned,
} from "./params";

export type StateOverrides = Required<Pick<Call, "overrides" | "precompiles">>;

const ACCOUNT_FIELDS = ["balance", "nonce", "code", "state", "stateDiff", "movePrecompileToAddress"];

export function parseStateOverrides(value: unknown): StateOverrides {
  const accounts = entriesOf(value ?? {}, "state overrides").map(([key, item]) => {
    const fields = knownFields(item, "state override", ACCOUNT_FIELDS);
    return {
      override: parseAccount(parseAddress(key), fields),
      target: optionalIn(fields)("movePrecompileToAddress", parseAddress),
    };
  });
  const taken = new Set(accounts.map(({ override }) => override.address));
  const precompiles = accounts.flatMap(({ override: { address, code }, target }): StateOverrides["precompiles"] => {
    if (target === undefined) return code !== null && isPrecompile(address) ? [{ address, source: null }] : [];
    if (!isPrecompile(address)) throw refused(`account ${address} is not a precompile`);
    if (taken.has(target)) throw refused(`account ${target} is already overridden`);
    return [
      { address, source: null },
      { address: target, source: address },
    ];
  });
  return { overrides: accounts.map(({ override }) => override).filter(changesAccount), precompiles };
}

/** The engine stores every overridden account, so the mere move of a precompile would add an empty account to the state. */
const changesAccount = ({ balance, nonce, code, clearsStorage, slots }: AccountOverride): boolean =>
  (balance ?? nonce ?? code) !== null || clearsStorage || slots.length > 0;

function parseAccount(address: Hex, fields: Readonly<Record<string, unknown>>): AccountOverride {
  const optional = optionalIn(fields);
  const { state, stateDiff } = fields;
  if (!isAbsent(state) && !isAbsent(stateDiff))
    throw invalidParams(`account ${address} has both 'state' and 'stateDiff'`);
  return {
    address,
    balance: optional("balance", unsigned(256)) ?? null,
    nonce: optional("nonce", unsigned(64)) ?? null,
    code: optional("code", parseData) ?? null,
    clearsStorage: !isAbsent(state),
    slots: entriesOf(state ?? stateDiff ?? {}, "storage override").map(
      ([slot, word]) => [parseHash(slot, "storage key"), parseHash(word, "storage value")] as const,
    ),
  };
}

export function isPrecompile(address: Hex): boolean {
  const number = BigInt(address);
  return (number >= 1n && number <= 0x11n) || number === 0x100n;
}

export interface BlockOverrides {
  /** Has only the overridden fields. */
  readonly context: Partial<BlockContext>;
  readonly blobBaseFee: bigint | null;
}

const BLOCK_FIELDS = ["number", "time", "gasLimit", "feeRecipient", "prevRandao", "baseFeePerGas", "blobBaseFee"];

/** @param moreFields the fields that the caller reads or ignores itself */
export function parseBlockOverrides(value: unknown, moreFields: readonly string[]): BlockOverrides {
  const optional = optionalIn(knownFields(value ?? {}, "block override", [...BLOCK_FIELDS, ...moreFields]));
  const count = (field: unknown, name: string) => Number(parseUnsigned(field, name, 52));
  const context = {
    number: optional("number", count),
    timestamp: optional("time", count),
    gasLimit: optional("gasLimit", count),
    coinbase: optional("feeRecipient", parseAddress),
    prevRandao: optional("prevRandao", parseHash),
    baseFeePerGas: optional("baseFeePerGas", unsigned(64)),
    parentBeaconBlockRoot: optional("beaconRoot", parseHash),
  };
  return {
    context: Object.fromEntries(Object.entries(context).filter(([, field]) => field !== undefined)),
    blobBaseFee: optional("blobBaseFee", unsigned(128)) ?? null,
  };
}

const unsigned = (bits: number) => (value: unknown, name: string) => parseUnsigned(value, name, bits);

function knownFields(value: unknown, name: string, known: readonly string[]): Readonly<Record<string, unknown>> {
  const fields = parseRecord(value, name);
  const other = Object.keys(fields).find((field) => !known.includes(field) && !isAbsent(fields[field]));
  if (other !== undefined) throw invalidParams(`the ${name} ${other.slice(0, 100)} is not supported`);
  return fields;
}

function entriesOf(value: unknown, name: string): [string, unknown][] {
  const entries = Object.entries(parseRecord(value, name));
  if (entries.length > CALL_ITEMS_MAX) throw invalid(name, `at most ${CALL_ITEMS_MAX} entries`);
  return entries;
}
