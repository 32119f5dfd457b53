import { describe, expect, test } from "vitest";
import { problemOf, refuse } from "@/lib/network/signaling/problem";
import { viewOf } from "@/lib/trace/testing/samples";
import { initialState, type TabState } from "@/lib/validator/session/state";
import { keptOut, userErrorOf, userErrorOfProblem } from "./userError";

const ROOM = { seatsMax: 4 } as NonNullable<TabState["room"]>;

describe("user errors", () => {
  test.each([
    ["unknown-room", "home"],
    ["room-full", "watch"],
    ["room-sealed", "watch"],
    ["room-closed", "home"],
    ["wrong-version", "reload"],
    ["wrong-network", "home"],
    ["unreachable", "retry"],
    ["no-webrtc", "sandbox"],
    ["no-route", "retry"],
    ["storage", "watch"],
    ["seat-lost", "watch"],
    ["clock-off", "retry"],
    ["crash", "reload"],
    ["no-worker", "reload"],
  ])("the error %s has its own message, and offers the user the action %j", (code, action) => {
    const trouble = userErrorOf(code, "got x, want y");
    expect(trouble.action).toBe(action);
    expect(trouble.title).not.toMatch(/refused/);
    expect(trouble.text).toMatch(/\.$/);
  });

  test("an unknown-room error replaces the lobby with an error page, but does not interrupt a running table", () => {
    const state = initialState("7QK4MZ2X", "Ada", null);
    const [gone, clock] = [userErrorOf("unknown-room", "got x"), userErrorOf("clock-off", "got x")];
    expect(keptOut({ ...state, trouble: clock })).toBe(clock);
    expect(keptOut({ ...state, room: ROOM, trouble: gone })).toBe(gone);
    const other = userErrorOf("wrong-network", "got x");
    expect(keptOut({ ...state, room: ROOM, trouble: other })).toBe(other);
    expect(keptOut({ ...state, room: ROOM, trouble: clock })).toBeNull();
    expect(keptOut({ ...state, view: viewOf([]), room: ROOM, trouble: gone })).toBeNull();
  });

  test("a server error without a dedicated message shows its code and detail, and offers no action", () => {
    const trouble = userErrorOfProblem(problemOf(refuse("records-full", "got network 9")));
    expect(trouble.text).toContain("records-full");
    expect(trouble.detail).toBe("got network 9");
    expect(trouble.action).toBe("none");
  });
});

test.each(["room-full", "room-sealing", "room-sealed", "rate-limited"])(
  "the server error %s shows no error page",
  (code) => {
    expect(keptOut({ ...initialState("7QK4MZ2X", "Ada", null), trouble: userErrorOf(code, "got x") })).toBeNull();
  },
);
