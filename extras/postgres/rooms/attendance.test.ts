/** What time does to a shared room, as one of its servers sees it. */
import { expect, test } from "vitest";
import { PRESENCE_MS, ROOM_IDLE_MS } from "@/lib/network/signaling/members";
import { come, draftOf, leave, played, room, START_MS, sessionOf } from "@/lib/network/signaling/testing/roomFixtures";
import { newEntry } from "@/lib/server/rooms/entry";
import { dueIn } from "./attendance";
import { type HeldRoom, heldRoomOf, stateRowOf } from "./heldRoom";

const HOUR_MS = 3_600_000;

/** Held since START_MS. */
function held(...inputs: Parameters<typeof played>[1]): HeldRoom {
  const entry = newEntry(played(room(), inputs).room, null);
  const known = heldRoomOf(stateRowOf({ entry, seq: 1, atMs: START_MS }), START_MS);
  if (known === undefined) throw new Error("the state can be read");
  return known;
}

test("only a session without a keep-alive for 45 s expires", () => {
  const table = held(come(1), come(2));
  table.heardMs.set(sessionOf(1), START_MS + 20_000);
  expect(dueIn(table, START_MS + 44_000, START_MS)).toBe(START_MS + PRESENCE_MS);
  expect(dueIn(table, START_MS + PRESENCE_MS, START_MS)).toEqual({ type: "expire", sessions: [sessionOf(2)] });
});

test("a server expires no session until it has received keep-alives for 45 s", () => {
  const table = held(come(1), come(2));
  const lateMs = START_MS + 10 * PRESENCE_MS;
  expect(dueIn(table, lateMs, undefined)).toBe(lateMs + PRESENCE_MS);
  expect(dueIn(table, lateMs, lateMs - 1_000)).toBe(lateMs - 1_000 + PRESENCE_MS);
});

test("an unsigned genesis and an empty room expire on time, even if no session has expired", () => {
  const founding = held(come(1), come(2), come(3));
  const { deadlineMs } = draftOf(founding.entry.room);
  expect(dueIn(founding, deadlineMs - 1, START_MS)).toBe(deadlineMs);
  expect(dueIn(founding, deadlineMs, START_MS)).toEqual({ type: "expire", sessions: [] });
  expect(dueIn(held(come(1), leave(1)), START_MS + ROOM_IDLE_MS, START_MS)).toEqual({ type: "expire", sessions: [] });
});

test("a room with only keep-alives is written once an hour, so that it does not count as abandoned", () => {
  const table = held(come(1), come(2));
  const nowMs = START_MS + HOUR_MS;
  table.heardMs.set(sessionOf(1), nowMs - 10_000).set(sessionOf(2), nowMs - 2_000);
  expect(dueIn(table, nowMs - 1, START_MS)).toBe(nowMs - 10_000 + PRESENCE_MS);
  expect(dueIn(table, nowMs, START_MS)).toEqual({ type: "alive", sessions: [sessionOf(2)] });
});
