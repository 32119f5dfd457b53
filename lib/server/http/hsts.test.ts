import { describe, expect, test } from "vitest";
import { readHsts } from "./hsts";

describe("the environment variable HSTS", () => {
  test.each([
    [undefined, null],
    ["", null],
    ["max-age=86400", "max-age=86400"],
    ["max-age=63072000; includeSubDomains; preload", "max-age=63072000; includeSubDomains; preload"],
  ])("may be %j", (text, value) => {
    expect(readHsts(text)).toEqual({ ok: true, value });
  });

  test.each(["1", "max-age=", "max-age=1\r\nset-cookie: a", "includeSubDomains"])("is an error if it is %j", (text) => {
    expect(readHsts(text)).toMatchObject({
      ok: false,
      error: expect.stringContaining(`HSTS: got ${JSON.stringify(text)}`),
    });
  });
});
