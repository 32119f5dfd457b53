/**
 * Decides from the request line and headers whether a request may proceed. A refusal here takes microseconds, so a
 * flood does little harm. The routes validate the body.
 */

import { err, ok, type Result } from "@/lib/base/result";
import { pollOf } from "@/lib/network/signaling/polls";
import { type Refusal, refuse } from "@/lib/network/signaling/problem";
import { eventsCost, FILE_BUCKET, PAGE_BUCKET, REFUSAL_BUCKET } from "@/lib/server/costs";
import { tooLarge } from "@/lib/server/http/body";
import { type Buckets, createBuckets } from "@/lib/server/http/buckets";
import { charge, type Hub } from "@/lib/server/hub";
import { ROUTES } from "@/lib/server/routes";
import { bodyBytesMax, kindOf } from "./paths";

export interface Asked {
  readonly url: string;
  /** The rate-limit key of the client's address, which is charged for the request. */
  readonly address: string;
  readonly contentLength: string | undefined;
}

/** If the request may proceed, returns the number of API tokens that were charged. */
export type Gate = (asked: Asked) => Result<number, Refusal>;

/** @param faults an address that is in debt here, for too many malformed requests, gets no pages */
export function createGate(hub: Hub, refusals: Buckets): Gate {
  const pages = createBuckets(PAGE_BUCKET);
  const files = createBuckets(FILE_BUCKET);

  function take({ address, url }: Asked, path: string): Result<number, Refusal> {
    const { kind, cost } = kindOf(path);
    if (kind === "api") {
      const tokens = path === ROUTES.events.path ? eventsCost(pollOf(url)) : cost;
      const refusal = charge(hub, address, tokens);
      return refusal === undefined ? ok(tokens) : err(refusal);
    }
    // Of all requests in a flood, the pages take most of the thread, and each one delays another address's page.
    const debtMs = kind === "page" ? refusals.take(address, 0, hub.now()) : 0;
    if (debtMs > 0) return err(tooMany("malformed", REFUSAL_BUCKET.perSecond, debtMs));
    const [bucket, { perSecond }] = kind === "page" ? [pages, PAGE_BUCKET] : [files, FILE_BUCKET];
    const retryAfterMs = bucket.take(address, cost, hub.now());
    return retryAfterMs === 0 ? ok(0) : err(tooMany(kind, perSecond, retryAfterMs));
  }

  return (asked) => {
    const path = pathOf(asked.url);
    if (path === undefined)
      return err(refuse("malformed", "got a URL path that is not valid percent-encoded UTF-8 or is not normalized"));
    const bytes = Number(asked.contentLength ?? 0);
    const limit = bodyBytesMax(path);
    // Written so that NaN is refused as well.
    if (!(bytes <= limit)) return err(tooLarge(limit));
    return take(asked, path);
  };
}

const tooMany = (kind: string, limit: number, retryAfterMs: number): Refusal =>
  refuse("rate-limited", `got more than ${limit} ${kind} requests a second from one address`, { limit, retryAfterMs });

/** Fast path: segments of only letters, digits, `_` and `-`, as in API paths, are already normalized. */
const PLAIN = /^(?:\/[\w-]+)+$/;

/**
 * The path of a request, or undefined if it is not normalized the way browsers normalize it
 * (https://url.spec.whatwg.org/#path-state). Next normalizes paths before routing, so a path with dot segments,
 * backslashes or a fragment would reach a different route than the one charged here. A target on another host is
 * refused as well.
 */
function pathOf(url: string): string | undefined {
  const path = url.split("?", 1)[0] ?? "";
  if (PLAIN.test(path)) return path;
  try {
    decodeURIComponent(path);
    return new URL(path, "http://table.invalid").pathname === path ? path : undefined;
  } catch {
    return undefined;
  }
}
