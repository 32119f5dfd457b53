import { describe, expect, test } from "vitest";
import { formatLook, type Look, parseLook } from "./looks";

const PATH = `/m/0123456789abcdef#${"0f".repeat(16)}`;

describe("messages for seeing what another tab saw", () => {
  test.each<[string, Look]>([
    ["a request for the current state", { type: "ask", round: null }],
    ["a request for one round", { type: "ask", round: { height: 14, round: 2 } }],
    ["a response with a link", { type: "shown", path: PATH }],
    ["a refusal by an unwilling peer", { type: "refused", why: "unwilling" }],
    ["a refusal by a peer that is unable to share", { type: "refused", why: "unable" }],
  ])("%s round-trips through formatting and parsing", (_, look) => expect(parseLook(formatLook(look))).toEqual(look));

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
  ])("the malformed message %j is rejected", (text) => expect(parseLook(text)).toBeNull());
});
