/**
 * The signaling API as one function from Request to Response, which app/api exports. Each handler checks in the same
 * order: the rate limit of the address, the origin of the request, the body; then it calls the hub.
 */

import { codeIn, momentIdIn, remoteIdIn } from "@/lib/base/pasted";
import { err, ok, type Result } from "@/lib/base/result";
import { countField, parse, type RoomCode, streamField } from "@/lib/network/signaling/fields";
import { REPORTS_LINKS_HEADER } from "@/lib/network/signaling/links";
import {
  createRoomSchema,
  joinedSchema,
  joinSchema,
  signalSchema,
  snapshotSchema,
  toJson,
} from "@/lib/network/signaling/messages";
import { MOMENT_BYTES_MAX } from "@/lib/network/signaling/moment";
import { offerSchema } from "@/lib/network/signaling/offer";
import { pollOf } from "@/lib/network/signaling/polls";
import { BY_CODE_HEADER } from "@/lib/network/signaling/presence";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import { type Heard, isRemoteId, saySchema, sideField } from "@/lib/network/signaling/remote";
import { HOST_SESSIONS_HEADER, HOSTED_HEADER } from "@/lib/network/signaling/starter";
import { withDisk } from "@/lib/server/http/diskHealth";
import {
  type ApiRequest,
  addressOf,
  bytesResponse,
  eventResponse,
  isHiddenByProxy,
  jsonResponse,
  laterResponse,
  originOf,
  paidFor,
  problemResponse,
  readBytes,
  readJson,
  refuseOtherSites,
} from "@/lib/server/http/exchange";
import { GATEWAY_DOWN } from "@/lib/server/http/gatewayLink";
import { relayMetrics } from "@/lib/server/relay/metrics";
import { hearAlive } from "@/lib/server/rooms/alive";
import { createRoom, lookAt } from "@/lib/server/rooms/create";
import { type Caller, join } from "@/lib/server/rooms/join";
import { validateOldRelease } from "@/lib/server/rooms/oldRelease";
import { unknownRoom, unreached } from "@/lib/server/rooms/rooms";
import { signal } from "@/lib/server/rooms/signal";
import { ENDPOINT_COST, type Endpoint, eventsCost, messagesCost, OFFER_COST, OTHER_PATH_COST } from "./costs";
import { bill, charge, type Hub, listen } from "./hub";

/** @param code what the path has in the place of `:code` */
type Handler = (hub: Hub, request: ApiRequest, code: RoomCode) => Reply;
type Reply = Promise<Result<Response, Refusal>>;

interface Route {
  /** Only the segment after `/api/NAME/` can be `:code`. */
  readonly path: string;
  readonly methods: Readonly<Record<string, Handler>>;
  /** Normalizes a pasted `:code`. Default: as the code of a room. */
  readonly read?: typeof codeIn;
}

/**
 * Every path of the API. Refusals are sent as problem documents. Every endpoint can refuse with `rate-limited` (too
 * many requests from one address) and `method-not-allowed`. Endpoints that take a body can also refuse with
 * `foreign-origin`, `body-too-large` and `malformed`. Except for a moment, the body must be JSON that matches the
 * endpoint's schema (lib/network/signaling/messages.ts). Each handler lists its further refusals.
 */
export const ROUTES: Readonly<Record<Endpoint, Route>> = {
  rooms: { path: "/api/rooms", methods: { POST: createHandler } },
  room: { path: "/api/rooms/:code", methods: { GET: lookHandler } },
  join: { path: "/api/rooms/:code/join", methods: { POST: joinHandler } },
  signal: { path: "/api/rooms/:code/signal", methods: { POST: signalHandler } },
  offers: { path: "/api/rooms/:code/offers", methods: { GET: offersHandler, POST: offerHandler } },
  alive: { path: "/api/alive", methods: { POST: aliveHandler } },
  events: { path: "/api/events", methods: { GET: eventsHandler } },
  health: { path: "/api/health", methods: { GET: healthHandler } },
  moments: { path: "/api/moments", methods: { POST: keepHandler } },
  moment: { path: "/api/moments/:code", methods: { GET: momentHandler }, read: momentIdIn },
  remote: { path: "/api/remotes/:code", methods: { GET: hearHandler, POST: sayHandler }, read: remoteIdIn },
};

export type Routes = (request: ApiRequest) => Promise<Response>;

