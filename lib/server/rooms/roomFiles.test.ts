/** Tables over restarts of a server that is alone: the files are real, the people sign. */
import { readdirSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import type { Created, Draft, RoomSnapshot, SignalMessage, SignalResponse } from "@/lib/network/signaling/messages";
import { createPerson, type Person } from "@/lib/network/signaling/testing/fixtures";
import { defaultEvm, EVM_MAX_TX_BYTES } from "@/lib/protocol/chain/evmParams";
import hostedLobby from "@/lib/server/testing/hostedLobby.json";
import { type Server, startServer, streamId } from "@/lib/server/testing/serverFixtures";
import { createRoomFiles, moveRoomFiles } from "./roomFiles";

const STREAM = streamId(1);

let folder: string;
let complaints: string[];
beforeEach(() => {
  folder = testFolder();
  complaints = [];
});

/** Knows what its former life has left in the folder, and nothing else. */
const start = (port = 3000): Server =>
  startServer({ roomFiles: createRoomFiles(folder, port, (what) => complaints.push(what)) });
const look = async (server: Server, code: string): Promise<RoomSnapshot> => server.tell("room", undefined, { code });
const names = () => readdirSync(folder);

async function say(server: Server, code: string, message: SignalMessage): Promise<SignalResponse["refused"]> {
  return ((await (await server.signal(code, STREAM, message)).json()) as SignalResponse).refused;
}

/** Ada and Ben sit at a table for three, and one draft of it has run out. */
async function openLobby(server: Server): Promise<{ room: Created; people: readonly Person[]; draft: Draft }> {
  const room = await server.room({ name: "Tea", seats: 3, preset: "fast", delegation: "whitepaper" });
  const people = await Promise.all(["Ada", "Ben"].map(createPerson));
  for (const person of people) await server.join(room.code, STREAM, await person.presence(room.code));
  const events = await server.listen(STREAM);
  expect(await say(server, room.code, { type: "start", starter: room.starter })).toEqual([]);
  return { room, people, draft: (await events.nextOf("draft")).draft };
}

const acknowledgementsOf = (people: readonly Person[], draft: Draft) =>
  Promise.all(people.map((person) => person.acknowledge(draft)));

test("a room keeps its EVM parameters across a restart", async () => {
  const params = { evm: defaultEvm(), maxTxBytes: EVM_MAX_TX_BYTES };
  const room = await start().room({ seats: 1, preset: "fast", params });
  expect(await look(start(), room.code)).toMatchObject({ params });
  expect(complaints).toEqual([]);
});

test("members, seats and the genesis draft survive a restart, and the table starts with that draft", async () => {
  const { room, people, draft } = await openLobby(start());
  const server = start();
  const before = await look(server, room.code);
  expect(before).toMatchObject({ name: "Tea", seatsMax: 3, phase: "sealing", draft: { attempt: 0 } });
  expect(before.members.map(({ name }) => name)).toEqual(["Ada", "Ben"]);
  expect(before.seats).toEqual(people.map(({ seatKey }) => seatKey));
  // Who reconnects is known, and hears first how the room is.
  const events = await server.listen(STREAM, "00000000:7");
  expect(await events.next()).toMatchObject({ type: "hello", sessions: people.map(({ session }) => session) });
  expect(await events.next()).toMatchObject({ type: "snapshot", snapshot: { draft: { attempt: 0 } } });
  for (const acknowledgement of await acknowledgementsOf(people, draft))
    expect(await say(server, room.code, { type: "acknowledge", acknowledgement })).toEqual([]);
  expect((await events.nextOf("sealed")).record.genesis).toEqual(draft.genesis);
  expect(complaints).toEqual([]);
});

test("moving a server's room files to another port leaves another server's files in place", async () => {
  const [{ room }, neighbour] = [await openLobby(start()), await start(30001).room({ seats: 2 })];
  moveRoomFiles(folder, 3000, 8080);
  expect(names().toSorted()).toEqual([`30001-${neighbour.code}.json`, `8080-${room.code}.json`]);
  expect(await look(start(8080), room.code)).toMatchObject({ name: "Tea", phase: "sealing" });
});

test("after a restart, seats stay reserved for the usual timeout", async () => {
  const { room, people } = await openLobby(start());
  const server = start();
  server.pass(14_999);
  expect((await look(server, room.code)).seats).toHaveLength(people.length);
  server.pass(30_001);
  expect(await look(server, room.code)).toMatchObject({ members: [], seats: [], phase: "open" });
});

test("a started table is restored after a restart, even without members", async () => {
  const server = start();
  const { room, people, draft } = await openLobby(server);
  for (const acknowledgement of await acknowledgementsOf(people, draft))
    await say(server, room.code, { type: "acknowledge", acknowledgement });
  for (const { session } of people) await say(server, room.code, { type: "leave", session });
  const again = await look(start(), room.code);
  expect(again).toMatchObject({ phase: "sealed", members: [], seats: people.map(({ seatKey }) => seatKey) });
  expect(again.records).toEqual((await look(server, room.code)).records);
});

test("a lobby file without a state, as release 0.1.0 wrote it, loads without members and continues its attempts", async () => {
  const { state: _none, ...lobby } = { ...hostedLobby, attempt: 1 };
  const { code, starter } = lobby;
  writeFileSync(join(folder, `3000-${code}.json`), JSON.stringify(lobby));
  const server = start();
  expect(await look(server, code)).toMatchObject({ name: "A table", seatsMax: 4, phase: "open", members: [] });
  for (const person of await Promise.all(["Ada", "Ben", "Cai", "Dee"].map(createPerson)))
    expect((await server.join(code, STREAM, await person.presence(code))).status).toBe(200);
  const events = await server.listen(STREAM);
  expect(await say(server, code, { type: "start", starter } as SignalMessage)).toEqual([]);
  // A member that has acknowledged attempt 0 refuses another one of that number (P25).
  expect((await events.nextOf("draft")).draft.attempt).toBe(1);
});

test("the file of a started table replaces its lobby's file", async () => {
  const server = start();
  const { room, people, draft } = await openLobby(server);
  expect(names()).toEqual([`3000-${room.code}.json`]);
  for (const acknowledgement of await acknowledgementsOf(people, draft))
    await say(server, room.code, { type: "acknowledge", acknowledgement });
  expect(names()).toEqual([`3000-${room.code}.sealed.json`]);
});

test("a server on another port has tables of its own", async () => {
  const { code } = await start().room();
  expect((await start(3001).ask("room", undefined, { code })).status).toBe(404);
  expect((await look(start(), code)).code).toBe(code);
});

test("an unstarted table's file is deleted after a day without use, even if another server wrote it", async () => {
  const { code } = await start().room();
  const aDayAgo = Date.now() / 1_000 - 24 * 3_600;
  utimesSync(join(folder, `3000-${code}.json`), aDayAgo, aDayAgo);
  start(3001);
  expect(names()).toEqual([]);
});

test("an invalid room file is logged and kept, and the other files open", async () => {
  const { code } = await start().room();
  writeFileSync(join(folder, "3000-AAAAAAAA.json"), '{"version":2}');
  writeFileSync(join(folder, "3000-BBBBBBBB.json"), "");
  expect((await look(start(), code)).code).toBe(code);
  expect(complaints).toEqual([
    expect.stringContaining("AAAAAAAA.json: got version 2, want 1"),
    expect.stringContaining("BBBBBBBB.json: got 0 characters that are not JSON"),
  ]);
  expect(names()).toHaveLength(3);
});

test("if the folder is not writable, the server warns once and still creates tables", async () => {
  writeFileSync(join(folder, "file"), "");
  folder = join(folder, "file");
  const server = start();
  for (let i = 0; i < 2; i++) expect((await server.room()).code).toMatch(/^.{8}$/);
  expect(complaints).toEqual([expect.stringContaining("will not survive a restart")]);
});
