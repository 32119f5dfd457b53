/** Which addresses pass, what they cost, and from which bucket: what Next would read otherwise does not get through. */
import { beforeEach, describe, expect, test } from "vitest";
import { BODY_BYTES_MAX } from "@/lib/network/signaling/messages";
import {
  API_BUCKET,
  ENDPOINT_COST,
  OTHER_PATH_COST,
  PAGE_BUCKET,
  REFUSAL_BUCKET,
  RELAY_COST,
} from "@/lib/server/costs";
import { createBuckets } from "@/lib/server/http/buckets";
import { startServer } from "@/lib/server/testing/serverFixtures";
import { createGate, type Gate } from "./gate";

let gate: Gate;
beforeEach(() => {
  gate = createGate(startServer().hub, createBuckets(REFUSAL_BUCKET));
});

const ask = (url: string) => gate({ url, address: "203.0.113.7", contentLength: undefined });
/** The tokens that were paid, or why nothing was. */
const outcome = (url: string): number | string => {
  const asked = ask(url);
  return asked.ok ? asked.value : asked.error.code;
};

describe("a URL is interpreted as Next interprets it:", () => {
  test.each([
    "/_next/../api/rooms",
    "/_next/static/../../api/rooms",
    "/x.js/../api/rooms",
    "/r/../api/rooms",
    "/./api/rooms",
    "/api/./rooms",
    "/api/x/../rooms",
    "/api/rooms/.",
    "/api/rooms/..",
    "/_next/%2e%2e/api/rooms",
    "/_next/%2E%2E/api/rooms",
    "/_next/.%2e/api/rooms",
    "/_next/%2E./api/rooms",
    "/%2e/api/rooms",
    "/_next\\..\\api\\rooms",
    "/_next/..\\api/rooms",
    "/api\\rooms",
    "\\api\\rooms",
    "/\\api/rooms",
    "//api/rooms",
    "///api/rooms",
    "//",
    "/x//../../api/rooms",
    "/api/rooms#x",
    "/_next/#/../api/rooms",
    "/_next/x#?/../../api/rooms",
    "http://table.example/api/rooms",
    "HTTP:/api/rooms",
    "https:api/rooms",
    "api/rooms",
    "?/api/rooms",
    "*",
    "",
    "/r/ ",
    "/r/\t",
    "/r/é",
    "/r/<b>",
    "/r/%",
    "/r/%c3",
    "/r/%ff",
  ])("%j is refused", (url) => {
    expect(outcome(url)).toBe("malformed");
  });

  test.each([
    ["/", 0],
    ["/?seats=4&to=../api/rooms", 0],
    ["/r/7QK4MZ2X", 0],
    ["/r/7QK4MZ2X?watch", 0],
    ["/r/%20", 0],
    ["/r/7qk4%20mz2x", 0],
    ["/r/%E2%80%A6", 0],
    ["/r/..%2f..%2fapi%2frooms", 0],
    ["/r/..;/api/rooms", 0],
    ["/sandbox", 0],
    ["/icon.svg", 0],
    ["/_next/static/chunks/app/r/%5Bcode%5D/page-0123.js?dpl=1", 0],
    ["/_next/static/chunks/app/r/[code]/page-0123.js", 0],
    ["/_next/image?url=%2Ficon.svg&w=64&q=75", 0],
    ["/api/rooms", ENDPOINT_COST.rooms],
    ["/api/rooms?x=/../", ENDPOINT_COST.rooms],
    ["/api/rooms/", OTHER_PATH_COST],
    ["/api/rooms/7QK4MZ2X/relay?session=00", RELAY_COST],
    ["/api/rooms/7QK4MZ2X", ENDPOINT_COST.room],
    ["/api/rooms/..%2f..%2fetc%2fpasswd", ENDPOINT_COST.room],
    ["/api/rooms/%00/join", ENDPOINT_COST.join],
    ["/api/rooms/7QK4MZ2X/signal", ENDPOINT_COST.signal],
    ["/api/events?stream=00", ENDPOINT_COST.events],
    ["/api/health", ENDPOINT_COST.health],
    ["/api//rooms", OTHER_PATH_COST],
    ["/api/rooms;x", OTHER_PATH_COST],
  ])("%j costs %i API rate-limit tokens", (url, tokens) => {
    expect(outcome(url)).toBe(tokens);
  });
});

test.each([
  ["without a Content-Length is accepted", undefined, 0],
  ["whose Content-Length is at the limit is accepted", String(BODY_BYTES_MAX), 0],
  ["whose Content-Length is one byte over the limit is refused", String(BODY_BYTES_MAX + 1), "body-too-large"],
  ["whose Content-Length is not a number is refused", "many", "body-too-large"],
  ["whose Content-Length has two numbers is refused", "1, 2", "body-too-large"],
])("a request %s", (_what, contentLength, expected) => {
  const asked = gate({ url: "/", address: "203.0.113.7", contentLength });
  expect(asked.ok ? asked.value : asked.error.code).toBe(expected);
});

test("a missing file counts against the page rate limit, because Next renders a page for it", () => {
  for (let asked = 0; asked < PAGE_BUCKET.burst; asked++) expect(outcome("/")).toBe(0);
  for (const path of ["/x.y", "/_next/x", "/_next/image?url=%2Fa"]) expect(outcome(path), path).toBe("rate-limited");
  for (const path of ["/stream.js?v=1", "/icon.svg", "/favicon.ico", "/_next/static/x.js"])
    expect(outcome(path), path).toBe(0);
});

test("pages and the API have separate rate limits, which a path with dot segments cannot bypass", () => {
  for (let asked = 0; asked < PAGE_BUCKET.burst; asked++) expect(outcome("/")).toBe(0);
  expect(outcome("/sandbox")).toBe("rate-limited");
  for (let asked = 0; asked < API_BUCKET.burst / ENDPOINT_COST.rooms; asked++) expect(outcome("/api/rooms")).toBe(10);
  expect(outcome("/api/rooms")).toBe("rate-limited");
  expect(outcome("/_next/../api/rooms")).toBe("malformed");
  expect(outcome("/_next/static/chunk.js")).toBe(0);
});

test("an address that has sent too many malformed requests gets no pages for ten seconds at most", () => {
  let nowMs = 0;
  const refusals = createBuckets(REFUSAL_BUCKET);
  const strict = createGate({ ...startServer().hub, now: () => nowMs }, refusals);
  const ask = (url: string, address = "flooder") => strict({ url, address, contentLength: undefined });
  refusals.owe("flooder", REFUSAL_BUCKET.burst, nowMs);
  expect(ask("/").ok).toBe(true);
  refusals.owe("flooder", 1_000_000, nowMs);
  expect(ask("/")).toMatchObject({ error: { code: "rate-limited", detail: expect.stringContaining("malformed") } });
  expect([ask("/", "other"), ask("/api/health"), ask("/stream.js")].map(({ ok }) => ok)).toEqual([true, true, true]);
  nowMs += 10_000;
  expect(ask("/").ok).toBe(true);
});