/** @param hubOf called only on requests, because a build also loads the routes and must not start a hub */
export function createRoutes(hubOf: () => Hub): Routes {
  return async (request) => {
    const { pathname } = new URL(request.url);
    const endpoint = endpointAt(pathname);
    if (endpoint === undefined) return problemResponse(unknownEndpoint(hubOf(), request, pathname));
    const { methods, read = codeIn } = ROUTES[endpoint];
    // The HTTP server omits the body from a response to HEAD.
    const handler = methods[request.method === "HEAD" ? "GET" : request.method];
    if (handler === undefined) return otherMethodResponse(request.method, Object.keys(methods));
    const code = decodeURIComponent(CODE.exec(pathname)?.[2] ?? "");
    const response = await handler(hubOf(), request, read(code) ?? code).catch(unreached);
    return response.ok ? response.value : problemResponse(response.error);
  };
}

const CODE = /^(\/api\/[^/]+\/)([^/]+)/;
const ENDPOINT_BY_PATH = new Map(Object.entries(ROUTES).map(([endpoint, { path }]) => [path, endpoint as Endpoint]));

/** @param path without its query */
export const endpointAt = (path: string): Endpoint | undefined => ENDPOINT_BY_PATH.get(path.replace(CODE, "$1:code"));

const unknownEndpoint = (hub: Hub, request: ApiRequest, path: string): Refusal =>
  admit(hub, request, OTHER_PATH_COST) ?? refuse("unknown-endpoint", `no endpoint has the path ${path.slice(0, 80)}`);

/** Answers OPTIONS, and refuses every other method that has no handler. */
function otherMethodResponse(method: string, handled: readonly string[]): Response {
  const allow = [...handled, ...(handled.includes("GET") ? ["HEAD"] : []), "OPTIONS"].join(", ");
  if (method === "OPTIONS") return new Response(null, { status: 204, headers: { allow } });
  return problemResponse(refuse("method-not-allowed", `got ${method}, want ${allow}`), { allow });
}

/** `POST /api/rooms`. Refusals: see createRoom (create.ts), plus the gateway's if the table is open to programs. */
async function createHandler(hub: Hub, request: ApiRequest): Reply {
  const body = await bodyOf(hub, request, ENDPOINT_COST.rooms);
  const asked = body.ok ? parse(createRoomSchema, body.value) : body;
  if (!asked.ok) return asked;
  if (asked.value.params?.evm?.rules?.development)
    return err(refuse("bad-parameter", "got evm.rules.development, which only a devnet can set"));
  if (asked.value.api && hub.gateway === null) return err(GATEWAY_DOWN);
  const created = await createRoom(hub, asked.value, originOf(request), request.headers.get(HOSTED_HEADER) !== null);
  if (!created.ok) return created;
  const unserved = asked.value.api ? await hub.gateway?.serve(created.value.code) : undefined;
  if (unserved === undefined) return ok(jsonResponse(created.value, 201));
  await hub.rooms.remove(created.value.code);
  return err(unserved);
}

/** `GET /api/rooms/:code`. Refusals: see lookAt. */
async function lookHandler(hub: Hub, request: ApiRequest, code: RoomCode): Reply {
  const error = admit(hub, request, ENDPOINT_COST.room);
  const snapshot = error === undefined ? await lookAt(hub, code) : err(error);
  if (!snapshot.ok) return snapshot;
  const response = jsonResponse(toJson(snapshotSchema, snapshot.value));
  const room = (await hub.rooms.find(code))?.room;
  if (room?.isHosted) {
    response.headers.set(HOSTED_HEADER, "1");
    response.headers.set(HOST_SESSIONS_HEADER, JSON.stringify(room.hostSessions ?? []));
  }
  return ok(response);
}

/** `POST /api/rooms/:code/join`. Refusals: see join and validateOldRelease. */
async function joinHandler(hub: Hub, request: ApiRequest, code: RoomCode): Reply {
  const body = await bodyOf(hub, request, ENDPOINT_COST.join);
  const asked = body.ok ? parse(joinSchema, body.value) : body;
  if (!asked.ok) return asked;
  const tooOld = validateOldRelease(request.headers);
  if (tooOld !== undefined) return err(tooOld);
  const joined = await join(hub, code, asked.value, callerOf(request));
  return joined.ok ? ok(jsonResponse(toJson(joinedSchema, joined.value))) : joined;
}

