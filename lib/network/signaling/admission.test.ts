import { describe, expect, test } from "vitest";
import { applicantsOf } from "./applicants";
import { ROOM_OBSERVERS_MAX } from "./fields";
import { type RoomInput, roomStep } from "./room";
import { type Room, snapshotOf } from "./state";
import { begin, come, draftOf, leave, played, room, START_MS, seatKeyOf } from "./testing/roomFixtures";

const invited = room({ admitted: [] });
const admit = (who: number): RoomInput => ({ type: "admit", seatKey: seatKeyOf(who) });
const refusalOf = (before: Room, input: RoomInput) => roomStep(before, input, START_MS, START_MS).refused?.code;

describe("a table by invitation", () => {
  test("seats only admitted joiners, in the order of their admission", () => {
    const { room: after } = played(invited, [come(1), come(2), come(3), come(4), admit(3), admit(1), begin]);
    expect(draftOf(after).genesis.validators.map(({ signingKey }) => signingKey)).toEqual([3, 1].map(seatKeyOf));
  });

  test("shows the waiting joiners with their fingerprints", () => {
    const { room: after } = played(invited, [come(1), come(2), come(3, { role: "observer" }), admit(1)]);
    const snapshot = snapshotOf(after, START_MS) ?? expect.fail("closed");
    expect(applicantsOf(snapshot, snapshot.members, snapshot.seats)).toEqual([
      { seatKey: seatKeyOf(2), name: "Person 2", fingerprint: "b002 0000 0000 0000 0000" },
    ]);
  });

  test("gives an admitted validator its seat when it returns, and no seat to a joiner that was not admitted", () => {
    const inputs = [admit(1), come(1), leave(1), come(2), come(2, { seq: 1 }), come(1, { seq: 1 })];
    expect(played(invited, inputs).room.seats).toEqual([seatKeyOf(1)]);
  });

  test("keeps a place for an admitted key however many joiners wait", () => {
    const crowd = Array.from({ length: ROOM_OBSERVERS_MAX }, (_, at) => come(at + 2));
    const { room: crowded } = played(invited, [...crowd, admit(1)]);
    expect(refusalOf(crowded, come(200))).toBe("members-full");
    expect(played(crowded, [come(1)]).room.seats).toEqual([seatKeyOf(1)]);
  });

  test.each<[string, Room, string]>([
    ["a table that needs no invitation", room(), "malformed"],
    ["a full table", played({ ...invited, seatsMax: 1 }, [come(1), admit(1)]).room, "room-full"],
    ["a table that is starting", played(invited, [come(1), admit(1), begin]).room, "room-sealing"],
  ])("refuses a request to admit a joiner if it is for %s", (_what, before, code) =>
    expect(refusalOf(before, admit(2))).toBe(code),
  );

  test("has a byInvitation field that the state of an open table omits", () => {
    expect(snapshotOf(room(), START_MS)).not.toHaveProperty("byInvitation");
  });
});
