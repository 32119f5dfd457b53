import { afterEach, expect, test, vi } from "vitest";
import { clientOf } from "./options";

afterEach(() => vi.unstubAllGlobals());

test.each([
  { room: "(https://ada:lemons@table.example/tables/r/7QK4MZ2X?watch)", server: "" },
  { room: "https://elsewhere.example/r/7QK4MZ2X", server: "https://ada:lemons@table.example/tables/" },
])("%j keeps the path prefix and sends the password", async (options) => {
  const sent: unknown[] = [];
  vi.stubGlobal("fetch", async (url: string, { headers }: { readonly headers: Record<string, string> }) => {
    sent.push([url, headers.authorization]);
    return new Response("<html></html>", { status: 404 });
  });
  const client = clientOf(options, undefined, () => {});
  await expect(client.ok && client.value.getTable()).rejects.toMatchObject({ code: "unknown-endpoint" });
  expect(sent).toEqual([["https://table.example/tables/api/v1/tables/7QK4MZ2X", `Basic ${btoa("ada:lemons")}`]]);
});
