/** P25: where a room code alone leads, once the server has lost the room. */
import { expect, test } from "vitest";
import { ROOM_IDLE_MS } from "@/lib/network/signaling/members";
import { createPerson, foundTable } from "@/lib/network/signaling/testing/fixtures";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import { type Server, START_MS, startServer, streamId } from "@/lib/server/testing/serverFixtures";
import { join } from "./join";
import { listTables } from "./listing";
import { withOwnCode } from "./ownCode";

const CODE = "7QK4MZ2X";
const ABOUT = { version: 3 as const, params: unboundedParams(PRESETS.live), genesisTimeMs: START_MS };
const CALLER = { from: "127.0.0.1", host: "localhost", isHidden: false, reportsLinks: false, isByCode: false };
const [ada, eve] = await Promise.all([createPerson("Ada"), createPerson("Eve")]);

/** Joins with the signed genesis, as a member of a running table does. */
async function restore(server: Server, code: string, founder: typeof ada) {
  const { record, networkId } = await foundTable(code, ABOUT, [founder]);
  const presence = await founder.presence(code, { networkId, issuedAtMs: START_MS });
  expect((await server.join(code, streamId(1), presence, record)).status).toBe(200);
  return networkId;
}

/** The code of the refusal, or `joined`. */
async function visit({ hub }: Server, code: string, isByCode = true): Promise<string> {
  const visitor = await createPerson("Ben");
  const presence = await visitor.presence(code, { role: "observer", issuedAtMs: START_MS });
  const joined = await join(hub, code, { stream: streamId(2), presence }, { ...CALLER, isByCode });
  return joined.ok ? "joined" : joined.error.code;
}

const hasCode = ({ hub }: Server, code: string) => listTables(hub.rooms.get(code)).map((table) => table.hasCode);

test("the code leads to a room that this server has created", async () => {
  const server = startServer();
  const { code } = await server.room({ seats: 2 });
  expect([await visit(server, code), hasCode(server, code)]).toEqual(["joined", [true]]);
});

test("only a link leads to a restored room, which may be a stranger's", async () => {
  const server = startServer();
  await restore(server, CODE, eve);
  expect([await visit(server, CODE), hasCode(server, CODE)]).toEqual(["code-lost", [false]]);
  expect(await visit(server, CODE, false)).toBe("joined");
});

test("the code does not lead to the lobby of a stranger's genesis file", async () => {
  const server = startServer();
  const pinned = { genesis: (await foundTable(CODE, ABOUT, [eve])).record.genesis, api: true };
  const presence = await eve.presence(CODE, { issuedAtMs: START_MS });
  expect(await join(server.hub, CODE, { stream: streamId(1), presence, pinned }, CALLER)).toMatchObject({ ok: true });
  expect([await visit(server, CODE), hasCode(server, CODE)]).toEqual(["code-lost", [false]]);
});

test("the code does not lead to a stranger's table in a room that had closed", async () => {
  const server = startServer();
  const { code } = await server.room({ seats: 2 });
  server.pass(ROOM_IDLE_MS);
  await restore(server, code, eve);
  expect([await visit(server, code), hasCode(server, code)]).toEqual(["code-lost", [false]]);
});

test("the code leads to a restored table whose genesis owns it, but not to a stranger's table that came first", async () => {
  const { roomCode } = await withOwnCode((await foundTable(CODE, ABOUT, [ada])).record.genesis);
  const [own, taken] = [startServer(), startServer()];
  await restore(own, roomCode, ada);
  for (const founder of [eve, ada]) await restore(taken, roomCode, founder);
  expect([await visit(own, roomCode), await visit(taken, roomCode)]).toEqual(["joined", "code-lost"]);
});

test("the code leads to the table that a devnet has kept", async () => {
  const server = startServer();
  server.hub.keptNetwork = await restore(server, CODE, ada);
  expect(await visit(server, CODE)).toBe("joined");
  expect(listTables(server.hub.rooms.get(CODE), server.hub.keptNetwork)).toMatchObject([{ hasCode: true }]);
});
