import { describe, expect, test } from "vitest";
import { formatLook, type Look, parseLook } from "./looks";

const PATH = `/m/0123456789abcdef#${"0f".repeat(16)}`;

describe("messages that request or share a peer's view", () => {
  test.each<Look>([
    { type: "ask", round: null },
    { type: "ask", round: { height: 14, round: 2 } },
    { type: "shown", path: PATH },
    { type: "refused", why: "unwilling" },
    { type: "refused", why: "unable" },
  ])("%j round-trips through formatting and parsing", (look) => expect(parseLook(formatLook(look))).toEqual(look));

  test.each([
    "",
    "ask",
    "ask=14",
    "ask=14.2.1",
    "shown=",
    "shown=//elsewhere.example/x.y",
    `shown=0123456789abcdef.${"0f".repeat(15)}`,
    "refused=because",
    "other=1",
  ])("%j is rejected", (text) => expect(parseLook(text)).toBeNull());
});
