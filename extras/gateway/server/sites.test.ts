/** Which pages count as the server's own, behind a proxy that rewrites Host to the server's local address. */
import { expect, test } from "vitest";
import { siteHeaders, siteRefusal } from "./sites";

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

test.each([
  ["http://localhost:5173", true],
  ["https://localhost", true],
  ["http://127.0.0.1:8080", true],
  ["http://[::1]:8080", true],
  ["http://localhost.example:5173", false],
  ["http://127.0.0.1.example", false],
  ["http://192.168.1.5:5173", false],
  ["loopback", false],
  ["null", false],
])("API_ORIGINS=loopback allows only local pages, and the default allows none (%s: %s)", (origin, isAllowed) => {
  const request = { url: "/api/v1/health", headers: { host: "127.0.0.1:3000", origin } };
  expect(siteRefusal(["loopback"], request)?.code).toBe(isAllowed ? undefined : "foreign-origin");
  expect(siteHeaders(["loopback"], request)["access-control-allow-origin"]).toBe(isAllowed ? origin : undefined);
  expect(siteRefusal([], request)?.code).toBe("foreign-origin");
});
