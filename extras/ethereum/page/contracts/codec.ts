/**
 * Encodes ABI values, and decodes them into text. Data is decoded only if it is exactly the canonical encoding, so that the
 * text hides nothing, and so that a wrong ABI shows as a failure instead of as wrong values.
 */
import { type Parameter as CodecParameter, decode, encode } from "ox/AbiParameters";
import { type Hex, toBytes } from "ox/Hex";
import { format } from "ox/Value";
import { formatAddress } from "@/extras/ethereum/page/explorer/address";
import { safeLine } from "@/extras/ethereum/page/explorer/decode";
import type { Log } from "@/extras/ethereum/page/explorer/rpc";
import { present } from "@/lib/base/assert";
import type { Abi, AbiEvent, AbiType, Item, Parameter } from "./abi";

/** A string is its UTF-8 bytes, and a tuple is a list. */
export type Value = Hex | bigint | number | boolean | readonly Value[];

export interface Shown {
  /** The parameter's name, or else its position. */
  readonly label: string;
  /** `hash`: an event has only the hash of an indexed string, array or tuple. */
  readonly kind: AbiType["kind"] | "hash";
  /** One bounded line, in the notation of the forms. */
  readonly text: string;
}

export interface DecodedItem {
  readonly name: string;
  readonly args: readonly Shown[];
}

/** Larger data is shown undecoded, because overlapping offsets can multiply the decoder's work. */
const DECODED_BYTES_MAX = 64 * 1024;
const SHOWN_CHARS_MAX = 4000;

export const encodeValues = (parameters: readonly Parameter[], values: readonly Value[]): Hex =>
  `0x${encode(codecParameters(parameters), values).slice(2).toLowerCase()}`;

/** Null if the data does not fit the parameters. */
export function decodeValues(parameters: readonly Parameter[], data: Hex): readonly Shown[] | null {
  const values = canonicalValues(parameters, data);
  return values && shownOf(parameters, values);
}

/** Like {@link decodeValues}, but a single struct is listed by its fields. */
export function decodeResult(outputs: readonly Parameter[], data: Hex): readonly Shown[] | null {
  const values = canonicalValues(outputs, data);
  const [type, first] = [outputs[0]?.type, values?.[0]];
  if (outputs.length === 1 && type?.kind === "tuple" && typeof first === "object")
    return shownOf(type.components, first);
  return values && shownOf(outputs, values);
}

const shownOf = (parameters: readonly Parameter[], values: readonly Value[]): readonly Shown[] =>
  parameters.map(({ name, type }, at) => ({
    label: labelOf(name, at),
    kind: type.kind,
    text: safeLine(textOf(type, present(values[at], "a value for each parameter")), SHOWN_CHARS_MAX),
  }));

export const labelOf = (name: string, at: number): string => name || `#${at + 1}`;

/** Decodes a call with a list of functions, or revert data with a list of errors. */
export function decodeSelected(items: readonly Item[], data: Hex): DecodedItem | null {
  const item = items.find(({ selector }) => data.startsWith(selector));
  const args = item && decodeValues(item.inputs, `0x${data.slice(10)}`);
  return item && args ? { name: item.name, args } : null;
}

export function decodeEvent({ events }: Abi, { topics, data }: Pick<Log, "topics" | "data">): DecodedItem | null {
  const named = events.filter(({ selector, isAnonymous }) => !isAnonymous && selector === topics[0]);
  if (named.length > 0) return named.flatMap((event) => decodeAs(event, topics.slice(1), data))[0] ?? null;
  // An anonymous event has no selector, so it is identified only if no other one fits.
  const [only = null, ...others] = events.filter((it) => it.isAnonymous).flatMap((it) => decodeAs(it, topics, data));
  return others.length === 0 ? only : null;
}

/** Empty if the log is not this event. */
function decodeAs({ name, inputs }: AbiEvent, topics: readonly Hex[], data: Hex): readonly DecodedItem[] {
  const labelled = inputs.map((input, at) => ({ ...input, name: labelOf(input.name, at) }));
  const [indexed, plain] = [labelled.filter((it) => it.isIndexed), labelled.filter((it) => !it.isIndexed)];
  if (indexed.length !== topics.length) return [];
  const fromTopics = indexed.flatMap((input, at): readonly Shown[] => {
    const topic = present(topics[at], "a topic for each indexed parameter");
    return isHashed(input.type)
      ? [{ label: input.name, kind: "hash", text: topic }]
      : (decodeValues([input], topic) ?? []);
  });
  const fromData = decodeValues(plain, data)?.slice();
  if (fromData === undefined || fromTopics.length < indexed.length) return [];
  return [{ name, args: labelled.flatMap(({ isIndexed }) => (isIndexed ? fromTopics : fromData).splice(0, 1)) }];
}

const isHashed = ({ kind, text }: AbiType): boolean => ["string", "array", "tuple"].includes(kind) || text === "bytes";

function canonicalValues(parameters: readonly Parameter[], data: Hex): readonly Value[] | null {
  if (data.length > 2 + 2 * DECODED_BYTES_MAX) return null;
  try {
    const values = decode(codecParameters(parameters), data, { checksumAddress: false }) as readonly Value[];
    return encodeValues(parameters, values) === data.toLowerCase() ? values : null;
  } catch {
    return null;
  }
}

/** Without names, so that ox decodes every tuple into a list. */
const codecParameters = (parameters: readonly Parameter[]): readonly CodecParameter[] =>
  parameters.map(({ type }) => codecParameter(type));

function codecParameter(type: AbiType): CodecParameter {
  switch (type.kind) {
    case "array": {
      const item = codecParameter(type.item);
      return { ...item, type: `${item.type}[${type.length ?? ""}]` };
    }
    case "tuple":
      return { type: "tuple", components: codecParameters(type.components) };
    case "number":
      return { type: `${type.isSigned ? "int" : "uint"}${type.bits}` };
    case "bytes":
      return { type: `bytes${type.length ?? ""}` };
    case "string":
      // A contract's string need not be valid UTF-8.
      return { type: "bytes" };
    default:
      return { type: type.kind };
  }
}

function textOf(type: AbiType, value: Value): string {
  if (typeof value === "object") {
    if (type.kind === "array") return `[${value.map((item) => textOf(type.item, item)).join(", ")}]`;
    const components = type.kind === "tuple" ? type.components : [];
    const texts = components.map((it, at) => textOf(it.type, present(value[at], "a value for each component")));
    return hasNames(components)
      ? `{${components.map(({ name }, at) => `${name}: ${texts[at]}`).join(", ")}}`
      : `[${texts.join(", ")}]`;
  }
  if (type.kind === "number") return format(BigInt(value), type.decimals);
  if (type.kind === "address") return formatAddress(String(value));
  if (type.kind !== "string") return String(value);
  return JSON.stringify(new TextDecoder("utf-8", { ignoreBOM: true }).decode(toBytes(value as Hex)));
}

/** True if each component has a name of its own. */
export const hasNames = (components: readonly Parameter[]): boolean =>
  new Set(["", ...components.map(({ name }) => name)]).size > components.length;
