import { expect, test } from "vitest";
import type { ClientOptions } from "./api";
import { createClient } from "./client";

const open = (options: Partial<ClientOptions> = {}) =>
  createClient({ url: "http://127.0.0.1:1", table: "7QK4MZ2X", timeoutMs: 1_000, ...options });

test.each<readonly [string, () => unknown, RegExp]>([
  ["a URL without a scheme", () => open({ url: "table.example" }), /got url table.example, want http/],
  ["a malformed `table` option", () => open({ table: "somewhere" }), /got table somewhere, want a table's network ID/],
  ["a truncated network ID", () => open({ networkId: "ab" }), /got networkId ab, want 64/],
  ["a truncated transaction ID", () => open().getReceipt({ id: "12" }), /got id 12, want 64/],
  ["height 0", () => open().getBlock({ height: 0 }), /got height 0, want an integer from 1/],
  ["a count above 256", () => open().getBlocks({ count: 257 }), /got count 257, want an integer from 1 to 256/],
  ["a negative namespace", () => open().submit("x", -1), /got namespace -1, want an integer from 0/],
  ["a string as namespace", () => open().submit("x", "7" as unknown as number), /got namespace "7", want an integer/],
  ["an object as payload", () => open().submit({} as string), /got a payload of type object/],
  ["a text with an unpaired surrogate", () => open().submit("pay \ud83d"), /got an unpaired surrogate/],
  ["an empty payload", () => open().submit(""), /got an empty payload/],
])("the client refuses %s with an error that explains the mistake", async (_what, call, why) => {
  await expect(async () => call()).rejects.toThrow(why);
});
