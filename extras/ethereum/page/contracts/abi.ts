/** Parses a contract's JSON ABI, which is untrusted, into the functions, events and errors that the page works with. */

import { keccak256 } from "ox/Hash";
import { fromString, type Hex } from "ox/Hex";
import * as z from "zod/mini";
import { safeLine } from "@/extras/ethereum/page/explorer/decode";
import { JSON_LIMITS, jsonExcess } from "@/lib/base/json";
import { err, ok, type Result } from "@/lib/base/result";

export interface Abi {
  /** The JSON without the fields that the page ignores. {@link parseAbi} accepts it again. */
  readonly entries: readonly Entry[];
  /** The constructor. */
  readonly creation: Callable;
  readonly functions: readonly AbiFunction[];
  readonly events: readonly AbiEvent[];
  readonly errors: readonly Item[];
}

export interface Callable {
  readonly inputs: readonly Parameter[];
  readonly isPayable: boolean;
}

export interface Item {
  readonly name: string;
  readonly inputs: readonly Parameter[];
  /** Such as `transfer(address,uint256)`. */
  readonly signature: string;
  /** Four bytes, or for an event its first topic. */
  readonly selector: Hex;
}

export interface AbiFunction extends Item, Callable {
  readonly outputs: readonly Parameter[];
  /** `view` or `pure`. */
  readonly isRead: boolean;
}

export interface AbiEvent extends Item {
  readonly isAnonymous: boolean;
}

export interface Parameter {
  /** Can be empty. */
  readonly name: string;
  readonly type: AbiType;
  readonly isIndexed: boolean;
}

/** `text` is the type as it appears in a signature. */
export type AbiType = { readonly text: string } & (
  | { readonly kind: "address" | "bool" | "string" }
  /** Also `fixedMxN` and `ufixedMxN`, which are integers with decimals. */
  | { readonly kind: "number"; readonly isSigned: boolean; readonly bits: number; readonly decimals: number }
  /** Also `function`, which has 24 bytes. A null length stands for any length. */
  | { readonly kind: "bytes"; readonly length: number | null }
  | { readonly kind: "array"; readonly length: number | null; readonly item: AbiType }
  | { readonly kind: "tuple"; readonly components: readonly Parameter[] }
);

/** The browser stores the ABIs of all tables in about 5 million characters. The ABI of an ERC-20 token has 2,000. */
const ABI_CHARS_MAX = 100_000;
/** Checked first, because zod takes about 500 bytes to report each wrong entry. No ABI of the allowed length has more values. */
const ABI_LIMITS = { ...JSON_LIMITS.document, valuesMax: ABI_CHARS_MAX / 2 };

/** The error is a phrase that says what is wrong. */
export function parseAbi(json: unknown): Result<Abi, string> {
  try {
    const excess = jsonExcess(JSON.stringify(json ?? null), ABI_LIMITS);
    if (excess !== undefined) return err(`it is too large (${excess})`);
    const parsed = z.array(entrySchema).safeParse(json);
    if (!parsed.success) return err(describePlace(parsed.error.issues[0]?.path ?? []));
    const chars = JSON.stringify(parsed.data).length;
    return chars > ABI_CHARS_MAX
      ? err(`it has ${chars} characters, and the limit is ${ABI_CHARS_MAX}`)
      : ok(abiOf(parsed.data));
  } catch (error) {
    if (error instanceof UnknownType) return err(error.message);
    if (error instanceof RangeError) return err("its types are nested too deeply");
    throw error;
  }
}

function describePlace([index, ...path]: readonly PropertyKey[]): string {
  if (index === undefined) return "it is not a list";
  return `entry ${Number(index) + 1} ${path.length === 0 ? "is not an object" : `has no valid “${path.join(".")}”`}`;
}

interface JsonParameter {
  readonly name?: string | undefined;
  readonly type: string;
  readonly indexed?: boolean | undefined;
  readonly components?: readonly JsonParameter[] | undefined;
}

