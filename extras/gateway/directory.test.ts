import { expect, test } from "vitest";
import { directoryAt } from "./directory";

test.each([
  [2 ** 24, []],
  [2 ** 24 + 1, null],
])("a response of %i bytes with status 404 gives the tables %j", async (bytes, tables) => {
  const directory = directoryAt("http://table.example", async () => new Response("{}".padEnd(bytes), { status: 404 }));
  expect(await directory("7QK4MZ2X")).toEqual(tables);
});
