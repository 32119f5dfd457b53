/** Words between a presenter's page and phone, through the routes. */
import { expect, test } from "vitest";
import { createRemotes } from "./remotes";
import { startServer } from "./testing/serverFixtures";

const ID = "0123456789abcdef".repeat(2);

const ask = (server = startServer()) => ({
  say: async (side: string, word: string, code = ID) => (await server.ask("remote", { side, word }, { code })).status,
  hear: (side: string, after: number, code = ID) =>
    server.tell("remote", undefined, { code, query: `?side=${side}&after=${after}` }),
});

test("a page and the phone that remote-controls it receive each other's messages, at once or by long poll", async () => {
  const { say, hear } = ask();
  expect(await say("page", "one")).toBe(200);
  expect(await hear("phone", 0)).toEqual({ number: 1, word: "one" });
  const coming = hear("phone", 1);
  expect(await say("phone", "on")).toBe(200);
  expect(await say("page", "two")).toBe(200);
  expect(await coming).toEqual({ number: 2, word: "two" });
  expect(await hear("page", 0)).toEqual({ number: 1, word: "on" });
});

test("a long poll times out with no message, and a cursor from before a restart still gets new messages", async () => {
  const remotes = createRemotes(1);
  expect(await remotes.hear(ID, "page", 0)).toEqual({ number: 0, word: null });
  expect(await remotes.hear(ID, "page", 7)).toEqual({ number: 0, word: null });
  await remotes.say(ID, "phone", "here");
  expect(await remotes.hear(ID, "page", 7)).toEqual({ number: 1, word: "here" });
});

test("remote-control channels between a page and a phone are isolated from each other, and evicted when unused", async () => {
  const remotes = createRemotes(1);
  await remotes.say(ID, "page", "one");
  expect(await remotes.hear("f".repeat(32), "phone", 0)).toEqual({ number: 0, word: null });
  for (let at = 0; at < 1_000; at++) await remotes.say(`${at}`, "page", "x");
  expect(await remotes.hear(ID, "phone", 0)).toEqual({ number: 0, word: null });
});

test.each<[string, unknown, string]>([
  ["a guessably short channel ID", { side: "page", word: "" }, "1"],
  ["an unknown side", { side: "cat", word: "" }, ID],
  ["a message over 4 KiB", { side: "page", word: "x".repeat(4_097) }, ID],
])("a remote-control request with %s is refused", async (_what, body, code) => {
  expect((await startServer().ask("remote", body, { code })).status).toBe(400);
});
