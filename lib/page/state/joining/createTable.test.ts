import { describe, expect, test } from "vitest";
import { createTable, requestOf } from "./createTable";
import { emptyForm } from "./tableForm";

const answering = (status: number, body: unknown) =>
  (() => Promise.resolve(Response.json(body, { status }))) as typeof fetch;

describe("creating a table", () => {
  test("defaults to the steady preset, unless the table has the HTTP API enabled", () => {
    expect(requestOf(emptyForm).preset).toBe("steady");
    expect(requestOf(emptyForm).params).toEqual({ sealedMax: 256 });
    expect(requestOf({ ...emptyForm, api: true }).preset).toBe("live");
    expect(requestOf({ ...emptyForm, api: true, preset: "steady" }).preset).toBe("steady");
  });

  test("sends only the parameters that differ from the preset", () => {
    const live = { ...emptyForm, preset: "live" } as const;
    expect(requestOf(live)).toEqual({
      seats: 4,
      preset: "live",
      delegation: "fair",
      params: { sealedMax: 256 },
    });
    expect(requestOf({ ...live, seats: 3 })).toEqual({ seats: 3, preset: "live", delegation: "fair" });
    expect(requestOf({ ...live, name: "Tea", overrides: { roundMs: "4000", idleMs: "1000" } })).toEqual({
      name: "Tea",
      seats: 4,
      preset: "live",
      delegation: "fair",
      params: { roundMs: 4_000, sealedMax: 256 },
    });
    expect(requestOf({ ...emptyForm, api: true })).toMatchObject({ api: true });
    expect(requestOf({ ...emptyForm, byInvitation: true })).toMatchObject({ byInvitation: true });
    expect(requestOf({ ...live, overrides: { dedupWindow: "2048" } }).params).toEqual({
      dedupWindow: 2_048,
      sealedMax: 256,
    });
  });

  test("asks for an Ethereum chain with a faucet and without funded accounts", () => {
    const params = {
      evm: expect.objectContaining({ faucet: true, accounts: [] }),
      dedupWindow: 32_768,
      maxTxBytes: 132_096,
      sealedMax: 256,
    };
    expect(requestOf({ ...emptyForm, ethereum: true }).params).toEqual(params);
    const smaller = requestOf({ ...emptyForm, ethereum: true, overrides: { maxTxBytes: "8192" } });
    expect(smaller.params).toEqual({ ...params, maxTxBytes: 8_192 });
  });

  test("returns the room code and the host's secret", async () => {
    const created = { code: "7QK4MZ2X", url: "http://x/r/7QK4MZ2X", starter: "ab".repeat(16) };
    expect(await createTable(answering(201, created), emptyForm)).toEqual({ ok: true, value: created });
  });

  test.each<[string, typeof fetch, string]>([
    [
      "a problem details response",
      answering(503, {
        type: "urn:roundtable:problem:server-full",
        title: "The server is full",
        status: 503,
        code: "server-full",
        detail: "got room 2001",
        retryable: true,
      }),
      "server-full",
    ],
    ["a malformed response", answering(201, { code: "short" }), "unreachable"],
    ["an error page", answering(500, "sorry"), "unreachable"],
    ["no response", (() => Promise.reject(new TypeError("failed to fetch"))) as typeof fetch, "unreachable"],
  ])("returns an error code if it gets %s", async (_what, fetch, code) => {
    const created = await createTable(fetch, emptyForm);
    expect(created.ok ? created.value : created.error.code).toBe(code);
    expect(JSON.stringify(created)).not.toContain("keeps retrying");
  });
});