const callerOf = (request: ApiRequest): Caller => ({
  from: addressOf(request),
  host: new URL(originOf(request)).host,
  isHidden: isHiddenByProxy(request),
  isByCode: request.headers.get(BY_CODE_HEADER) !== null,
  reportsLinks: request.headers.get(REPORTS_LINKS_HEADER) !== null,
});

/** `POST /api/rooms/:code/signal`. Refusals: see signal. */
async function signalHandler(hub: Hub, request: ApiRequest, code: RoomCode): Reply {
  const body = await bodyOf(hub, request, ENDPOINT_COST.signal);
  const asked = body.ok ? parse(signalSchema, body.value) : body;
  if (!asked.ok) return asked;
  const address = addressOf(request);
  bill(hub, address, messagesCost(asked.value.messages));
  const response = await signal(hub, code, asked.value, address);
  return response.ok ? ok(jsonResponse(response.value)) : response;
}

/** `GET /api/rooms/:code/offers`: the offers of a new table. Refuses with `unknown-room`. */
async function offersHandler(hub: Hub, request: ApiRequest, code: RoomCode): Reply {
  const error = admit(hub, request, ENDPOINT_COST.offers);
  if (error !== undefined) return err(error);
  const entry = await hub.rooms.find(code);
  return entry === undefined ? err(unknownRoom(code)) : ok(jsonResponse({ offers: entry.room.offers ?? [] }));
}

/** `POST /api/rooms/:code/offers`. Refusals: see verifyOffer and keepOffer. */
async function offerHandler(hub: Hub, request: ApiRequest, code: RoomCode): Reply {
  const body = await bodyOf(hub, request, ENDPOINT_COST.offers + OFFER_COST);
  const asked = body.ok ? parse(offerSchema, body.value) : body;
  const offer = asked.ok ? await hub.checks.offer(asked.value) : asked;
  const entry = offer.ok ? await hub.rooms.apply(code, { type: "offer", offer: offer.value }) : offer;
  return entry.ok ? ok(jsonResponse({ offers: entry.value.room.offers ?? [] })) : entry;
}

/** `POST /api/alive`, for when there is no front to serve it (alive.ts). */
async function aliveHandler(hub: Hub, request: ApiRequest): Reply {
  const body = await bodyOf(hub, request, ENDPOINT_COST.alive);
  const response = body.ok ? await hearAlive(hub, addressOf(request), body.value) : body;
  return response.ok ? ok(jsonResponse(response.value)) : response;
}

/**
 * `GET /api/events?stream=…`: a browser's event stream, made if there is none of this id. Refuses with
 * `foreign-origin`, with `malformed` if the id is not 128 bits in hexadecimal, and with `server-full` or `rate-limited`
 * if there are too many streams. With `poll`, the response ends early (lib/network/signaling/polls.ts).
 */
async function eventsHandler(hub: Hub, request: ApiRequest): Reply {
  const poll = pollOf(request.url);
  const error = admit(hub, request, eventsCost(poll)) ?? refuseOtherSites(request, hub.origins);
  if (error !== undefined) return err(error);
  const query = new URL(request.url).searchParams;
  const id = parse(streamField, query.get("stream"));
  if (!id.ok) return id;
  // A HEAD request must not replace the reader of the stream.
  if (request.method === "HEAD") return ok(eventResponse(new ReadableStream({ start: (events) => events.close() })));
  // A page of another site would need a CORS preflight for the header.
  const after = request.headers.get("last-event-id") ?? query.get("after");
  const events = await listen(hub, id.value, addressOf(request), after, poll);
  return events.ok ? ok(eventResponse(events.value)) : events;
}

/**
 * `GET /api/health`: load figures, and the states of the database and of the gateway's disk. With `?format=prometheus`,
 * the database's state and the relay's counts as metrics. Refuses with `misconfigured` if ICE_SERVERS is not valid.
 */
