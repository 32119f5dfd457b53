/** The response to JSON-RPC requests that do not reach the worker. */

/** EIP-1474. */
const CODES = { unavailable: -32_002, limit: -32_005 };
/** A longer batch gets a single error, so that a refusal stays small. */
const BATCH_MAX = 1_000;

/** The same error for each request in `text`, with the request's ID. */
export function errorsFor(text: string, kind: keyof typeof CODES, message: string): string {
  const errorFor = (request: unknown) => ({ jsonrpc: "2.0", id: idOf(request), error: { code: CODES[kind], message } });
  const given = jsonIn(text);
  const isBatch = Array.isArray(given) && given.length > 0 && given.length <= BATCH_MAX;
  return JSON.stringify(isBatch ? given.map(errorFor) : errorFor(given));
}

function idOf(request: unknown): string | number | null {
  const id = typeof request === "object" && request !== null && "id" in request ? request.id : null;
  return typeof id === "string" || typeof id === "number" ? id : null;
}

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}
