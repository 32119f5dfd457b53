/**
 * What a request costs its address, in tokens of one of three buckets. Requests that allocate memory or verify
 * signatures cost more than those that read. The front of the server (gate.ts) and the routes (routes.ts) use the same
 * table, so that a flood is refused at the front, where that is cheap.
 */

import type { SignalMessage } from "@/lib/network/signaling/messages";
import type { Poll } from "@/lib/network/signaling/polls";
import type { BucketSize } from "@/lib/server/http/buckets";

export type Endpoint = keyof typeof ENDPOINT_COST;

/** The cost of a request to an endpoint, whatever its method. */
export const ENDPOINT_COST = {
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
};

/** The cost of a WebSocket handshake with the relay. */
export const RELAY_COST = 2;
/** The cost of any other path under /api. The gateway's paths have further limits of their own. */
export const OTHER_PATH_COST = 1;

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
export const REFUSAL_BUCKET: BucketSize = { burst: 100, perSecond: 10, keysMax: 10_000 };
