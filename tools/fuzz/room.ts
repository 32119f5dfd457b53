/** Creates a room with members, and valid requests from those members that the fuzzer then mutates. */

import { type RoomCode, recordField } from "@/lib/network/signaling/fields";
import { type Created, type SignalMessage, signalMessageSchema, toJson } from "@/lib/network/signaling/messages";
import { createPerson, foundTable, type Person } from "@/lib/network/signaling/testing/fixtures";
import { PRESETS } from "@/lib/protocol/chain/params";
import { type Server, START_MS, startServer, streamId } from "@/lib/server/testing/serverFixtures";

export interface OpenRoom {
  readonly server: Server;
  readonly code: RoomCode;
  readonly request: GoodRequest;
}

interface GoodRequest {
  readonly endpoint: "join" | "signal";
  readonly body: object;
}

interface Scene extends Created {
  readonly server: Server;
  /** The first two members have taken their seats. Each uses the event stream with the member's index. */
  readonly people: readonly [Person, Person, Person];
}

let people: Promise<Scene["people"]> | undefined;

/** Opens a new room, so that each case can be repeated in isolation, and creates a valid request for the room. */
export async function openRoom(choose: (from: typeof REQUESTS) => Prepare): Promise<OpenRoom> {
  people ??= Promise.all([createPerson("Ada"), createPerson("Ben"), createPerson("Cai")]);
  const [ada, ben, cai] = await people;
  const server = startServer();
  const created = await server.room({ seats: 3 });
  await server.join(created.code, streamId(0), await ada.presence(created.code));
  await server.join(created.code, streamId(1), await ben.presence(created.code));
  const request = await choose(REQUESTS)({ ...created, server, people: [ada, ben, cai] });
  return { server, code: created.code, request };
}

type Prepare = (scene: Scene) => Promise<GoodRequest>;

const says =
  (prepare: (scene: Scene) => SignalMessage | Promise<SignalMessage>): Prepare =>
  async (scene) => {
    const message = toJson(signalMessageSchema, await prepare(scene));
    return { endpoint: "signal", body: { stream: streamId(0), messages: [message] } };
  };

export const REQUESTS: readonly Prepare[] = [
  async ({ code, people: [, , cai] }) => ({
    endpoint: "join",
    body: { stream: streamId(2), presence: await cai.presence(code) },
  }),
  // A join request to a server that has lost the room, and restores it from the signed genesis (P25).
  async ({ server, code, people }) => {
    const table = { params: PRESETS.live, genesisTimeMs: START_MS };
    const { record, networkId } = await foundTable(code, table, people);
    const presence = await people[2].presence(code, { networkId });
    await server.hub.rooms.remove(code);
    return { endpoint: "join", body: { stream: streamId(2), presence, record: toJson(recordField, record) } };
  },
  says(async ({ code, people: [ada] }) => ({ type: "presence", presence: await ada.presence(code, { seq: 1 }) })),
  says(async ({ code, people: [ada, ben] }) => ({
    type: "envelope",
    envelope: await ada.dialMessage(ben.session, code, { issuedAtMs: START_MS }),
  })),
  says(({ people: [ada] }) => ({ type: "alive", sessions: [ada.session] })),
  says(({ people: [ada] }) => ({ type: "leave", session: ada.session })),
  says(({ starter }) => ({ type: "start", starter })),
];

/** Returns the signed parts of a request body. */
export function signedIn(body: unknown): readonly unknown[] {
  const { presence, record, messages } = body as Signed & { readonly messages?: readonly Signed[] };
  return [presence, record, ...(messages ?? []).flatMap((it) => [it.presence, it.record, it.envelope])];
}

interface Signed {
  readonly presence?: unknown;
  readonly record?: unknown;
  readonly envelope?: unknown;
}
