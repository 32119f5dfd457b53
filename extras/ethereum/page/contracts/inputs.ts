/** Reads what a user has typed into the form of a function or constructor. No number passes through floating point. */
import { fromString, type Hex } from "ox/Hex";
import { format } from "ox/Value";
import { safeLine } from "@/extras/ethereum/page/explorer/decode";
import { formatCount } from "@/extras/ethereum/page/selectors/etherText";
import { readAmount, readRecipient, withDecimalPoint } from "@/extras/ethereum/page/wallet/payment";
import { visible } from "@/lib/base/pasted";
import { err, ok, type Result } from "@/lib/base/result";
import type { AbiType, Callable, Parameter } from "./abi";
import { encodeValues, hasNames, type Value } from "./codec";

export interface Typed {
  /** One text for each parameter. */
  readonly args: readonly string[];
  /** The ether to send. Empty for none. */
  readonly ether: string;
}

export interface Encoded {
  /** The arguments, without a selector. */
  readonly args: Hex;
  readonly value: bigint;
}

/** A sentence for each field that is wrong. */
export interface InputErrors {
  readonly args: readonly (string | undefined)[];
  readonly ether: string | undefined;
}

export const blankForm = ({ inputs }: Callable): Typed => ({
  args: inputs.map(({ type }) => (type.kind === "bool" ? "false" : "")),
  ether: "",
});

/** @param balance of the sender, in wei */
export function readForm({ inputs }: Callable, typed: Typed, balance: bigint): Result<Encoded, InputErrors> {
  const args = inputs.map(({ type }, at) => readValue(type, typed.args[at] ?? ""));
  const isFree = /^0*[.,]?0*$/.test(typed.ether.trim());
  const ether = isFree ? ok(0n) : readAmount(typed.ether, { symbol: "ETH", decimals: 18, balance });
  const values = collect(args);
  if (values.ok && ether.ok) return ok({ args: encodeValues(inputs, values.value), value: ether.value });
  return err({ args: args.map(errorOf), ether: errorOf(ether) });
}

type Read = Result<Value, string>;

const errorOf = (read: Read): string | undefined => (read.ok ? undefined : read.error);

function collect(reads: readonly Read[]): Result<readonly Value[], string> {
  const error = reads.map(errorOf).find((it) => it !== undefined);
  return error === undefined ? ok(reads.flatMap((it) => (it.ok ? [it.value] : []))) : err(error);
}

/** A string, or anything else between the signs of JSON. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[^\s"[\]{},:][^"[\]{},:]*/g;

/** In a list, this is one amount with a decimal comma, or two numbers. */
const COMMA_AMOUNT = /(?<![\w.])(\d+),(\d+ *(?:gwei|ether|eth))\b/i;

function readValue(type: AbiType, text: string): Read {
  if (type.kind !== "array" && type.kind !== "tuple") return readScalar(type, text);
  const [amount, whole, rest] = COMMA_AMOUNT.exec(text.replace(TOKEN, (it) => (it.startsWith('"') ? '""' : it))) ?? [];
  if (amount !== undefined)
    return err(`In a list, ${amount} can mean one number or two. Enter “${whole}.${rest}” or “${whole}, ${rest}”.`);
  let json: unknown;
  try {
    // Quoting keeps the digits of large numbers, and lets the user leave out the quotes of addresses and field names.
    json = JSON.parse(text.replace(TOKEN, (token) => (token.startsWith('"') ? token : JSON.stringify(token.trim()))));
  } catch {
    return err(`Enter JSON, such as ${exampleOf(type)}.`);
  }
  return readJson(type, json, "");
}

/** @param path of the value within its field, such as `[2].owner` */
function readJson(type: AbiType, json: unknown, path: string): Read {
  const refuse = (error: string) => err(path === "" ? error : `At ${path.replace(/^\./, "")}: ${error}`);
  if (type.kind === "array") {
    if (!Array.isArray(json)) return refuse(`Enter a list, such as ${exampleOf(type)}.`);
    if (type.length !== null && json.length !== type.length)
      return refuse(`Enter ${formatCount(type.length, "item")}, not ${json.length}.`);
    return collect(json.map((item, at) => readJson(type.item, item, `${path}[${at}]`)));
  }
  if (type.kind === "tuple") {
    const items = itemsOf(type.components, json);
    if (!items.ok) return refuse(`${items.error} Example: ${exampleOf(type)}.`);
    const step = (name: string, at: number) => (name === "" ? `[${at}]` : `.${name}`);
    return collect(type.components.map((it, at) => readJson(it.type, items.value[at], path + step(it.name, at))));
  }
  const read = typeof json === "string" ? readScalar(type, json) : err(`Enter a single ${type.text}.`);
  return read.ok ? read : refuse(read.error);
}

