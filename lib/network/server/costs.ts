/**
 * What a request costs its address, in tokens of one of three buckets. Requests that allocate memory or verify
 * signatures cost more than those that read. The front of the server (gate.ts) and the routes (routes.ts) use the same
 * table, so that a flood is refused at the front, where that is cheap.
 */

import type { BucketSize } from "@/lib/network/http/buckets";
import { isRpcUrl, RPC_COST } from "@/lib/network/http/gatewayDoor";
import { CONTROL_BYTES_MAX, CONTROL_PATH } from "@/lib/network/signaling/devnet";
import { BODY_BYTES_MAX, type SignalMessage } from "@/lib/network/signaling/messages";
import { MOMENT_BYTES_MAX } from "@/lib/network/signaling/moment";
import type { Poll } from "@/lib/network/signaling/polls";

export type Endpoint =
  | "rooms"
  | "room"
  | "join"
  | "signal"
  | "offers"
  | "alive"
  | "events"
  | "health"
  | "moments"
  | "moment"
  | "remote"
  | "nowhere";

/** The endpoint for browsers' keep-alives. */
export const ALIVE_PATH = "/api/alive";

/** The cost of a request to an endpoint, whatever its method. */
export const ENDPOINT_COST: Readonly<Record<Endpoint, number>> = {
  rooms: 10,
  room: 2,
  join: 4,
  signal: 1,
  offers: 1,
  alive: 1,
  events: 4,
  health: 1,
  moments: 10,
  moment: 4,
  remote: 1,
  nowhere: 1,
};

/** A poll that continues a stream allocates nothing, and a busy client sends four of them a second. */
export const eventsCost = (poll: Poll | null): number => (poll === "next" ? 1 : ENDPOINT_COST.events);

/** The further cost of making an offer: its three signatures may all be invalid. */
export const OFFER_COST = 30;

/**
 * Dial messages that one token pays for. Each costs one signature check, and is also charged to its session's own bucket.
 */
const DIAL_MESSAGES_PER_TOKEN = 8;

/**
 * The extra cost of the messages in a `signal` request; the request's own token covers the first. A tab that dials 63
 * peers sends 200 dial messages, so at one token each, a lecture hall behind one address would wait for minutes. Other
 * messages cost one token each: they are rare, change a room, and may contain a signature from every validator.
 */
export function messagesCost(messages: readonly SignalMessage[]): number {
  const dialMessages = messages.filter(({ type }) => type === "envelope").length;
  const tokens = messages.length - dialMessages + Math.ceil(dialMessages / DIAL_MESSAGES_PER_TOKEN);
  return Math.max(0, tokens - ENDPOINT_COST.signal);
}

/** Per address. Generous, because a whole lecture hall may share one address and join a table of 64 seats. */
export const API_BUCKET: BucketSize = { burst: 1_200, perSecond: 120, keysMax: 10_000 };
/** Rendering a page takes about 10 ms. The burst is for a lecture hall that opens a link together. */
export const PAGE_BUCKET: BucketSize = { burst: 300, perSecond: 10, keysMax: 10_000 };
/** A page loads about 20 files, and 20 more when its table starts; browsers cache them. The burst covers 300 pages. */
export const FILE_BUCKET: BucketSize = { burst: 15_000, perSecond: 600, keysMax: 10_000 };
/**
 * KiB of moments that an address may store: a burst large enough for a lecture hall, then 64 MiB an hour. At that rate
 * one address cannot fill the server's store within a working day.
 */
export const MOMENT_BUCKET: BucketSize = { burst: 65_536, perSecond: 18, keysMax: 10_000 };
/**
 * Malformed requests per address. Beyond this limit, their responses are delayed and the address gets no pages, until at
 * most ten seconds after the last one.
 */
export const FAULT_BUCKET: BucketSize = { burst: 100, perSecond: 10, keysMax: 10_000 };

/** The maximum body size for a path, in bytes. */
export function bodyBytesMax(path: string): number {
  if (path === CONTROL_PATH) return CONTROL_BYTES_MAX;
  return path.startsWith("/api/") && endpointOf(path) === "moments" ? MOMENT_BYTES_MAX : BODY_BYTES_MAX;
}

/** The icons that browsers request unprompted. The app has none of them. */
export const MISSING_ICON = /^\/(favicon\.ico|apple-touch-icon(-\d+x\d+)?(-precomposed)?\.png)$/;

/** The kind of resource at a path without its query, and the cost of a request for it. */
export function kindOf(path: string): { readonly kind: "api" | "page" | "file"; readonly cost: number } {
  if (isRpcUrl(path)) return { kind: "api", cost: RPC_COST };
  if (path.startsWith("/api/")) return { kind: "api", cost: ENDPOINT_COST[endpointOf(path)] };
  // Next renders the "not found" page for a missing file, except below /_next/static/. Other paths therefore cost a page.
  const isFile =
    path.startsWith("/_next/static/") || path === "/stream.js" || path === "/icon.svg" || MISSING_ICON.test(path);
  return { kind: isFile ? "file" : "page", cost: 1 };
}

function endpointOf(path: string): Endpoint {
  const [, , first, second, third] = path.split("/");
  if (first === "events" || first === "health" || first === "alive") return first;
  if (first === "remotes" && second !== undefined && second !== "") return "remote";
  if (first === "moments") return second === undefined || second === "" ? "moments" : "moment";
  if (first !== "rooms") return "nowhere";
  if (second === undefined || second === "") return "rooms";
  return third === "join" || third === "signal" || third === "offers" ? third : "room";
}
