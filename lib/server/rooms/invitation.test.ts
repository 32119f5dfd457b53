import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import type { RoomSnapshot } from "@/lib/network/signaling/messages";
import { HOST_SESSIONS_HEADER, HOSTED_HEADER } from "@/lib/network/signaling/starter";
import { presenceOf, seatKeyOf, sessionOf } from "@/lib/network/signaling/testing/roomFixtures";
import hostedLobby from "@/lib/server/testing/hostedLobby.json";
import roomWithOffer from "@/lib/server/testing/roomWithOffer.json";
import { startServer, streamId } from "@/lib/server/testing/serverFixtures";
import { keyOf } from "./entry";
import { createRoomFiles } from "./roomFiles";
import { inputFromJson, inputToJson } from "./storedRoom";

const folder = suiteFolder();
const restarted = () => startServer({ roomFiles: createRoomFiles(folder, 3000, expect.fail) });

test("admitting a validator's key needs the table creator's secret, and the admission survives a server restart", async () => {
  const server = restarted();
  const { code, starter } = await server.room({ byInvitation: true });
  const response = await server.signal(
    code,
    streamId(1),
    { type: "admit", starter: "0".repeat(32), seatKey: seatKeyOf(1) },
    { type: "admit", starter, seatKey: seatKeyOf(2) },
  );
  expect(await response.json()).toMatchObject({ refused: [{ index: 0, problem: { code: "not-starter" } }] });

  const later = restarted();
  for (const who of [1, 2])
    await later.hub.rooms.apply(code, { type: "presence", presence: presenceOf(who), stream: keyOf(streamId(who)) });
  const snapshot = await later.tell<RoomSnapshot>("room", undefined, { code });
  expect(snapshot).toMatchObject({ byInvitation: true, seats: [seatKeyOf(2)], params: { dedupWindow: 2 ** 22 } });
});

test("the record that admits a validator to an invitation-only table survives a JSON round trip", () => {
  const input = { type: "admit", seatKey: seatKeyOf(1) } as const;
  expect(inputFromJson(inputToJson(input))).toEqual(input);
});

test.each([
  ["a host", { [HOSTED_HEADER]: "1" }, true],
  ["no host", {}, false],
])(
  "a restarted server remembers that a table has %s (a user who decides when it starts)",
  async (_, headers, isHosted) => {
    const { code } = await (await restarted().ask("rooms", {}, { headers })).json();
    expect((await restarted().ask("room", undefined, { code })).headers.has(HOSTED_HEADER)).toBe(isHosted);
  },
);

test("registering a tab as the table creator's needs the creator's secret, and survives a server restart", async () => {
  const server = restarted();
  const { code, starter } = await (await server.ask("rooms", {}, { headers: { [HOSTED_HEADER]: "1" } })).json();
  const response = await server.signal(
    code,
    streamId(1),
    { type: "host", starter: "0".repeat(32), session: sessionOf(1) },
    { type: "host", starter, session: sessionOf(2) },
  );
  expect(await response.json()).toMatchObject({ refused: [{ index: 0, problem: { code: "not-starter" } }] });
  const { headers } = await restarted().ask("room", undefined, { code });
  expect(headers.get(HOST_SESSIONS_HEADER)).toBe(JSON.stringify([sessionOf(2)]));
  const input = { type: "host", session: sessionOf(2) } as const;
  expect(inputFromJson(inputToJson(input))).toEqual(input);
});

test.each([
  ["that waits for its creator to start it", hostedLobby, true],
  ["that release 1.3.0 saved", roomWithOffer, undefined],
])("the server loads the file of a table %s", (_, file, isHosted) => {
  writeFileSync(join(folder, `3001-${file.state.entry.code}.json`), JSON.stringify(file));
  const entries = createRoomFiles(folder, 3001, expect.fail).load(0);
  expect(entries.map(({ room }) => room.isHosted)).toEqual([isHosted]);
});
