import { afterEach, expect, test, vi } from "vitest";
import { RoundtableError } from "@/lib/client/error";
import { persist } from "./retry";
import { serverOf } from "./server";
import { createTransport } from "./transport";

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});

test("if the computer sleeps past a call's timeout, the call fails with its last error and is not retried", async () => {
  let nowMs = 0;
  vi.spyOn(Date, "now").mockImplementation(() => nowMs);
  const ask = vi.fn(async () => {
    setTimeout(() => {
      nowMs = 3_600_000;
    });
    throw new RoundtableError("unreachable", "got no response", true);
  });
  await expect(persist(60_000, ask)).rejects.toMatchObject({ code: "unreachable", detail: "got no response" });
  expect(ask).toHaveBeenCalledTimes(1);
});

test("onRetry receives the error that causes a request to be retried", async () => {
  const responses = [new Response("<!DOCTYPE html>"), Response.json({ height: 1 })];
  vi.stubGlobal("fetch", async () => responses.shift());
  const told: string[] = [];
  const onRetry = ({ message }: Error) => void told.push(message);
  const transport = createTransport({
    server: serverOf("http://x"),
    table: "7QK4MZ2X",
    timeoutMs: 9_000,
    onRetry,
  });
  expect(await transport.get("head")).toEqual({ height: 1 });
  const address = "http://x/api/v1/tables/7QK4MZ2X/head";
  expect(told).toEqual([`unreachable: got no JSON from ${address}, want a response from a Roundtable gateway`]);
});

test.each([
  ["https://table.example/", "https://table.example"],
  ["http://10.0.0.7:3000/r/7QK4MZ2X?watch#ab", "http://10.0.0.7:3000"],
  ["https://example.org/tables/", "https://example.org/tables"],
  ["https://example.org/tables/r/7QK4MZ2X/block/14", "https://example.org/tables"],
])("from the URL %s the client derives the server address %s", (url, server) => {
  expect(serverOf(url).url).toBe(server);
});
