/** JSON-RPC requests for proofs. A gateway's error is unproven, so its code and data never reach viem. */
import type { Hex } from "ox/Hex";
import { CODES } from "@/extras/ethereum/rpc/errors";
import type { Connection } from "@/extras/sdk/connection";
import { read } from "@/extras/sdk/responses";
import { persist } from "@/extras/sdk/retry";
import { RoundtableError } from "@/lib/client/error";
import { stale, unverifiable } from "@/lib/client/refusals";
import { type Form, list, refuseForm } from "@/lib/protocol/lightClient/forms";

/** Retries while that may help, and checks only the form of the result. @throws RoundtableError */
export type Ask = <T>(form: Form<T>, method: string, ...params: readonly unknown[]) => Promise<T>;

export function createAsk({ transport, timeoutMs, onRetry }: Connection): Ask {
  return (form, method, ...params) => {
    async function attempt(untilMs: number) {
      return resultOf(form, method, await transport.post("rpc", { jsonrpc: "2.0", id: 1, method, params }, untilMs));
    }
    return persist(timeoutMs, attempt, onRetry, transport.pause);
  };
}

/** As {@link Ask}, with one batch that calls the method once for each argument. */
export type AskEach = <T>(form: Form<T>, method: string, args: readonly unknown[]) => Promise<readonly T[]>;

export function createAskEach({ transport, timeoutMs, onRetry }: Connection): AskEach {
  return (form, method, args) => {
    const batch = args.map((arg, id) => ({ jsonrpc: "2.0", id, method, params: [arg] }));
    async function attempt(untilMs: number) {
      const response = await transport.post("rpc", batch, untilMs);
      // A gateway refuses a whole batch with a single error.
      const responses = Array.isArray(response) ? response : resultOf(list(0, form), method, response);
      const byId = new Map(responses.map((each) => [Object(each).id, each]));
      return batch.map(({ id }) => resultOf(form, method, byId.get(id)));
    }
    return persist(timeoutMs, attempt, onRetry, transport.pause);
  };
}

function resultOf<T>(form: Form<T>, method: string, response: unknown): T {
  const { result, error } = Object(response);
  if (error) throw errorOf(method, error);
  return read((value, _, unknownFields) => form(value, method, unknownFields), result);
}

function errorOf(method: string, { code, message }: Readonly<Record<string, unknown>>): RoundtableError {
  const detail = `the gateway refused ${method}: ${JSON.stringify(message ?? null).slice(0, 200)}`;
  if (code === CODES.unknownMethod) return new RoundtableError("no-certificates", `${detail}; use a newer gateway`);
  if (code === CODES.limit) return new RoundtableError("rate-limited", detail, true);
  // Behind a load balancer, the certificate may have come from a gateway that is further ahead.
  return code === CODES.timeout || message === "header not found" ? stale(detail) : unverifiable(detail);
}

export const dataForm: Form<Hex> = (value, at) =>
  typeof value === "string" && value.length % 2 === 0 && /^0x[0-9a-f]*$/.test(value)
    ? (value as Hex)
    : refuseForm(at, value, "0x and bytes in lower-case hexadecimal");

export const quantityForm: Form<bigint> = (value, at) =>
  typeof value === "string" && /^0x[0-9a-f]{1,64}$/.test(value)
    ? BigInt(value)
    : refuseForm(at, value, "0x and a hexadecimal number");
