/**
 * Who may ask how much: an address has a burst and a rate, the holder of a key ten times that, and streams are counted.
 * Keys and other sites are named by the gateway's operator (settings.ts).
 */

import type { IncomingHttpHeaders, ServerResponse } from "node:http";
import type { Context } from "hono";
import { type ApiRefusal, refuse } from "@/extras/gateway/problems";
import { holderOf, type Settings } from "@/extras/gateway/settings";
import { err, ok, type Result } from "@/lib/base/result";
import { type BucketSize, createBuckets } from "@/lib/server/http/buckets";
import { credentialOf } from "@/lib/server/http/credential";
import { addressKey, clientAddress } from "@/lib/server/http/exchange";
import { forStrangers } from "@/lib/server/http/strangers";
import { connectionOf, createMemory, type Memory, type Reader } from "./memory";

/** Requests a second and at once. */
export const ADDRESS_RATE: BucketSize = { burst: 600, perSecond: 60, keysMax: 10_000 };
export const KEY_FACTOR = 10;
export const STREAMS_PER_ADDRESS_MAX = forStrangers(64);
export const STREAMS_MAX = 1_024;
/** Transactions of a batch that cost as much as one request. */
const BATCH_PART = 100;

export const batchCost = (count: number): number => Math.ceil(count / BATCH_PART);

export interface Caller {
  readonly address: string;
  /** The name of the key that came with the request; null without one. */
  readonly key: string | null;
}

/** The client whose memory a caller uses: the holder of its key, or else its address. */
export const clientOf = ({ address, key }: Caller): string => (key === null ? address : `key ${key}`);

/** What the limits read of Node's `IncomingMessage`. */
export interface RequestHead {
  readonly method?: string | undefined;
  readonly url?: string | undefined;
  readonly httpVersion?: string;
  readonly headers: IncomingHttpHeaders;
  readonly socket?: { readonly remoteAddress?: string | undefined };
}

/** A request that came over a table's socket (readSockets.ts). */
export interface SocketRequest {
  readonly head: RequestHead;
  disconnect(): void;
}

const socketRequestOf = (context: Context): SocketRequest | undefined => context.env?.socketRequest;

export const headOf = (context: Context): RequestHead =>
  connectionOf(context)?.incoming ??
  socketRequestOf(context)?.head ?? { method: context.req.method, headers: context.req.header() };

/** The reader of a response that is written without the router. */
export function readerOn(own: Pick<Reader, "client" | "memory"> & { readonly response: ServerResponse }): Reader {
  const { client, memory, response } = own;
  const closed = new AbortController();
  if (response.destroyed) closed.abort();
  else response.once("close", () => (response.writableFinished ? undefined : closed.abort()));
  return { client, memory, signal: closed.signal, disconnect: () => void response.destroy() };
}

export interface Limits {
  /** Streams that are open. */
  readonly open: number;
  readonly memory: Memory;
  /** Who asks. Refused where a key is given that nobody knows. */
  callerOf(request: RequestHead): Result<Caller, ApiRefusal>;
  /** The refusal, if the caller has asked too much. */
  charge(caller: Caller, cost: number): ApiRefusal | undefined;
  readerOf(context: Context): Reader;
  /** Takes a place for a stream. Returns the function that gives it back. */
  take(request: RequestHead): Result<() => void, ApiRefusal>;
}

/** @param nowMs monotonic */
export function createLimits(
  { keys, frontPass, trustsProxy }: Pick<Settings, "keys" | "frontPass" | "trustsProxy">,
  nowMs: () => number,
  memory: Memory = createMemory(),
): Limits {
  const addresses = createBuckets(ADDRESS_RATE);
  const { burst, perSecond, keysMax } = ADDRESS_RATE;
  const holders = createBuckets({ burst: KEY_FACTOR * burst, perSecond: KEY_FACTOR * perSecond, keysMax });
  const streams = new Map<string, number>();
  let open = 0;

  const addressOf = (request: RequestHead): string => addressKey(clientAddress(request, trustsProxy, frontPass));

  return {
    get open() {
      return open;
    },
    memory,
    readerOf(context) {
      const request = headOf(context);
      const key = holderOf({ keys }, credentialOf(request));
      const response = connectionOf(context)?.outgoing;
      return {
        client: clientOf({ address: addressOf(request), key }),
        signal: context.req.raw.signal,
        memory,
        disconnect: socketRequestOf(context)?.disconnect ?? (() => void response?.destroy()),
      };
    },
    callerOf(request) {
      const address = addressOf(request);
      const credential = credentialOf(request);
      const key = holderOf({ keys }, credential);
      // A gateway without keys takes a token for one that was meant for a proxy.
      if (credential !== undefined && key === null && keys.size > 0)
        return err(refuse("unauthorized", "unknown API key: send a key listed in the gateway's API_KEYS"));
      return ok({ address, key });
    },
    charge({ address, key }, cost) {
      const [buckets, holder, rate] =
        key === null ? [addresses, address, perSecond] : [holders, key, KEY_FACTOR * perSecond];
      const retryAfterMs = buckets.take(holder, cost, nowMs());
      if (retryAfterMs === 0) return undefined;
      // A request that costs a fraction has a higher limit.
      const limit = Math.round(rate / Math.min(1, cost));
      const from = key === null ? "one address" : "one key";
      return refuse("rate-limited", `got more than ${limit} requests a second from ${from}`, {
        limit,
        retryAfterMs,
      });
    },
    take(request) {
      const address = addressOf(request);
      const own = streams.get(address) ?? 0;
      if (open >= STREAMS_MAX)
        return err(refuse("server-full", `the gateway has ${open} open streams, and the limit is ${STREAMS_MAX}`));
      if (own >= STREAMS_PER_ADDRESS_MAX)
        return err(
          refuse("rate-limited", `this address has ${own} open streams, and the limit is ${STREAMS_PER_ADDRESS_MAX}`),
        );
      streams.set(address, own + 1);
      open++;
      return ok(() => {
        const left = (streams.get(address) ?? 1) - 1;
        if (left === 0) streams.delete(address);
        else streams.set(address, left);
        open--;
      });
    },
  };
}
