/** Sends ordinary responses that may be large within the memory of their client (memory.ts). */
import type { Context } from "hono";
import { problem } from "./endpoint";
import type { Limits } from "./limits";
import { buildHeld, heldBody, SMALL_BYTES } from "./memory";

/** Responds to a GET or HEAD. @param read has no effects, because it may run twice */
export async function boundedRead(context: Context, limits: Limits, read: () => Promise<Response>): Promise<Response> {
  const reader = limits.readerOf(context);
  const held = await buildHeld(reader, async () => {
    const response = await read();
    const hasBody = context.req.method !== "HEAD" && response.body !== null;
    const { status, headers } = response;
    return { status, headers, bytes: new Uint8Array(hasBody ? await response.arrayBuffer() : []) };
  });
  if (!held.ok) return problem(held.error);
  const { bytes, lease, status, headers } = held.value;
  if (bytes.length > SMALL_BYTES)
    return new Response(heldBody(reader, reader.memory.responses, held.value), { status, headers });
  lease.release();
  return new Response(bytes.length === 0 ? null : bytes, { status, headers });
}
