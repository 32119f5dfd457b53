/** P36: the room of a genesis file. */
import { expect, test, vi } from "vitest";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { testFolder } from "@/lib/base/files/testing/folders";
import type { StreamId } from "@/lib/network/signaling/fields";
import { ROOM_IDLE_MS } from "@/lib/network/signaling/members";
import { roomStep } from "@/lib/network/signaling/room";
import {
  begin,
  CODE,
  come,
  draftOf,
  played,
  presenceOf,
  recordOf,
  START_MS,
} from "@/lib/network/signaling/testing/roomFixtures";
import type { Genesis } from "@/lib/protocol/chain/genesis";
import type { PublicKey } from "@/lib/protocol/chain/ids";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { type PinnedGenesis, timeOfAttempt } from "@/lib/protocol/chain/pinned";
import { publicKeyOf } from "@/lib/protocol/crypto/ed25519";
import { startServer } from "@/lib/server/testing/serverFixtures";
import { keyOf as keyOfStream } from "./entry";
import { pinRoom } from "./join";
import { listTables } from "./listing";
import { ownsCode, withOwnCode } from "./ownCode";
import { createRoomFiles } from "./roomFiles";
import { entryFromJson, entryToJson, inputFromJson, inputToJson } from "./storedRoom";

const keyOf = (seed: number) => toHex(publicKeyOf(new Uint8Array(32).fill(seed))) as PublicKey;
const keysOf = (who: number) => ({ seatKey: keyOf(2 * who), vrfKey: keyOf(2 * who + 1) });
const genesis: Genesis = {
  version: 3,
  roomCode: CODE,
  name: "a table",
  params: unboundedParams(PRESETS.live),
  genesisTimeMs: 0,
  validators: [1, 2].map((who) => ({ signingKey: keysOf(who).seatKey, vrfKey: keysOf(who).vrfKey, name: `${who}` })),
};
const ADDRESS = "127.0.0.1";
const FILE: PinnedGenesis = { genesis, api: true };

async function pinned() {
  const server = startServer();
  const pin = (who: number, file = FILE) => pinRoom(server.hub, presenceOf(who, keysOf(who)), file, ADDRESS);
  expect(await pin(3)).toMatchObject({ code: "unknown-room" });
  expect(await pin(1)).toBeUndefined();
  return { server, pin, entry: () => present(server.hub.rooms.get(CODE), "the room") };
}

test("P36: sending a different genesis file for an existing room costs extra rate-limit tokens, and resending the same file does not", async () => {
  const { server, pin } = await pinned();
  const owe = vi.spyOn(server.hub.addresses, "owe");
  await pin(2);
  expect(owe).not.toHaveBeenCalled();
  await pin(2, { ...FILE, genesis: { ...genesis, name: "another" } });
  expect(owe.mock.calls).toEqual([[ADDRESS, 30, expect.any(Number)]]);
});

test("P36: only a validator listed in a genesis file can create its room, which then refuses a different file", async () => {
  const { pin, entry } = await pinned();
  expect([await pin(2), await pin(3)]).toEqual([undefined, undefined]);
  expect(await pin(2, { ...FILE, genesis: { ...genesis, name: "another" } })).toMatchObject({ code: "wrong-network" });
  expect(await pin(2, { ...FILE, api: false })).toMatchObject({ code: "wrong-network" });
  expect(listTables(entry())).toMatchObject([{ access: "open" }]);
  expect(entryFromJson(JSON.parse(JSON.stringify(entryToJson(entry()))))).toEqual(entry());
});

test("P36: the server seats only the validators of a genesis file, and asks them to sign once all are present", async () => {
  const { entry } = await pinned();
  const { room } = played(entry().room, [come(2, keysOf(2)), come(4, { ...keysOf(4), role: "standin" })]);
  const refusals = [come(3, keysOf(3)), begin].map((input) => roomStep(room, input, START_MS, START_MS).refused?.code);
  expect([room.phase.type, room.seats.length, refusals]).toEqual(["open", 1, ["room-full", "too-few-seats"]]);
  const draft = draftOf(played(room, [come(1, { ...keysOf(1), issuedAtMs: START_MS + 5_000 })]).room);
  expect([draft.genesis, timeOfAttempt(FILE, draft.attempt)]).toEqual([genesis, START_MS + 6_000]);
});

test("P36: a room recreated from a genesis file counts as started once a member supplies the signed genesis", async () => {
  const { entry } = await pinned();
  expect(played(entry().room, [recordOf({ genesis, attempt: 7 })]).room.phase.type).toBe("sealed");
});

