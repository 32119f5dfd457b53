/** P40, P41, P43: the records that a store got with amendments, as release 1.2.0 writes them. Later releases must read them. */
import "fake-indexeddb/auto";
import { openDB } from "idb";
import { expect, test } from "vitest";
import { present } from "@/lib/base/assert";
import { fromHex, toHex } from "@/lib/base/bytes";
import { requestNotesRecord } from "@/lib/validator/records/requests";
import type { WriteBatch } from "@/lib/validator/records/writes";
import { createSeat, openSeat, seatName } from "./seats";
import CORRECTIONS from "./storedCorrections.json";
import MARKS from "./storedRequests.json";
import { SAMPLE_PARAMS, SAMPLE_PROMISE, SAMPLE_REQUESTS } from "./testing/requests";
import { finalOf, sampleChain, sampleIdentity, samplePublicKey } from "./testing/samples";
import { flipBits } from "./testing/subjects";

/** An empty store refuses this batch, because its block does not extend the tip. */
const REFUSED: WriteBatch = {
  forgot: true,
  final: {
    blocks: sampleChain(2, () => [])
      .slice(1)
      .map(finalOf),
    tiles: [],
  },
};

const bootWithMarks = (name: string, damaged?: string, ...writes: readonly WriteBatch[]) =>
  bootWith(MARKS, name, damaged, ...writes);

async function bootWith(
  marks: Record<string, string>,
  name: string,
  damaged?: string,
  ...writes: readonly WriteBatch[]
) {
  const [identity, publicKey] = [sampleIdentity(name), samplePublicKey(name)];
  (await createSeat(identity, publicKey)).close();
  const seat = seatName(identity.roomCode, publicKey);
  const database = await openDB(seat);
  for (const [key, hex] of Object.entries(marks)) await database.put("marks", fromHex(hex), key);
  database.close();
  if (damaged !== undefined) await flipBits(seat, "marks", damaged);
  const store = await openSeat(seat);
  for (const batch of writes)
    await (batch === REFUSED ? expect(store.write(batch)).rejects.toThrow("height") : store.write(batch));
  return store.boot().finally(store.close);
}

test("operator requests, the consent to revive a table, and amended parameters are read back from the store unchanged", async () => {
  const { intact, requests, revival, sets } = await bootWithMarks("whole");
  expect([intact, requests, revival]).toEqual([true, SAMPLE_REQUESTS, SAMPLE_PROMISE]);
  expect(sets).toEqual([{ from: 7, seats: [expect.objectContaining({ name: "ada" })], params: SAMPLE_PARAMS }]);
});

test("the stored notes of requests are loaded, unless they belong to the requests of another validator set", async () => {
  const noted = { ...SAMPLE_REQUESTS, ignoringOlder: ["ab".repeat(32)] };
  expect(toHex(requestNotesRecord.encode(noted))).toBe(`000000000000000700000001${"ab".repeat(32)}`);
  expect((await bootWithMarks("noted", undefined, { requests: noted })).requests).toEqual(noted);
  const newer = { ...SAMPLE_REQUESTS, setFrom: 9 };
  expect((await bootWithMarks("rolled back", undefined, { requests: noted }, { requests: newer })).requests).toEqual(
    newer,
  );
});

test("a stored record of which amendments correct earlier ones is loaded, and operator requests survive damage to that record", async () => {
  const marks = { ...MARKS, ...CORRECTIONS };
  const amendment = { values: [{ name: "roundMs", value: 800 }], keys: [] };
  const corrections = {
    signed: [{ type: "amend", before: "ab".repeat(32), until: 256, amendment }],
    motions: [{ id: "cd".repeat(32), corrects: ["ef".repeat(32)] }],
  };
  const requests = present((await bootWith(marks, "corrections")).requests, "requests");
  expect(requests).toEqual({ ...SAMPLE_REQUESTS, corrections });
  expect((await bootWithMarks("rewritten", undefined, { requests })).requests).toEqual(requests);
  const damaged = await bootWith(marks, "damaged corrections", "corrections");
  expect([damaged.intact, damaged.requests]).toEqual([true, SAMPLE_REQUESTS]);
});

test("a store reports possibly missing votes if its record of a table revival is damaged, but not if operator requests are", async () => {
  expect(await bootWithMarks("promise", "revival")).toMatchObject({ intact: false, requests: SAMPLE_REQUESTS });
  const { intact, requests } = await bootWithMarks("requests", "requests");
  expect([intact, requests]).toEqual([true, undefined]);
});

test.each([
  ["revival", { revival: undefined, promisedAttempt: -1 }],
  ["promised", { revival: SAMPLE_PROMISE, promisedAttempt: Number.MAX_SAFE_INTEGER - 1 }],
])(
  "P17: a store whose record `%s` is damaged reports possibly missing votes only until the validator has recovered",
  async (mark, kept) => {
    expect((await bootWithMarks(`${mark} noted`, mark, { forgot: true })).intact).toBe(false);
    const recovery = [{ forgot: true }, { voteFloor: 9, forgot: false }];
    const { intact, revival, promisedAttempt } = await bootWithMarks(`${mark} recovered`, mark, ...recovery);
    expect({ intact, revival, promisedAttempt }).toEqual({ intact: true, ...kept });
  },
);

test("P17: a damaged record stays damaged if the write that would record the loss is refused", async () => {
  expect((await bootWithMarks("refused", "revival", REFUSED)).intact).toBe(false);
});
