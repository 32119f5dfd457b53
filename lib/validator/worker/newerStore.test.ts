/** A store whose content needs a later release is refused whole, and its operator is told to keep it. */
import "fake-indexeddb/auto";
import { expect, test } from "vitest";
import { needsFormat, STORE_FORMAT } from "@/lib/validator/storage/format";
import { connect } from "@/lib/validator/storage/seatDatabase";
import { createSeat, openSeat, seatName } from "@/lib/validator/storage/seats";
import { sampleIdentity, samplePublicKey } from "@/lib/validator/storage/testing/samples";
import { createSearch } from "./search";
import type { Seats } from "./seats";

async function seatOf(name: string, ...versions: readonly number[]): Promise<string> {
  const [identity, publicKey] = [sampleIdentity(name), samplePublicKey(name)];
  (await createSeat(identity, publicKey)).close();
  const seat = seatName(identity.roomCode, publicKey);
  const { engine } = await connect(seat, {}, () => {});
  await engine.write(["marks"], "strict", async () => ({ changes: versions.map(needsFormat), value: undefined }));
  engine.close();
  return seat;
}

test("a store in this release's format opens, but a store that a newer format has ever written to does not", async () => {
  (await openSeat(await seatOf("own", STORE_FORMAT))).close();
  await expect(openSeat(await seatOf("later", STORE_FORMAT + 1, STORE_FORMAT))).rejects.toMatchObject({
    code: "newer",
  });
});

test("a headless node that finds the store of a newer release tells the operator to keep the file and upgrade", async () => {
  const name = await seatOf("process", STORE_FORMAT + 1);
  const seats: Pick<Seats, "isOfProcess" | "list" | "hold" | "open"> = {
    isOfProcess: true,
    list: async () => [name],
    hold: async () => () => {},
    open: openSeat,
  };
  const search = createSearch("", { seats: seats as Seats, warn: () => {}, pause: async () => {} }, true);
  expect(await search.free().next()).toMatchObject({ done: true });
  expect(search.refuseNew).toThrow(/from a newer release.*\. Keep the file, and install/);
});