async function healthHandler(hub: Hub, request: ApiRequest): Reply {
  const error = admit(hub, request, ENDPOINT_COST.health);
  if (error !== undefined) return err(error);
  if (!hub.iceServers.ok) return hub.iceServers;
  if (new URL(request.url).searchParams.get("format") === "prometheus") {
    const headers = { "content-type": "text/plain; version=0.0.4; charset=utf-8", "cache-control": "no-store" };
    const parts = [hub.relay && relayMetrics(hub.relay.counts), hub.database?.metrics()];
    return ok(new Response(parts.join(""), { headers }));
  }
  const streams = [...hub.streams.byId.values()];
  return ok(
    jsonResponse({
      ...withDisk(hub.database?.health() ?? { status: "ok" }, hub.gateway?.disk?.()),
      boot: hub.boot,
      rooms: hub.rooms.size,
      streams: streams.length,
      streamsOpen: streams.filter(({ reader }) => reader !== null).length,
      sessions: streams.reduce((sum, { key }) => sum + hub.streams.sessionsOf(key).size, 0),
      ...(hub.relay && { relay: hub.relay.counts }),
    }),
  );
}

/** `POST /api/moments`: stores the body unchanged. Refusals: see Moments in moments.ts. */
async function keepHandler(hub: Hub, request: ApiRequest): Reply {
  const error = admit(hub, request, ENDPOINT_COST.moments) ?? refuseOtherSites(request);
  if (error !== undefined) return err(error);
  if (hub.moments === undefined) return err(NO_MOMENTS);
  const bytes = await readBytes(request, MOMENT_BYTES_MAX);
  if (!bytes.ok) return bytes;
  if (bytes.value.length === 0) return err(refuse("malformed", "got an empty body, want a moment"));
  const kept = await hub.moments.put(bytes.value, addressOf(request));
  return kept.ok ? ok(jsonResponse(kept.value, 201)) : kept;
}

/** `GET /api/moments/:id`. Refuses with `unknown-moment`. */
async function momentHandler(hub: Hub, request: ApiRequest, id: string): Reply {
  const error = admit(hub, request, ENDPOINT_COST.moment);
  if (error !== undefined) return err(error);
  const bytes = await (hub.moments?.get(id) ?? err(NO_MOMENTS));
  return bytes.ok ? ok(bytesResponse(bytes.value)) : bytes;
}

/** `POST /api/remotes/:id`. Refuses with `malformed` if the id is not 128 bits in hexadecimal. */
async function sayHandler(hub: Hub, request: ApiRequest, id: string): Reply {
  const body = await bodyOf(hub, request, ENDPOINT_COST.remote);
  const said = body.ok ? parse(saySchema, body.value) : body;
  if (!said.ok) return said;
  if (!isRemoteId(id)) return err(NO_REMOTE);
  await hub.remotes.say(id, said.value.side, said.value.word);
  return ok(jsonResponse({}));
}

/** `GET /api/remotes/:id?side=…&after=…` waits for the other side's next message. Refuses as sayHandler does. */
async function hearHandler(hub: Hub, request: ApiRequest, id: string): Reply {
  const error = admit(hub, request, ENDPOINT_COST.remote) ?? refuseOtherSites(request);
  if (error !== undefined) return err(error);
  const query = new URL(request.url).searchParams;
  const side = parse(sideField, query.get("side"));
  const after = parse(countField, Number(query.get("after") ?? 0));
  if (!side.ok) return side;
  if (!after.ok) return after;
  if (!isRemoteId(id)) return err(NO_REMOTE);
  const heard = new Promise<Heard>((resolve, reject) => {
    const respond = (): void => resolve({ number: after.value, word: null });
    hub.longPolls.add(respond);
    void hub.remotes
      .hear(id, side.value, after.value)
      .then(resolve, reject)
      .finally(() => hub.longPolls.delete(respond));
  });
  return ok(laterResponse(heard));
}

const NO_REMOTE = refuse("malformed", "got an invalid pairing ID, want 32 hexadecimal digits");

const NO_MOMENTS = refuse("not-stored", "this server does not store moments");

async function bodyOf(hub: Hub, request: ApiRequest, cost: number): Promise<Result<unknown, Refusal>> {
  const error = admit(hub, request, cost) ?? refuseOtherSites(request, hub.origins);
  return error === undefined ? readJson(request) : err(error);
}

/** Charges whatever the front has not charged already. The front may have classified the path as a cheaper one. */
function admit(hub: Hub, request: ApiRequest, cost: number): Refusal | undefined {
  const dueTokens = cost - paidFor(request, hub.pass);
  return dueTokens > 0 ? charge(hub, addressOf(request), dueTokens) : undefined;
}