/** A tuple is a list, or an object with the names of its components. */
function itemsOf(components: readonly Parameter[], json: unknown): Result<readonly unknown[], string> {
  if (Array.isArray(json) && json.length === components.length) return ok(json);
  if (typeof json !== "object" || json === null || Array.isArray(json) || !hasNames(components))
    return err(`Enter ${formatCount(components.length, "field")}.`);
  const given = new Map(Object.entries(json));
  const unknown = [...given.keys()].find((key) => !components.some(({ name }) => name === key));
  if (unknown !== undefined) return err(`There is no field “${safeLine(unknown, 40)}”.`);
  const missing = components.find(({ name }) => !given.has(name));
  return missing ? err(`The field “${missing.name}” is missing.`) : ok(components.map(({ name }) => given.get(name)));
}

function readScalar(type: AbiType, typed: string): Read {
  const text = visible(typed).trim();
  switch (type.kind) {
    case "number":
      return readNumber(type, text);
    case "address":
      return readAddress(text);
    case "bool":
      return /^(true|false)$/i.test(text) ? ok(/^t/i.test(text)) : err("Enter true or false.");
    case "bytes":
      return readBytes(type.length, text);
    default:
      return ok(fromString(typed));
  }
}

export const readAddress = (text: string): Result<Hex, string> =>
  text.trim() === "" ? err("Enter an address.") : readRecipient(visible(text));

function readBytes(length: number | null, text: string): Read {
  if (text === "" && length === null) return ok("0x");
  if (!/^0x[0-9a-f]*$/i.test(text) || text.length % 2 !== 0)
    return err("Enter 0x and two hexadecimal digits for each byte.");
  const bytes = text.length / 2 - 1;
  if (length !== null && bytes !== length) return err(`Enter ${formatCount(length, "byte")}, not ${bytes}.`);
  return ok<Hex>(`0x${text.slice(2)}`);
}

/** No leading zero, because `[1,000]` must not become two numbers. */
const DECIMAL = /^(0|[1-9]\d{0,99})(?:\.(\d{1,99}))?(?:e\+?(\d{1,2}))?\s*(wei|gwei|ether|eth)?$/;
const UNIT_DIGITS: Readonly<Record<string, number>> = { gwei: 9, ether: 18, eth: 18 };

function readNumber(
  { text: name, isSigned, bits, decimals }: Extract<AbiType, { kind: "number" }>,
  text: string,
): Read {
  const size = sizeOf(text.toLowerCase().replace(/^-|(?<=\d)_(?=\d)/g, ""), decimals);
  if (!size.ok) return size;
  const value = text.startsWith("-") ? -size.value : size.value;
  const power = isSigned ? bits - 1 : bits;
  const end = 2n ** BigInt(power);
  if (value < end && value >= (isSigned ? -end : 0n)) return ok(value);
  const isShort = bits <= 32 || decimals > 0;
  const [min, max] = isShort ? [format(-end, decimals), format(end - 1n, decimals)] : [`-2^${power}`, `2^${power} - 1`];
  return err(`The range of ${name} is ${isSigned ? min : 0} to ${max}.`);
}

/** The number without its sign, times 10 to the power of `decimals`. */
function sizeOf(text: string, decimals: number): Result<bigint, string> {
  if (/^0x[0-9a-f]{1,99}$/.test(text)) return ok(BigInt(text) * 10n ** BigInt(decimals));
  const pointed = withDecimalPoint(text);
  if (!pointed.ok) return pointed;
  const [, whole, fraction = "", exponent = 0, unit = "wei"] = DECIMAL.exec(pointed.value) ?? [];
  if (whole === undefined) return err("Enter a number, such as 42 or 0x2a.");
  const scaled = BigInt(whole + fraction) * 10n ** BigInt(Number(exponent) + (UNIT_DIGITS[unit] ?? 0) + decimals);
  const divisor = 10n ** BigInt(fraction.length);
  if (scaled % divisor === 0n) return ok(scaled / divisor);
  return err(
    decimals === 0 ? "Enter a whole number, or add a unit, as in 1.5 ether." : `Enter at most ${decimals} decimals.`,
  );
}

/** What a value of this type looks like, for a placeholder. */
export function exampleOf(type: AbiType): string {
  switch (type.kind) {
    case "array":
      return `[${exampleOf(type.item)}${type.length === 1 ? "" : ", …"}]`;
    case "tuple": {
      const isNamed = hasNames(type.components);
      const fields = type.components.map((it) => `${isNamed ? `${it.name}: ` : ""}${exampleOf(it.type)}`).join(", ");
      return isNamed ? `{${fields}}` : `[${fields}]`;
    }
    default:
      return { address: "0x…", bytes: "0x…", bool: "true", number: "42", string: '"text"' }[type.kind];
  }
}
