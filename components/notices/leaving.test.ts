import { describe, expect, test } from "vitest";
import { peerUp, viewOf } from "@/lib/trace/testing/samples";
import type { View } from "@/lib/trace/view";
import { describeLeave, isHandingOver, lossOf } from "./leaving";

describe("the warning before a user leaves", () => {
  test("mentions the tab's pending transactions, unless the chain has reached its transaction limit", () => {
    const view = viewOf([{ type: "pool", waiting: 5, own: 2 }]);
    const loss = (of: View) => lossOf({ view: of, left: false });
    expect(loss(view)).toContain("2 transactions that this tab accepted are not final yet");
    expect(describeLeave({ view, members: [], online: true })).toContain("2 transactions");
    expect(loss(viewOf([{ type: "pool", waiting: 5, own: 0 }]))).toBeNull();
    expect(loss({ ...view, final: view.table?.params.maxLogSize ?? 0 })).toBeNull();
  });

  test("is empty before the table has started", () => {
    expect(lossOf({ view: { ...viewOf([]), table: null }, left: false })).toBeNull();
  });

  test.each([
    [
      "continues if three other validators are online",
      [1, 2, 3],
      "Enough validators remain for the table to continue.",
    ],
    [
      "stalls if only two other validators are online",
      [1, 2],
      "2 others are online and 3 are needed, so the table stalls until a validator returns.",
    ],
    [
      "stalls if only one other validator is online",
      [1],
      "1 other is online and 3 are needed, so the table stalls until a validator returns.",
    ],
  ])("says that a table of four %s", (_, seats, words) => {
    expect(describeLeave({ view: viewOf(seats.map(peerUp)), members: [], online: true })).toContain(words);
  });
});

test("a tab that leaves a lobby is promised neither a seat nor a quorum", () => {
  const view = { ...viewOf([]), table: null, seat: null };
  expect(describeLeave({ view, members: [], online: true })).toMatch(/^This tab leaves the lobby/);
});

test("a handover is shown only while the running validator holds the request", () => {
  const idle = viewOf([]);
  const requests = [{ id: "hand-over", request: { type: "leave", successor: null }, expiresAtMs: 1 }] as const;
  const view = { ...idle, agenda: { ...idle.agenda, requests } };
  expect(isHandingOver({ view, left: false })).toBe(true);
  expect(isHandingOver({ view, left: true })).toBe(false);
  expect(isHandingOver({ view: idle, left: false })).toBe(false);
});
