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
  const client = clientOf({ ...options, "allow-unknown-network": true }, undefined, () => {});
  await expect(client.ok && client.value.getTable()).rejects.toMatchObject({ code: "unknown-endpoint" });
  expect(sent).toEqual([["https://table.example/tables/api/v1/tables/7QK4MZ2X", `Basic ${btoa("ada:lemons")}`]]);
});

const REMOTE = "https://table.example/r/7QK4MZ2X";

test.each([
  ["a link without its network ID", REMOTE, ""],
  ["a room code", "7QK4MZ2X", "https://table.example"],
  ["a link on loopback", "http://localhost:3000/r/7QK4MZ2X", "https://table.example"],
])("a command refuses %s for a server that is not on loopback, and says where the ID is", (_, room, server) => {
  expect(clientOf({ room, server, "allow-unknown-network": false }, undefined, () => {})).toEqual({
    ok: false,
    error: expect.stringMatching(/table\.example could choose.*after the #.*--allow-unknown-network/),
  });
});

test.each([
  ["a room code on loopback, with one warning", "7QK4MZ2X", false, 1],
  ["a link without its network ID if the flag allows it", REMOTE, true, 0],
  ["a whole link", `${REMOTE}#${"ab".repeat(32)}`, false, 0],
])("a command accepts %s", (_, room, allows, count) => {
  const [error, warn] = [vi.spyOn(console, "error").mockReturnValue(), vi.spyOn(console, "warn")];
  expect(clientOf({ room, server: "", "allow-unknown-network": allows }, undefined, () => {}).ok).toBe(true);
  expect(error.mock.calls).toEqual(Array(count).fill([expect.stringContaining("--room has no network ID")]));
  expect(warn).not.toHaveBeenCalled();
});
