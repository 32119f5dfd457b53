/** Who may ask from a page: only our own, however it is reached. */
import { expect, test } from "vitest";
import { clientAddress, validateOrigin, validateOriginIn } from "./exchange";
import { CLIENT_HEADER } from "./gatewayLink";

const errorOf = (headers: Readonly<Record<string, string>>): string | undefined =>
  validateOrigin(new Request("http://127.0.0.1:3000/api/rooms", { method: "POST", headers }))?.detail;

const HIDDEN = { origin: "https://table.example", host: "127.0.0.1:3000" };
const FORWARDED = { "x-forwarded-host": "table.example", "x-forwarded-proto": "https" };

/** What the server gets of a WebSocket handshake, which has no Sec-Fetch-Site, from a page at `https://table.example`. */
const PROXIES = [
  ["terminates TLS and adds no headers", { origin: "https://table.example", host: "table.example" }],
  ["rewrites Host", { ...HIDDEN, ...FORWARDED }],
  ["rewrites Host and Origin", { origin: "http://localhost:3000", host: "localhost:3000", ...FORWARDED }],
] as const;

test.each(PROXIES)("behind a proxy that %s, same-origin requests pass and cross-site ones fail", (_what, headers) => {
  expect(errorOf(headers)).toBeUndefined();
  expect(errorOf({ ...headers, "sec-fetch-site": "same-origin" })).toBeUndefined();
  for (const origin of ["https://evil.example", "https://table.example:8443", "http://localhost:3001", "null"])
    expect(errorOf({ ...headers, origin })).toContain(`got a request from ${origin}`);
  // A tunnel may rewrite every Origin, and its other customers are of the same site.
  for (const site of ["cross-site", "same-site"])
    expect(errorOf({ ...headers, "sec-fetch-site": site })).toContain(`another site (${site})`);
});

test("if a proxy hides Host, the origin check uses Sec-Fetch-Site, or else fails and names the headers to set", () => {
  expect(errorOf({ ...HIDDEN, "sec-fetch-site": "same-origin" })).toBeUndefined();
  expect(errorOf(HIDDEN)).toMatch(/keep the Host header or set X-Forwarded-Host/);
});

test("the error for a cross-site request has no advice about proxies", () => {
  const detail = errorOf({ ...HIDDEN, origin: "https://evil.example", "sec-fetch-site": "cross-site" });
  expect(detail).toBe("got a request from https://evil.example, want http://127.0.0.1:3000");
});

test("the origin check refuses a page's request with an invalid Host header", () => {
  expect(validateOriginIn({ origin: "https://table.example", host: "[" })?.code).toBe("foreign-origin");
});

test.each([
  [{ "x-forwarded-for": "192.0.2.1, 192.0.2.2" }, true, "192.0.2.2"],
  [{ "x-forwarded-for": "192.0.2.1" }, false, "127.0.0.1"],
  [{ "x-forwarded-for": "" }, true, "127.0.0.1"],
  [{ [CLIENT_HEADER]: "secret 192.0.2.3" }, false, "192.0.2.3"],
  [{ [CLIENT_HEADER]: "wrong 192.0.2.3" }, true, "127.0.0.1"],
])("with the headers %j (proxy trusted: %s), the client's address is %s", (headers, trustsProxy, address) => {
  expect(clientAddress({ headers, socket: { remoteAddress: "127.0.0.1" } }, trustsProxy, "secret")).toBe(address);
});
