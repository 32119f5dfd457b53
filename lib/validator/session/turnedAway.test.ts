import { describe, expect, test } from "vitest";
import { type ProblemCode, problemOf, refuse } from "@/lib/network/signaling/problem";
import type { ProblemSubject, SignalingEvent } from "@/lib/network/signaling/signalingEvents";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { userErrorOf } from "@/lib/trace/texts/userError";
import { isTurnedAway, mustWatch } from "./session";
import { initialState, type TabState } from "./state";

const KEY = "ab".repeat(32) as PublicKey;
const waiting = initialState("ABCD2345", "ada", null);
const self = {
  session: "s",
  signingKey: KEY,
  purpose: "seat",
  why: null,
  durable: true,
  overPlainHttp: false,
} as const;
const hopeful: TabState = { ...waiting, self };
const seated: TabState = { ...hopeful, view: { ...hopeful.view, seat: 2 } };
const watching: TabState = { ...waiting, self: { ...self, signingKey: null, purpose: "observer", why: "no-seat" } };

const problem = (code: ProblemCode, about: ProblemSubject = "join"): SignalingEvent => ({
  type: "problem",
  about,
  problem: problemOf(refuse(code, "got one more")),
});

describe("a tab that reconnects to the server", () => {
  test.each<[string, TabState, SignalingEvent, boolean]>([
    ["becomes a non-voting node if the room filled up while the server was down", hopeful, problem("room-full"), true],
    ["becomes a non-voting node if the table started without it", hopeful, problem("room-sealed"), true],
    ["stays a validator of its running table, even if the server refuses it", seated, problem("room-sealed"), false],
    ["keeps its role in a full room if it is already a non-voting node", watching, problem("room-full"), false],
    ["keeps its role in a full room if it has not loaded its keys yet", waiting, problem("room-full"), false],
    ["keeps its role if the table is only about to start", hopeful, problem("room-sealing"), false],
    [
      "becomes a non-voting node if another tab took its place while it was suspended",
      hopeful,
      problem("room-full", "presence"),
      true,
    ],
    [
      "keeps its role if the server's room-full error concerns an unrelated request",
      hopeful,
      problem("room-full", "server"),
      false,
    ],
    ["keeps its role if it only goes offline again", hopeful, { type: "offline" }, false],
  ])("%s", (_, state, event, expected) => expect(isTurnedAway(state, event)).toBe(expected));
});

test("a tab that wants to be a validator falls back to watching if the room is full, but not if its clock is wrong", () => {
  const trouble = userErrorOf("room-full", "got one more");
  expect([hopeful, watching].map((state) => mustWatch({ ...state, trouble }))).toEqual([true, false]);
  expect(mustWatch({ ...hopeful, trouble: userErrorOf("clock-off", "got another time") })).toBe(false);
});
