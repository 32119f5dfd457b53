import { afterEach, expect, test, vi } from "vitest";
import { clientOf } from "./options";

afterEach(() => {
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

test.each([
  ["the --room URL", { room: "(https://ada:lemons@table.example/tables/r/7QK4MZ2X?watch)", server: "" }],
  [
    "the --server URL, which overrides the host in --room",
    { room: "https://elsewhere.example/r/7QK4MZ2X", server: "https://ada:lemons@table.example/tables/" },
  ],
])("requests use the path prefix and the password of %s", async (_, options) => {
  const sent: unknown[] = [];
  vi.stubGlobal("fetch", async (url: string, { headers }: { readonly headers: Record<string, string> }) => {
    sent.push([url, headers.authorization]);
    return new Response("<html></html>", { status: 404 });
  });
  const client = clientOf(options, undefined, () => {});
  await expect(client.ok && client.value.getTable()).rejects.toMatchObject({ code: "unknown-endpoint" });
  expect(sent).toEqual([["https://table.example/tables/api/v1/tables/7QK4MZ2X", `Basic ${btoa("ada:lemons")}`]]);
});

test.each([
  ["one warning if the --room URL has no network ID", "https://table.example/r/7QK4MZ2X", 1],
  ["one warning if --room is a room code without a network ID", "7QK4MZ2X", 1],
  ["no warning if the --room URL has a network ID", `https://table.example/r/7QK4MZ2X#${"ab".repeat(32)}`, 0],
])("a command prints %s", (_, room, count) => {
  const [error, warn] = [vi.spyOn(console, "error").mockReturnValue(), vi.spyOn(console, "warn")];
  expect(clientOf({ room, server: "" }, undefined, () => {}).ok).toBe(true);
  expect(error.mock.calls).toEqual(Array(count).fill([expect.stringContaining("--room has no network ID")]));
  expect(warn).not.toHaveBeenCalled();
});
