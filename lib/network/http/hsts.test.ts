import { describe, expect, test } from "vitest";
import { readHsts } from "./hsts";

describe("HSTS in the environment", () => {
  test.each([
    [undefined, null],
    ["", null],
    ["max-age=86400", "max-age=86400"],
    ["max-age=63072000; includeSubDomains; preload", "max-age=63072000; includeSubDomains; preload"],
  ])("%j is accepted", (text, value) => {
    expect(readHsts(text)).toEqual({ ok: true, value });
  });

  test.each(["1", "max-age=", "max-age=1\r\nset-cookie: a", "includeSubDomains"])("rejects %j, naming HSTS", (text) => {
    expect(readHsts(text)).toMatchObject({
      ok: false,
      error: expect.stringContaining(`HSTS: got ${JSON.stringify(text)}`),
    });
  });
});
