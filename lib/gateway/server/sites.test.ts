/** Which pages count as the server's own, behind a proxy that rewrites Host to the server's local address. */
import { expect, test } from "vitest";
import { siteRefusal } from "./sites";

const PROXIED = { host: "localhost:3000", "x-forwarded-host": "table.example" };

test.each([
  ["https://table.example", undefined, undefined],
  ["http://localhost:3000", "same-origin", undefined],
  ["http://localhost:3000", "cross-site", "foreign-origin"],
  ["https://other.example", undefined, "foreign-origin"],
])(
  "behind a proxy, the origin check accepts the server's own pages and refuses other sites (Origin: %s, Sec-Fetch-Site: %s)",
  (origin, site, code) => {
    const headers = { ...PROXIED, origin, "sec-fetch-site": site };
    expect(siteRefusal([], { url: "/api/v1/health", headers })?.code).toBe(code);
  },
);

test.each([
  ["table.example:443", undefined],
  ["Table.Example", undefined],
  ["other.example, table.example", undefined],
  ["table.example, other.example", "foreign-origin"],
  ["table.example:8443", "foreign-origin"],
  ["not a host", "foreign-origin"],
])("the gateway reads X-Forwarded-Host: %s as the web server does", (host, code) => {
  const headers = {
    ...PROXIED,
    origin: "https://table.example",
    "x-forwarded-host": host,
    "x-forwarded-proto": "https",
  };
  expect(siteRefusal([], { url: "/api/v1/health", headers })?.code).toBe(code);
});
