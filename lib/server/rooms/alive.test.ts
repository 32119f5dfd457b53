/** A browser says with one request that its tabs are there, at all their tables. */
import { beforeAll, beforeEach, expect, test } from "vitest";
import type { AliveResponse } from "@/lib/network/signaling/messages";
import { createPerson, type Person } from "@/lib/network/signaling/testing/fixtures";
import { type Server, startServer, streamId } from "@/lib/server/testing/serverFixtures";

let server: Server;
let ada: Person;
let ben: Person;
const [ADAS, BENS] = [streamId(1), streamId(2)];

beforeAll(async () => {
  [ada, ben] = await Promise.all([createPerson("Ada"), createPerson("Ben")]);
});
beforeEach(() => {
  server = startServer();
});

const tables = async (): Promise<readonly [string, string]> => {
  const made = [await server.room({ seats: 3 }), await server.room({ seats: 3 })] as const;
  return [made[0].code, made[1].code];
};
const say = (rooms: Readonly<Record<string, Person>>) =>
  server.tell<AliveResponse>("alive", {
    stream: ADAS,
    rooms: Object.entries(rooms).map(([room, { session }]) => ({ room, sessions: [session] })),
  });
const membersOf = (code: string) => [...(server.hub.rooms.get(code)?.room.members.keys() ?? [])];

test("one keep-alive request renews a browser's sessions in all rooms, and no other browser's", async () => {
  const [one, two] = await tables();
  const again = await createPerson("Ada, again");
  await server.join(one, ADAS, await ada.presence(one));
  await server.join(two, ADAS, await again.presence(two));
  await server.join(one, BENS, await ben.presence(one));
  server.pass(44_000);
  expect(await say({ [one]: ada, [two]: again })).toEqual({ unknown: [] });
  server.pass(1_000);
  expect([membersOf(one), membersOf(two)]).toEqual([[ada.session], [again.session]]);
  server.pass(44_000);
  expect([membersOf(one), membersOf(two)]).toEqual([[], []]);
});

test("the keep-alive response lists the sessions that are unknown or belong to another browser", async () => {
  const [one, two] = await tables();
  await server.join(one, BENS, await ben.presence(one));
  expect(await say({ [one]: ben, [two]: ada })).toEqual({ unknown: [ben.session, ada.session] });
  expect(await say({ ZZZZZZZZ: ada })).toEqual({ unknown: [ada.session] });
});
