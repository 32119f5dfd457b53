/** P36: the room of a genesis file. */
import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { toHex } from "@/lib/base/bytes";
import { startServer } from "@/lib/network/server/testing/serverFixtures";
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
import { publicKeyOf } from "@/lib/protocol/crypto/signer";
import { listTables } from "./listing";
import { pinRoom } from "./pin";
import { entryFromJson, entryToJson } from "./storedRoom";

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
const FILE: PinnedGenesis = { genesis, api: true };

async function pinned() {
  const server = startServer();
  const pin = (who: number, file = FILE) => pinRoom(server.hub, presenceOf(who, keysOf(who)), file);
  expect(await pin(3)).toMatchObject({ code: "unknown-room" });
  expect(await pin(1)).toBeUndefined();
  return { server, pin, entry: () => present(server.hub.rooms.get(CODE), "the room") };
}

test("P36: only a founder creates the room, and no other genesis takes it over", async () => {
  const { pin, entry } = await pinned();
  expect([await pin(2), await pin(3)]).toEqual([undefined, undefined]);
  expect(await pin(2, { ...FILE, genesis: { ...genesis, name: "another" } })).toMatchObject({ code: "wrong-network" });
  expect(await pin(2, { ...FILE, api: false })).toMatchObject({ code: "wrong-network" });
  expect(listTables(entry())).toMatchObject([{ access: "open" }]);
  expect(entryFromJson(JSON.parse(JSON.stringify(entryToJson(entry()))))).toEqual(entry());
});

test("P36: the server seats only founders, and drafts the pinned genesis when all are present", async () => {
  const { entry } = await pinned();
  const { room } = played(entry().room, [come(2, keysOf(2)), come(4, { ...keysOf(4), role: "standin" })]);
  const refusals = [come(3, keysOf(3)), begin].map((input) => roomStep(room, input, START_MS, START_MS).refused?.code);
  expect([room.phase.type, room.seats.length, refusals]).toEqual(["open", 1, ["room-full", "too-few-seats"]]);
  const draft = draftOf(played(room, [come(1, { ...keysOf(1), issuedAtMs: START_MS + 5_000 })]).room);
  expect([draft.genesis, timeOfAttempt(FILE, draft.attempt)]).toEqual([genesis, START_MS + 6_000]);
});

test("P36: a member that has the sealed record supplies it to a room that was pinned again", async () => {
  const { entry } = await pinned();
  expect(played(entry().room, [recordOf({ genesis, attempt: 7 })]).room.phase.type).toBe("sealed");
});

test("P36: a founder reopens a room that was empty for a day", async () => {
  const { server, pin, entry } = await pinned();
  server.pass(ROOM_IDLE_MS);
  expect(server.hub.rooms.get(CODE)?.room.phase.type).not.toBe("open");
  expect([await pin(2), entry().room.phase.type]).toEqual([undefined, "open"]);
});

test("P36: a genesis that is pinned under the code of a running table does not keep that table out", async () => {
  const { server, entry } = await pinned();
  const running = { ...genesis, name: "the running table" };
  expect(await server.hub.rooms.apply(CODE, recordOf({ genesis: running, attempt: 0 }))).toMatchObject({ ok: true });
  expect(entry().room).toMatchObject({ name: running.name, pinned: undefined, phase: { type: "sealed" } });
  // The pinned genesis was open to programs, and the running table does not inherit that.
  expect(listTables(entry())).toMatchObject([{ access: "unknown" }]);
});
