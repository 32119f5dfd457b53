/** JSON-RPC 2.0: turns the text of a request or a batch into calls of methods, and their results into text. */
import { CODES, invalidParams, RpcError, timedOut } from "./errors";
import { BATCH_MS_MAX, BATCH_REQUESTS_MAX, REQUEST_BYTES_MAX, RESPONSE_BYTES_MAX } from "./limits";
import { isRecord, type Methods } from "./params";

type Id = string | number | null;
type Lookup = (name: string) => Methods[string] | undefined;

/** What the remaining requests of a batch may still use. */
interface Budget {
  readonly deadline: number;
  bytes: number;
}

/** Starts the requests of a batch in order, and then waits for all, so that its transactions share one write. */
export async function answer(text: string, lookup: Lookup): Promise<string> {
  if (text.length > REQUEST_BYTES_MAX)
    return invalidRequest(`request too large: the limit is ${REQUEST_BYTES_MAX} bytes`);
  let body: unknown;
  try {
    body = JSON.parse(text);
  } catch {
    return failure(null, new RpcError(CODES.parse, "parse error"));
  }
  const budget = { deadline: performance.now() + BATCH_MS_MAX, bytes: RESPONSE_BYTES_MAX };
  if (!Array.isArray(body)) return answerOne(body, lookup, budget);
  if (body.length === 0) return invalidRequest("empty batch");
  if (body.length > BATCH_REQUESTS_MAX)
    return invalidRequest(`batch too large: the limit is ${BATCH_REQUESTS_MAX} requests`);
  const responses = await Promise.all(body.map((request) => answerOne(request, lookup, budget)));
  const answered = responses.filter((response) => response !== "");
  return answered.length === 0 ? "" : `[${answered.join(",")}]`;
}

async function answerOne(request: unknown, lookup: Lookup, budget: Budget): Promise<string> {
  if (!isRecord(request)) return invalidRequest("invalid request");
  const { id, method: name } = request;
  if (id !== undefined && !isId(id)) return invalidRequest("invalid request");
  if (request.jsonrpc !== "2.0" || typeof name !== "string") return invalidRequest("invalid request", id);
  let response: string;
  try {
    if (budget.bytes < 0) throw tooLarge();
    if (performance.now() > budget.deadline) throw timedOut();
    const method = lookup(name);
    if (method === undefined)
      throw new RpcError(CODES.unknownMethod, `the method ${name.slice(0, 100)} does not exist/is not available`);
    const params = request.params ?? [];
    if (!Array.isArray(params)) throw invalidParams("non-array args");
    const returned = method(params);
    // A result that is ready must count against the budget before the batch's next request starts.
    const result: unknown = returned instanceof Promise ? await returned : returned;
    response = JSON.stringify({ jsonrpc: "2.0", id, result: result ?? null });
  } catch (error) {
    response = failure(id ?? null, error);
  }
  budget.bytes -= response.length;
  if (id === undefined) return "";
  return budget.bytes < 0 && response.length > SHORT_RESPONSE_BYTES ? failure(id, tooLarge()) : response;
}

/** A short response is sent even over the limit: it may be the hash of a transaction that the pool has accepted. */
const SHORT_RESPONSE_BYTES = 256;

const isId = (id: unknown): id is Id => id === null || typeof id === "string" || typeof id === "number";
const tooLarge = () => new RpcError(CODES.responseTooLarge, "response too large");
const invalidRequest = (message: string, id: Id = null) => failure(id, new RpcError(CODES.invalidRequest, message));

function failure(id: Id, cause: unknown): string {
  const error =
    cause instanceof RpcError
      ? { code: cause.code, message: cause.message, data: cause.data }
      : { code: CODES.internal, message: `internal error: ${cause instanceof Error ? cause.message : String(cause)}` };
  return JSON.stringify({ jsonrpc: "2.0", id, error });
}
