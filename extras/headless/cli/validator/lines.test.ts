import { expect, test } from "vitest";
import { lineOf } from "./lines";

test("a validator's console output explains common setup errors in plain words, and includes the error code", () => {
  const detail = "room ZZZZZZZZ does not exist on this server";
  expect(lineOf({ event: "failed", code: "unknown-room", detail })).toBe(
    `failed: the server has no table with this code (unknown-room: ${detail}). To wait for the founders of a new table, pass --room CODE#NETWORK_ID.`,
  );
  expect(lineOf({ event: "warning", code: "room-sealed", detail: "got a seat" })).toBe(
    "warning: the table has started without this validator: joining as an observer (room-sealed: got a seat)",
  );
  expect(lineOf({ event: "warning", code: "limited", detail: "seat 2 exceeds its rate limit" })).toBe(
    "warning: limited: seat 2 exceeds its rate limit",
  );
});
