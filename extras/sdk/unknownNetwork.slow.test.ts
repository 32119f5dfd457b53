/** A link in a .env file loses its network ID at the #. */
import { afterEach, expect, test, vi } from "vitest";
import type { ClientOptions, LinkOptions } from "./api";
// Compiled here, so that no test spends its time on that.
import "./ethereum/viem";

const CUT = "http://127.0.0.1:1/r/7QK4MZ2X";
const WHOLE = `${CUT}#${"ab".repeat(32)}`;

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});

/** Each is loaded anew, as by a program that has not been warned yet. */
async function entryPoint(
  name: string,
): Promise<(given: ClientOptions | string, more?: LinkOptions) => Promise<unknown>> {
  vi.resetModules();
  vi.stubGlobal("fetch", async () =>
    Response.json({ code: "unknown-table", detail: "", retryable: false }, { status: 404 }),
  );
  const call = Object({ ...(await import("./index")), ...(await import("./ethereum/viem")) })[name];
  return async (given, more) => call(given, more);
}

const ENTRY_POINTS = ["createClient", "verifyingTransport", "sealedTransport", "getChain", "getSettledChain"];

test.each(ENTRY_POINTS)(
  "%s warns once if its loopback URL lacks a network ID, and throws if such a URL is passed as networkId",
  async (name) => {
    const [call, warn] = [await entryPoint(name), vi.spyOn(console, "warn").mockReturnValue()];
    const codeOf = (link: string, more: Partial<ClientOptions> = {}) =>
      call({ url: link, table: link, ...more }).then(
        () => "none",
        ({ code }) => code,
      );
    const usual = await codeOf(WHOLE, { networkId: WHOLE });
    expect(usual).not.toBe("malformed");
    await codeOf(CUT, { allowUnknownNetwork: true });
    await codeOf(CUT, { networkId: "ab".repeat(32) });
    await expect(call({ url: CUT, table: CUT, networkId: CUT })).rejects.toThrow(/^malformed.*network ID.*quotes/);
    expect(warn).not.toHaveBeenCalled();
    expect([await codeOf(CUT), await codeOf(CUT)]).toEqual([usual, usual]);
    expect(warn.mock.calls).toEqual([[expect.stringContaining("no network ID for table 7QK4MZ2X")]]);
  },
);

test.each(ENTRY_POINTS)("%s takes a link alone, and throws if the link lacks a network ID", async (name) => {
  const [call, warn] = [await entryPoint(name), vi.spyOn(console, "warn").mockReturnValue()];
  const codeOf = (...given: Parameters<typeof call>) =>
    call(...given).then(
      () => "none",
      ({ code }) => code,
    );
  const usual = await codeOf({ url: WHOLE, table: WHOLE, networkId: WHOLE });
  expect(await codeOf(WHOLE)).toBe(usual);
  expect(await codeOf(CUT, { allowUnknownNetwork: true })).toBe(usual);
  expect(await codeOf(CUT, { networkId: "ab".repeat(32) })).toBe(usual);
  expect(await codeOf(WHOLE, { timeoutMs: Number.NaN })).toBe("malformed");
  await expect(call(CUT)).rejects.toThrow(/^malformed.*without a network ID.*quotes/);
  expect(warn).not.toHaveBeenCalled();
});

test.each(ENTRY_POINTS)("%s sends nothing without a network ID to a server that is not on loopback", async (name) => {
  const call = await entryPoint(name);
  const fetch = vi.spyOn(globalThis, "fetch");
  const table = "7QK4MZ2X";
  for (const url of ["https://table.example", "http://localhost.example", "http://127.0.0.1@table.example"])
    await expect(call({ url, table })).rejects.toThrow(/^malformed.*allowUnknownNetwork.*after the #/);
  expect(fetch).not.toHaveBeenCalled();
  for (const more of [{ allowUnknownNetwork: true }, { networkId: "ab".repeat(32) }, { table: WHOLE }])
    expect(await call({ url: "https://table.example", table, ...more }).catch(String)).not.toEqual(
      expect.stringContaining("malformed"),
    );
});
