/**
 * `POST /api/alive`: one keep-alive request for all tabs of a browser, so that an idle member costs almost nothing.
 * Keep-alives are most of a server's requests, so the front serves them itself, directly on Node's objects.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import { err, ok, type Result } from "@/lib/base/result";
import { parse } from "@/lib/network/signaling/fields";
import { type AliveResponse, aliveSchema } from "@/lib/network/signaling/messages";
import type { Refusal } from "@/lib/network/signaling/problem";
import { ENDPOINT_COST } from "@/lib/server/costs";
import { jsonIn } from "@/lib/server/http/body";
import { refuseOtherSites, requestWith } from "@/lib/server/http/exchange";
import { DATA_POLICY, SECURITY_HEADERS } from "@/lib/server/http/policy";
import { respondWithRefusal } from "@/lib/server/http/refusals";
import { bill, type Hub } from "@/lib/server/hub";
import { keyOf } from "./entry";
import { unreached } from "./rooms";

/**
 * @param said the request body
 * @param address the rate-limit key of the client's address, which has already been charged for the request
 */
export async function hearAlive(hub: Hub, address: string, said: unknown): Promise<Result<AliveResponse, Refusal>> {
  const alive = parse(aliveSchema, said);
  if (!alive.ok) return alive;
  const { stream, rooms } = alive.value;
  const key = keyOf(stream);
  // Each room costs as much as one message.
  if (rooms.length > ENDPOINT_COST.alive) bill(hub, address, rooms.length - ENDPOINT_COST.alive);
  const unknown = await Promise.all(rooms.map(({ room, sessions }) => hub.rooms.see(room, key, sessions)));
  return ok({ unknown: unknown.flat() });
}

const HEADERS = Object.entries({
  ...SECURITY_HEADERS,
  "content-security-policy": DATA_POLICY,
  "content-type": "application/json",
  "cache-control": "no-store",
}).flat();

/** @param request a request that the front has admitted, and whose body it has read */
export async function respondToAlive(
  hub: Hub,
  address: string,
  { request, body }: { readonly request: IncomingMessage; readonly body: Uint8Array },
  response: ServerResponse,
): Promise<void> {
  const foreign = refuseOtherSites(requestWith(request.headers), hub.origins);
  const said = foreign === undefined ? jsonIn(body) : err(foreign);
  const reply = said.ok ? await hearAlive(hub, address, said.value).catch(unreached) : said;
  if (!reply.ok) return respondWithRefusal(request, response, reply.error);
  const text = JSON.stringify(reply.value);
  response.writeHead(200, [...HEADERS, "content-length", String(text.length)]);
  response.end(text);
}
