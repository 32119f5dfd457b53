/** JSON-RPC 2.0: turns the text of a request or a batch into calls of methods, and their results into text. */
import { boundedJson, JSON_LIMITS, JsonOverLimit } from "@/lib/base/json";
import { messageOf } from "@/lib/base/messageOf";
import { CODES, invalidParams, RpcError, timedOut } from "./errors";
import { BATCH_MS_MAX, BATCH_REQUESTS_MAX, REQUEST_BYTES_MAX, RESPONSE_BYTES_MAX } from "./limits";
import { isRecord, type Methods } from "./params";

type Lookup = (name: string) => Methods[string] | undefined;

/** `id` is the ID in JSON; a notification has none. */
interface Request {
  readonly id: string | undefined;
  readonly method: string;
  readonly params: object;
}

/** A string is the response to something that is no request. */
interface Body {
  readonly isBatch: boolean;
  readonly items: readonly (Request | string)[];
}

/** What the remaining requests of a batch may still use. */
interface Budget {
  readonly deadline: number;
  bytes: number;
}

/**
 * Starts the requests of a batch in order, and then waits for all, so that its transactions share one write.
 * @param onError is told each exception of a method
 */
export async function respond(text: string, lookup: Lookup, onError: (error: unknown) => void): Promise<string> {
  const { isBatch, items } = parseBody(text);
  const budget = { deadline: performance.now() + BATCH_MS_MAX, bytes: RESPONSE_BYTES_MAX };
  const responses = items.map((item) => (typeof item === "string" ? item : serveOne(item, lookup, budget, onError)));
  return joined(isBatch, await Promise.all(responses));
}

/** The response of a host that cannot pass the requests on. */
export function refuseAll(text: string, error: RpcError): string {
  const { isBatch, items } = parseBody(text);
  const responses = items.map((item) => (typeof item === "string" ? item : failure(item.id, error)));
  return joined(isBatch, responses);
}

export const requestsIn = (text: string): readonly Request[] =>
  parseBody(text).items.filter((item) => typeof item !== "string");

function joined(isBatch: boolean, responses: readonly string[]): string {
  const text = responses.filter((response) => response !== "").join(",");
  return isBatch && text !== "" ? `[${text}]` : text;
}

function parseBody(text: string): Body {
  const only = (response: string): Body => ({ isBatch: false, items: [response] });
  if (text.length > REQUEST_BYTES_MAX)
    return only(invalidRequest(`request too large: the limit is ${REQUEST_BYTES_MAX} bytes`));
  let body: unknown;
  try {
    body = boundedJson(text, JSON_LIMITS.message);
  } catch (error) {
    if (error instanceof JsonOverLimit) return only(invalidRequest(`request too large: ${error.message}`));
    return only(failure("null", new RpcError(CODES.parse, "parse error")));
  }
  const items: readonly unknown[] = Array.isArray(body) ? body : [body];
  if (items.length === 0) return only(invalidRequest("empty batch"));
  if (items.length > BATCH_REQUESTS_MAX)
    return only(invalidRequest(`batch too large: the limit is ${BATCH_REQUESTS_MAX} requests`));
  let written: readonly { readonly id: string }[] | undefined;
  function writtenId(at: number): string | undefined {
    written ??= [JSON.parse(withQuotedNumbers(text))].flat();
    return written[at]?.id;
  }
  return { isBatch: Array.isArray(body), items: items.map((item, at) => parseRequest(item, () => writtenId(at))) };
}

/** `JSON.parse` rounds an ID of 64 bits, and Node 20 gives a reviver no source text. @param text valid JSON */
function withQuotedNumbers(text: string): string {
  let isInString = false;
  return text.replace(/\\.|"|-?\d[\d.eE+-]*/g, (token) => {
    if (token === '"') isInString = !isInString;
    return isInString || token === '"' ? token : `"${token}"`;
  });
}

function parseRequest(item: unknown, writtenId: () => string | undefined): Request | string {
  if (!isRecord(item) || (item.id !== undefined && !isId(item.id))) return invalidRequest("invalid request");
  const isRounded = typeof item.id === "number" && !Number.isSafeInteger(item.id);
  const id: string | undefined = isRounded ? writtenId() : JSON.stringify(item.id);
  // Several clients send `"params": null`, which geth accepts too.
  const { method, params = null } = item;
  if (item.jsonrpc !== "2.0" || typeof method !== "string" || typeof params !== "object")
    return invalidRequest("invalid request", id);
  return { id, method, params: params ?? [] };
}

async function serveOne(
  { id, method: name, params }: Request,
  lookup: Lookup,
  budget: Budget,
  onError: (error: unknown) => void,
): Promise<string> {
  let response: string;
  try {
    if (budget.bytes < 0) throw tooLarge();
    if (performance.now() > budget.deadline) throw timedOut();
    const method = lookup(name);
    if (method === undefined)
      throw new RpcError(CODES.unknownMethod, `the method ${name.slice(0, 100)} does not exist/is not available`);
    if (!Array.isArray(params)) throw invalidParams("non-array args");
    const returned = method(params);
    // A result that is ready must count against the budget before the batch's next request starts.
    const result: unknown = returned instanceof Promise ? await returned : returned;
    response = responseOf(id, "result", result ?? null);
  } catch (error) {
    onError(error);
    response = failure(id, error);
  }
  budget.bytes -= response.length;
  return budget.bytes < 0 && response.length > SHORT_RESPONSE_BYTES ? failure(id, tooLarge()) : response;
}

/** A short response is sent even over the limit: it may be the hash of a transaction that the pool has accepted. */
const SHORT_RESPONSE_BYTES = 256;

const isId = (id: unknown): boolean => id === null || typeof id === "string" || typeof id === "number";
const tooLarge = () => new RpcError(CODES.responseTooLarge, "response too large");
const invalidRequest = (message: string, id = "null") => failure(id, new RpcError(CODES.invalidRequest, message));

function failure(id: Request["id"], cause: unknown): string {
  const error =
    cause instanceof RpcError
      ? { code: cause.code, message: cause.message, data: cause.data }
      : { code: CODES.internal, message: `internal error: ${messageOf(cause)}` };
  return responseOf(id, "error", error);
}

const responseOf = (id: Request["id"], member: "result" | "error", value: unknown): string =>
  id === undefined ? "" : `{"jsonrpc":"2.0","id":${id},"${member}":${JSON.stringify(value)}}`;