const nameField = z.optional(z.string().check(z.regex(/^[\w$]{0,200}$/)));
const parametersField: z.ZodMiniType<readonly JsonParameter[] | undefined> = z.optional(
  z.array(
    z.object({
      name: nameField,
      type: z.string().check(z.maxLength(100)),
      indexed: z.optional(z.boolean()),
      components: z.lazy(() => parametersField),
    }),
  ),
);
const entrySchema = z.object({
  type: z.enum(["function", "constructor", "event", "error", "fallback", "receive"]),
  name: nameField,
  inputs: parametersField,
  outputs: parametersField,
  stateMutability: z.optional(z.enum(["pure", "view", "nonpayable", "payable"])),
  anonymous: z.optional(z.boolean()),
  // Old compilers write these two instead of `stateMutability`.
  constant: z.optional(z.boolean()),
  payable: z.optional(z.boolean()),
});
type Entry = z.output<typeof entrySchema>;

function abiOf(entries: readonly Entry[]): Abi {
  const all = (type: Entry["type"]) => entries.filter((entry) => entry.type === type);
  const isPayable = (entry?: Entry) => entry?.stateMutability === "payable" || entry?.payable === true;
  const [creation] = all("constructor");
  const functions = all("function").map((entry) => ({
    ...itemOf(entry, 4),
    outputs: parametersOf(entry.outputs),
    isPayable: isPayable(entry),
    isRead: entry.stateMutability === "view" || entry.stateMutability === "pure" || entry.constant === true,
  }));
  return {
    entries,
    creation: { inputs: parametersOf(creation?.inputs), isPayable: isPayable(creation) },
    // An ABI that was merged from several contracts can repeat a function.
    functions: [...new Map(functions.map((it) => [it.signature, it])).values()],
    events: all("event").map((entry) => ({ ...itemOf(entry, 32), isAnonymous: entry.anonymous === true })),
    errors: all("error").map((entry) => itemOf(entry, 4)),
  };
}

function itemOf({ name = "", inputs: json }: Entry, selectorBytes: number): Item {
  const inputs = parametersOf(json);
  const signature = `${name}${listText(inputs)}`;
  return { name, inputs, signature, selector: `0x${keccak256(fromString(signature)).slice(2, 2 + 2 * selectorBytes)}` };
}

const listText = (parameters: readonly Parameter[]): string => `(${parameters.map(({ type }) => type.text).join(",")})`;

const parametersOf = (json: readonly JsonParameter[] = []): readonly Parameter[] =>
  json.map((it) => ({ name: it.name ?? "", type: typeOf(it), isIndexed: it.indexed === true }));

class UnknownType extends Error {}

function typeOf({ type: text, components }: JsonParameter): AbiType {
  const [, inner, length = ""] = /^(.+)\[([1-9]\d{0,8})?\]$/.exec(text) ?? [];
  if (inner !== undefined) {
    const item = typeOf({ type: inner, components });
    return { kind: "array", text: `${item.text}[${length}]`, item, length: length === "" ? null : Number(length) };
  }
  if (text === "tuple" && components !== undefined && components.length > 0) {
    const parameters = parametersOf(components);
    return { kind: "tuple", text: listText(parameters), components: parameters };
  }
  if (text === "address" || text === "bool" || text === "string") return { kind: text, text };
  if (text === "bytes" || text === "function") return { kind: "bytes", text, length: text === "bytes" ? null : 24 };
  if (/^bytes([1-9]|[12]\d|3[0-2])$/.test(text)) return { kind: "bytes", text, length: Number(text.slice(5)) };
  if (text === "uint" || text === "int") return typeOf({ type: `${text}256` });
  const [, bits, decimals = 0] = /^u?int([1-9]\d*)$/.exec(text) ?? /^u?fixed([1-9]\d*)x([1-7]?\d)$/.exec(text) ?? [];
  if (Number(bits) % 8 === 0 && Number(bits) <= 256)
    return { kind: "number", text, isSigned: !text.startsWith("u"), bits: Number(bits), decimals: Number(decimals) };
  throw new UnknownType(`“${safeLine(text, 40)}” is not an ABI type`);
}
