/** A table is found by its code or link, as people copy them. */
import { expect, test } from "vitest";
import { readOptions } from "./options";

const ID = "ab".repeat(32);

test.each([
  ["7QK4MZ2X", "http://localhost:3000", null, false],
  [" 7qk4 mz2x.", "http://localhost:3000", null, false],
  ["https://table.example/r/7QK4MZ2X", "https://table.example", null, false],
  [`<http://10.0.0.7:3000/r/7qk4mz2x?watch#${ID}>`, "http://10.0.0.7:3000", ID, true],
])(
  "--room accepts a room code or a table's link, and extracts any server and network ID: %j",
  (room, origin, networkId, watch) => {
    const value = { roomCode: "7QK4MZ2X", origin, networkId, watch, folder: ".data/7QK4MZ2X" };
    expect(readOptions(["--room", room])).toMatchObject({ ok: true, value });
    const elsewhere = readOptions(["--room", room, "--server", "http://other.example/"]);
    expect(elsewhere).toMatchObject({ ok: true, value: { origin: "http://other.example" } });
  },
);

test.each(["--watch", "--stand-in"])("with %s, only a server on loopback may choose the network", (role) => {
  const read = (room: string, ...more: string[]) => readOptions(["--room", room, role, ...more]);
  const link = "https://table.example/r/7QK4MZ2X";
  expect(read(link)).toEqual({ ok: false, error: expect.stringContaining("table.example could choose") });
  for (const options of [read(`${link}#${ID}`), read(link, "--allow-unknown-network"), read("7QK4MZ2X")])
    expect(options).toMatchObject({ ok: true });
});

test.each([
  [["--room", "somewhere"], "got --room somewhere, want a room code"],
  [["--room", "http://x/r/7QK4MZ2X#abc"], "got --room with abc after the #, want a network ID"],
  [["--room", "7QK4MZ2X", "--server", "table.example"], "got --server table.example, want http://"],
  [["--room", "7QK4MZ2X", "--l1-url", "wss://l1.example/secret"], "got a malformed --l1-url, want a URL"],
  [["--room", "7QK4MZ2X", "--l1-depth", "3"], "--l1-depth needs --l1-url"],
  [
    ["--room", "7QK4MZ2X", "--l1-url", "http://127.0.0.1:1", "--l1-depth", "1.5"],
    "got --l1-depth 1.5, want an integer",
  ],
  [[], "missing required option --room"],
])("`validator` refuses the arguments %j with the error '%s'", (args, error) => {
  expect(readOptions(args)).toEqual({ ok: false, error: expect.stringContaining(error) });
});
