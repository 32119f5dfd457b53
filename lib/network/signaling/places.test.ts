/** P31: the places of a room that observers cannot take. */
import { expect, test } from "vitest";
import { PRESETS } from "@/lib/protocol/chain/params";
import { ROOM_OBSERVERS_MAX } from "./fields";
import { roomStep } from "./room";
import { agree, come, draftOf, leave, played, room, START_MS } from "./testing/roomFixtures";

test("a room that is full of non-voting peers still admits validator candidates, and then still a genesis validator", () => {
  const drafted = played(room({ params: { ...PRESETS.live, awayMs: 0 } }), [come(1), come(2), come(3)]).room;
  const agreements = [1, 2, 3].map((who) => agree(who, draftOf(drafted)));
  const observers = Array.from({ length: ROOM_OBSERVERS_MAX }, (_, who) => come(100 + who, { role: "observer" }));
  const newcomers = Array.from({ length: 13 }, (_, who) => come(200 + who, { role: "standin" }));
  const full = played(drafted, [...agreements, leave(1), ...observers, ...newcomers]).room;
  expect(full.members.size).toBe(2 + ROOM_OBSERVERS_MAX + newcomers.length);
  expect(roomStep(full, come(99, { role: "standin" }), START_MS, START_MS).refused?.code).toBe("members-full");
  expect(roomStep(full, come(1, { seq: 9 }), START_MS, START_MS).refused).toBeNull();
});
