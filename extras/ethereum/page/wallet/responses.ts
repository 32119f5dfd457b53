/** Reads the values of JSON-RPC. */
import type { Hex } from "ox/Hex";
import * as z from "zod/mini";
import type { EthereumProvider } from "@/lib/validator/port/ethereum";

export type Requester = Pick<EthereumProvider, "request">;

const matching = (pattern: RegExp) => z.custom<Hex>((value) => typeof value === "string" && pattern.test(value));

export const hexField = matching(/^0x(?:[0-9a-f]{2})*$/i);
export const wordField = matching(/^0x[0-9a-f]{64}$/i);
export const addressField = matching(/^0x[0-9a-f]{40}$/i);
export const hexQuantity = matching(/^0x[0-9a-f]{1,64}$/i);
export const quantityField = z.pipe(
  hexQuantity,
  z.transform((digits) => BigInt(digits)),
);

export const quantity = (value: bigint | number): Hex => `0x${value.toString(16)}`;

export const ask = async <T>(
  node: Requester,
  schema: z.ZodMiniType<T>,
  method: string,
  ...params: unknown[]
): Promise<T> => schema.parse(await node.request({ method, params }));

/** Wallets reject with plain objects, so this does not rely on `Error`. */
const failureSchema = z.object({
  message: z.string(),
  code: z.catch(z.optional(z.number()), undefined),
  data: z.catch(z.optional(z.object({ retryAfterSeconds: z.number() })), undefined),
});

export const failureOf = (cause: unknown): z.output<typeof failureSchema> =>
  failureSchema.safeParse(cause).data ?? { message: String(cause) };
