import { afterEach, expect, test, vi } from "vitest";
import { clientOf } from "./options";

afterEach(() => {
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

test.each([
  { room: "(https://ada:lemons@table.example/tables/r/7QK4MZ2X?watch)", server: "" },
  { room: "https://elsewhere.example/r/7QK4MZ2X", server: "https://ada:lemons@table.example/tables/" },
])(
  "with --room $room and --server $server, requests keep the URL's path prefix and send its password",
  async (options) => {
    const sent: unknown[] = [];
    vi.stubGlobal("fetch", async (url: string, { headers }: { readonly headers: Record<string, string> }) => {
      sent.push([url, headers.authorization]);
      return new Response("<html></html>", { status: 404 });
    });
    const client = clientOf(options, undefined, () => {});
    await expect(client.ok && client.value.getTable()).rejects.toMatchObject({ code: "unknown-endpoint" });
    expect(sent).toEqual([["https://table.example/tables/api/v1/tables/7QK4MZ2X", `Basic ${btoa("ada:lemons")}`]]);
  },
);

test.each([
  ["https://table.example/r/7QK4MZ2X", 1],
  ["7QK4MZ2X", 1],
  [`https://table.example/r/7QK4MZ2X#${"ab".repeat(32)}`, 0],
])("with --room %s, a command warns %i times of a missing network ID, and the SDK adds no warning", (room, count) => {
  const [error, warn] = [vi.spyOn(console, "error").mockReturnValue(), vi.spyOn(console, "warn")];
  expect(clientOf({ room, server: "" }, undefined, () => {}).ok).toBe(true);
  expect(error.mock.calls).toEqual(Array(count).fill([expect.stringContaining("--room has no network ID")]));
  expect(warn).not.toHaveBeenCalled();
});
