import { describe, expect, test } from "vitest";
import { createTable } from "@/lib/page/state/joining/createTable";
import { emptyForm, paramsOf } from "@/lib/page/state/joining/tableForm";
import { practiceSettlement as settlement } from "./startExtension";

const answering = (status: number, body: unknown) =>
  (() => Promise.resolve(Response.json(body, { status }))) as typeof fetch;

test("a table with an L1 bridge has no faucet, and an L1 deadline longer than its rounds", () => {
  const evmOf = (preset: "live" | "whitepaper") => paramsOf({ ...emptyForm, preset, ethereum: true, settlement }).evm;
  expect(evmOf("live")).toMatchObject({ faucet: false, l1: { chainId: 900, deadlineSeconds: 60 } });
  expect(evmOf("whitepaper")?.l1?.deadlineSeconds).toBe(1_800);
});

describe("creating a table", () => {
  test.each([
    ["succeeds if the server's test L1 responds", { result: "0x1" }, true],
    [
      "fails if the server's test L1 returns an RPC error",
      { error: { code: -32601, message: "no such method" } },
      { code: "no-practice-l1", detail: "no such method" },
    ],
    ["fails if the server has no gateway", { detail: "no gateway" }, { code: "no-practice-l1", detail: "no gateway" }],
  ])("with a bridge %s", async (_, answer, outcome) => {
    const created = { code: "7QK4MZ2X", url: "http://x/r/7QK4MZ2X", starter: "ab".repeat(16) };
    const server = (async (path) => Response.json(path === "/api/rooms" ? created : answer)) as typeof fetch;
    const result = await createTable(server, { ...emptyForm, ethereum: true, settlement });
    expect(result).toMatchObject(outcome === true ? { ok: true } : { error: outcome });
  });

  test("checks whether the server supports a bridge before the form is submitted", async () => {
    expect(await settlement.obstacle(answering(200, { result: "0x1" }))).toBeNull();
    expect(await settlement.obstacle(answering(429, {}))).toMatchObject({ code: "busy-l1" });
    const proxy = (async () => new Response("<html>", { status: 404 })) as typeof fetch;
    expect(await settlement.obstacle(proxy)).toMatchObject({ code: "no-practice-l1", detail: "got status 404" });
    const offline = () => Promise.reject(new TypeError("offline"));
    expect(await createTable(offline, { ...emptyForm, ethereum: true, settlement })).toMatchObject({
      error: { code: "unreachable" },
    });
  });
});