test("P36: a genesis validator can reopen a room that was empty for a day", async () => {
  const { server, pin, entry } = await pinned();
  server.pass(ROOM_IDLE_MS);
  expect(server.hub.rooms.get(CODE)?.room.phase.type).not.toBe("open");
  expect([await pin(2), entry().room.phase.type]).toEqual([undefined, "open"]);
});

test("P36: if a running table and an unsigned genesis file claim the same room code, the running table gets the room", async () => {
  const { server, entry } = await pinned();
  const running = { ...genesis, name: "the running table" };
  expect(await server.hub.rooms.apply(CODE, recordOf({ genesis: running, attempt: 0 }))).toMatchObject({ ok: true });
  expect(entry().room).toMatchObject({ name: running.name, pinned: undefined, phase: { type: "sealed" } });
  // The pinned genesis was open to programs, and the running table does not inherit that.
  expect(listTables(entry())).toMatchObject([{ access: "unknown" }]);
});

test("P36: a room code is derived from the whole genesis", async () => {
  const [named, unnamed] = [await withOwnCode(genesis), await withOwnCode({ ...genesis, name: `Table ${CODE}` })];
  expect(unnamed.name).toBe(`Table ${unnamed.roomCode}`);
  const others = [genesis, { ...named, genesisTimeMs: 1 }, { ...unnamed, name: "Table 00000000" }];
  expect(await Promise.all([named, unnamed, ...others].map(ownsCode))).toEqual([true, true, false, false, false]);
  // Genesis files outlive releases, so the derivation must never change.
  expect(named.roomCode).toMatchInlineSnapshot(`"2SMSY4XK"`);
});

test.each([
  ["has not started", "pinned"],
  ["has started", "sealed"],
])(
  "P36: the genesis from which a room code is derived permanently takes that code from another table that %s",
  async (_, phase) => {
    const folder = testFolder();
    const restarted = () => startServer({ roomFiles: createRoomFiles(folder, 3000, expect.fail) }).hub;
    const own = { genesis: await withOwnCode(genesis), api: true };
    const { roomCode: room } = own.genesis;
    const other = { genesis: { ...own.genesis, name: "another" }, api: false };
    const otherRecord = recordOf({ genesis: other.genesis, attempt: 0 });
    let hub = restarted();
    const pin = (who: number, file: PinnedGenesis) =>
      pinRoom(hub, presenceOf(who, { ...keysOf(who), room }), file, ADDRESS);
    await pin(2, other);
    const stream = keyOfStream("00".repeat(16) as StreamId);
    await hub.rooms.apply(room, { type: "presence", presence: presenceOf(2, { ...keysOf(2), room }), stream });
    if (phase === "sealed") await hub.rooms.apply(room, otherRecord);
    expect(hub.rooms.get(room)?.room.members.size).toBe(1);

    expect(await pin(3, own)).toMatchObject({ code: "wrong-network" });
    expect(await Promise.all([pin(1, own), pin(2, own)])).toEqual([undefined, undefined]);
    hub = restarted();
    expect(await pin(2, other)).toMatchObject({ code: "wrong-network" });
    expect(await hub.rooms.apply(room, otherRecord)).toMatchObject({ error: { code: "wrong-network" } });
    const entry = present(hub.rooms.get(room), "the room");
    expect([entry.room.members.size, entry.streams.size, listTables(entry)[0]?.access]).toEqual([0, 0, "open"]);
    const founders = [1, 2].map((who) => come(who, { ...keysOf(who), room }));
    expect(draftOf(played(entry.room, founders).room).genesis).toEqual(own.genesis);
    // Servers that share a database replay this input.
    const input = { type: "claim", pinned: own } as const;
    expect(inputFromJson(JSON.parse(JSON.stringify(inputToJson(input))))).toEqual(input);
  },
);

test("P36: a room whose code is derived from its genesis refuses another signed genesis", async () => {
  const { hub } = startServer();
  const own = await withOwnCode(genesis);
  await pinRoom(hub, presenceOf(1, { ...keysOf(1), room: own.roomCode }), { genesis: own, api: false }, ADDRESS);
  const listed = await hub.rooms.apply(own.roomCode, recordOf({ genesis: { ...own, name: "another" }, attempt: 0 }));
  expect(listed).toMatchObject({ error: { code: "wrong-network" } });
});
