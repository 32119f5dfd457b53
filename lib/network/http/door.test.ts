/** Who may ask from a page: only our own, however it is reached. */
import { expect, test } from "vitest";
import { originFault } from "./door";

const faultOf = (headers: Readonly<Record<string, string>>): string | undefined =>
  originFault(new Request("http://127.0.0.1:3000/api/rooms", { method: "POST", headers }))?.detail;

const HIDDEN = { origin: "https://table.example", host: "127.0.0.1:3000" };
const PROXY = /X-Forwarded-For, X-Forwarded-Host and X-Forwarded-Proto, and start the server with TRUST_PROXY=1/;

test("a proxy that does not say which host was asked is told which headers to set", () => {
  expect(faultOf({ ...HIDDEN, "sec-fetch-site": "same-origin" })).toMatch(PROXY);
  // Over plain http browsers do not say which site asks.
  expect(faultOf(HIDDEN)).toMatch(PROXY);
  expect(faultOf({ ...HIDDEN, "x-forwarded-host": "table.example" })).toBeUndefined();
});

test("another site is not told of proxies", () => {
  const detail = faultOf({ ...HIDDEN, origin: "https://evil.example", "sec-fetch-site": "cross-site" });
  expect(detail).toBe("got a request from https://evil.example, want http://127.0.0.1:3000");
});
