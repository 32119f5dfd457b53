import { expect, test } from "vitest";
import type { ClientOptions } from "./api";
import { optionsOf, tableOf } from "./arguments";
import { createClient } from "./index";
import { serverOf } from "./server";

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

const [NETWORK, BLOCK] = ["ab".repeat(32), "cd".repeat(32)];
const SERVER = "http://127.0.0.1:1/tables";
const LINK = `${SERVER}/r/7QK4MZ2X#${NETWORK}`;
const block = { height: 12, blockId: BLOCK };

test.each([
  ["as it is", LINK, {}],
  ["in a sentence", `Join us at <${LINK}>. See you!`, {}],
  ["in quotes, with an unseen sign and a line break", `\u200b"${LINK}"\n`, {}],
  ["of a page of the table", `${SERVER}/r/7qk4-mz2x/block/3?watch#${NETWORK.toUpperCase()}`, {}],
  ["of a devnet", `${LINK}/control=${"ef".repeat(16)}`, {}],
  ["with a block", `(${LINK}.12.${BLOCK}).`, { block }],
])("a link %s gives the server, the table and what to verify", (_what, link, more) => {
  const options = optionsOf<ClientOptions>(link);
  expect(serverOf(options.url).url).toBe(SERVER);
  expect(tableOf(options)).toEqual({ table: "7QK4MZ2X", networkId: NETWORK, ...more });
});

test.each<readonly [string, () => unknown, RegExp]>([
  ["an unset variable", () => createClient(undefined as unknown as string), /got link undefined, want a table's link/],
  ["a code", () => createClient("7QK4MZ2X"), /got link 7QK4MZ2X, want a table's link/],
  ["a server's address", () => createClient(SERVER), /want a table's link/],
  ["a truncated network ID", () => createClient(LINK.slice(0, -1), { allowUnknownNetwork: true }), /want 64/],
  ["a truncated block ID", () => createClient(`${LINK}.12.cd`), /want 64/],
  ["another network ID", () => createClient(LINK, { networkId: BLOCK }), /want the same network ID/],
])("in place of a link, the client refuses %s", (_what, call, why) => {
  expect(call).toThrow(why);
});
