/**
 * The EIP-712 hash of a request to sign. ox converts a value that does not fit its type: it hashes a missing string as
 * "undefined", and drops the first byte of hex without `0x`. The account must sign only what the request says.
 */
import type { Hex } from "ox/Hex";
import { getSignPayload } from "ox/TypedData";
import * as z from "zod/mini";

/** Counted first, because zod takes about 700 bytes to report each wrong entry. */
const TYPES_AND_FIELDS_MAX = 10_000;

const areFew = (types: unknown): boolean =>
  Object.values(typeof types === "object" ? (types ?? {}) : {}).reduce<number>(
    (count, fields) => count + 1 + (Array.isArray(fields) ? fields.length : 0),
    0,
  ) <= TYPES_AND_FIELDS_MAX;

export const typedDataSchema = z.object({
  types: z.pipe(
    z.custom(areFew, `want at most ${TYPES_AND_FIELDS_MAX} types and fields`),
    z.record(z.string(), z.array(z.object({ name: z.string(), type: z.string() }))),
  ),
  primaryType: z.string(),
  domain: z._default(z.looseObject({}), {}),
  message: z._default(z.looseObject({}), {}),
});

type TypedData = z.output<typeof typedDataSchema>;

/** @throws if a value does not fit its type */
export function typedDataHash(typed: TypedData): Hex {
  const { types, primaryType, domain, message } = typed;
  if (primaryType !== "EIP712Domain") checkValue(types, primaryType, message, "message");
  checkValue(types, "EIP712Domain", domain, "domain");
  // If the request declares no type for the domain, ox includes the chain ID only if it is a number.
  const hasTextId = types.EIP712Domain === undefined && typeof domain.chainId === "string";
  return getSignPayload(hasTextId ? { ...typed, domain: { ...domain, chainId: Number(domain.chainId) } } : typed);
}

/** ox checks the other types, and all ranges and lengths. `JSON.parse` may have rounded a number above 2^53. */
const FORMS = [
  [/^string$/, z.string(), "a string"],
  [/^bytes\d*$/, z.string().check(z.regex(/^0x([\da-f]{2})*$/i)), "0x and pairs of hex digits"],
  [
    /^u?int\d*$/,
    z.union([z.int(), z.bigint(), z.string().check(z.regex(/^(-?\d+|0x[\da-f]+)$/i))]),
    "an integer below 2^53, or an integer as a string",
  ],
] as const;

function checkValue(types: TypedData["types"], type: string, value: unknown, path: string): void {
  const fields = Object.hasOwn(types, type) ? types[type] : undefined;
  const itemType = /^(.+)\[\d*\]$/.exec(type)?.[1];
  if (fields !== undefined) {
    if (typeof value !== "object" || value === null) throw new Error(`${path} must be an object`);
    for (const field of fields) checkValue(types, field.type, Reflect.get(value, field.name), `${path}.${field.name}`);
  } else if (itemType !== undefined && Array.isArray(value)) {
    for (const [at, item] of value.entries()) checkValue(types, itemType, item, `${path}[${at}]`);
  } else {
    const [, form, wanted] = FORMS.find(([name]) => name.test(type)) ?? [];
    if (form?.safeParse(value).success === false) throw new Error(`${path} must be ${wanted}`);
  }
}
