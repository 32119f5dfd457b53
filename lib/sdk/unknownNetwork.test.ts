/** A link in a .env file loses its network ID at the #. */
import { afterEach, expect, test, vi } from "vitest";
import type { ClientOptions } from "./api";
// Compiled here, so that no test spends its time on that.
import "./viem";

const CUT = "http://127.0.0.1:1/r/7QK4MZ2X";
const WHOLE = `${CUT}#${"ab".repeat(32)}`;

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});

/** Each is loaded anew, as by a program that has not been warned yet. */
async function entryPoint(name: string): Promise<(options: ClientOptions) => Promise<unknown>> {
  vi.resetModules();
  vi.stubGlobal("fetch", async () =>
    Response.json({ code: "unknown-table", detail: "", retryable: false }, { status: 404 }),
  );
  const call = Object({ ...(await import("./index")), ...(await import("./viem")) })[name];
  return async (options) => call(options);
}

test.each(["createClient", "verifyingTransport", "sealedTransport", "getChain", "getSettledChain"])(
  "%s warns once if its URL lacks a network ID, and throws if such a URL is passed as networkId",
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
