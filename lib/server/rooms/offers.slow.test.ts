/** A room keeps its validators' offers of a new table for later visitors. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { createSignalChecks } from "@/lib/network/signaling/checks";
import { ROOM_SEATS_MAX } from "@/lib/network/signaling/fields";
import { OFFERS_MAX, type Offer, offersSchema } from "@/lib/network/signaling/offer";
import { createPerson, foundTable, type Person } from "@/lib/network/signaling/testing/fixtures";
import { PRESETS, unboundedParams } from "@/lib/protocol/chain/params";
import roomWithOffer from "@/lib/server/testing/roomWithOffer.json";
import { START_MS, startServer, streamId } from "@/lib/server/testing/serverFixtures";
import { createRoomFiles } from "./roomFiles";
import { inputFromJson, inputToJson } from "./storedRoom";

const [code, NEXT] = ["7QK4MZ2X", "N3XT0000"];
/** Between two visitors, so that their shared address stays within its rate. */
const STEP_MS = 400;

async function startedTable() {
  const folder = testFolder();
  const restarted = () => startServer({ roomFiles: createRoomFiles(folder, 3000, expect.fail) });
  const server = restarted();
  const ada = await createPerson("Ada");
  const { record, networkId } = await foundTable(
    code,
    { version: 3, params: unboundedParams(PRESETS.live), genesisTimeMs: START_MS },
    [ada],
  );
  async function enter(person: Person, role: "seat" | "standin" | "observer") {
    const presence = await person.presence(code, { networkId, role });
    expect((await server.join(code, streamId(1), presence, record)).status).toBe(200);
    return person.offer(NEXT, presence);
  }
  const send = async (offer: Offer) => (await server.ask("offers", offer, { code })).json();
  const listed = async (at = server) => (await at.tell<{ offers: Offer[] }>("offers", undefined, { code })).offers;
  return { server, restarted, ada, networkId, offer: await enter(ada, "seat"), enter, send, listed };
}

test("a validator's offer to move to a new table is still listed after the validator leaves and the server restarts", async () => {
  const { server, restarted, ada, offer, send, listed } = await startedTable();
  expect(await send(offer)).toEqual({ offers: [offer] });
  await server.signal(code, streamId(1), { type: "leave", session: ada.session });
  expect(await listed(restarted())).toEqual([offer]);
  expect(await server.tell("room", undefined, { code })).not.toHaveProperty("offers");
  expect(inputFromJson(inputToJson({ type: "offer", offer }))).toEqual({ type: "offer", offer });
});

test("an offer to move to a new table is refused if it is modified, or comes from a non-voting or unknown peer", async () => {
  const { offer, enter, send, listed } = await startedTable();
  const stranger = await createPerson("Sam");
  expect(await send({ ...offer, next: "0THER000" })).toMatchObject({ code: "bad-signature" });
  expect(await send(await enter(await createPerson("Oda"), "observer"))).toMatchObject({ code: "malformed" });
  expect(await send(await stranger.offer(NEXT, await stranger.presence(code)))).toMatchObject({
    code: "unknown-session",
  });
  expect(await listed()).toEqual([]);
});

test("a validator's later offer to move to a new table replaces its earlier offer, even if the earlier offer is resent", async () => {
  const { ada, networkId, offer, send, listed } = await startedTable();
  const later = await ada.offer("0THER000", await ada.presence(code, { networkId, seq: 1, issuedAtMs: START_MS + 1 }));
  for (const each of [offer, later, offer]) await send(each);
  expect(await listed()).toEqual([later]);
});

test("a genesis validator's offer to move to a new table is not evicted by a flood of offers from new keys", async () => {
  const { server, offer, enter, send, listed } = await startedTable();
  await send(offer);
  for (let at = 0; at < OFFERS_MAX; at++) {
    const mallory = await createPerson("Mallory");
    await send(await enter(mallory, "standin"));
    await server.signal(code, streamId(1), { type: "leave", session: mallory.session });
    server.pass(STEP_MS);
  }
  expect(offersSchema.parse({ offers: await listed() }).offers).toHaveLength(72);
  expect(await listed()).toContainEqual(offer);
});

test("if 64 candidate validators each offer to move to a new table, the server lists all offers in order", async () => {
  const { server, enter, send } = await startedTable();
  const offers: Offer[] = [];
  for (let at = 0; at < ROOM_SEATS_MAX; at++) {
    const pupil = await createPerson(`Pupil ${at}`);
    const offer = await enter(pupil, "standin");
    offers.push(offer);
    expect(await send(offer)).toEqual({ offers });
    await server.signal(code, streamId(1), { type: "leave", session: pupil.session });
    server.pass(STEP_MS);
  }
});

test("an offer to move to a new table loads from a stored file, and its signature still verifies", async () => {
  const folder = testFolder();
  writeFileSync(join(folder, `3000-${code}.sealed.json`), JSON.stringify(roomWithOffer));
  const offers = createRoomFiles(folder, 3000, expect.fail).load(0)[0]?.room.offers ?? [];
  const checked = await Promise.all(offers.map(createSignalChecks(crypto.subtle).offer));
  expect(checked).toMatchObject([{ ok: true, value: { next: NEXT } }]);
});
