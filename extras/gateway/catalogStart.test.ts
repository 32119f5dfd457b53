/** A gateway that starts with several tables answers for each one as soon as that table's archive is open. */

import { expect, onTestFinished, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { err } from "@/lib/base/result";
import { createPerson, foundTable } from "@/lib/network/signaling/testing/fixtures";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { PRESETS } from "@/lib/protocol/chain/params";
import { withOwnCode } from "@/lib/server/rooms/ownCode";
import { openArchive } from "./archive/archive";
import { createAttendance } from "./attendance";
import { type CatalogDeps, createCatalog } from "./catalog";
import { createCapacity } from "./ethereum/capacity";
import { tableFolder } from "./tableFolder";
import { readyRefusal } from "./tables";

const [SLOW, QUICK] = ["7QK4MZ2X", "8QK4MZ2X"];

const depsOf = (folder: string): Omit<CatalogDeps, "archive"> => ({
  evmCapacity: createCapacity({}, true),
  origin: "http://127.0.0.1",
  folder,
  attendance: createAttendance(() => 0),
  deleted: new Set(),
  isShared: false,
  isStandalone: false,
  directory: async () => [],
  openSession: async () => err("this test has no observers"),
  emit: () => undefined,
  onTable: () => undefined,
});

test("a table whose archive opens slowly holds up no request for another table", async () => {
  const folder = testFolder();
  const founder = await createPerson("Ada");
  for (const code of [SLOW, QUICK]) {
    const { record } = await foundTable(code, { params: PRESETS.live, genesisTimeMs: Date.now() }, [founder]);
    tableFolder(folder, code, expect.unreachable).keepGenesis(record);
  }
  const archive = await openArchive(folder, undefined);
  let release = (): void => {};
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  const catalog = createCatalog({
    ...depsOf(folder),
    archive: {
      ...archive,
      async open(signedGenesis) {
        if (signedGenesis.genesis.roomCode === SLOW) await released;
        return archive.open(signedGenesis);
      },
    },
  });
  onTestFinished(async () => {
    await catalog.close();
    await archive.close();
  });
  const opened = () => catalog.all().flatMap((table) => (table.archive === null ? [] : [table.room]));
  const resumed = catalog.resume();
  expect(await catalog.reach(QUICK, { archive: true, observer: false })).toBeUndefined();
  expect(opened()).toEqual([QUICK]);
  release();
  expect([await resumed, opened().toSorted()]).toEqual([2, [SLOW, QUICK]]);
});

test("P25: a room code leads to an archived table only if its genesis owns the code, however new another one is", async () => {
  const folder = testFolder();
  const [ada, eve] = await Promise.all([createPerson("Ada"), createPerson("Eve")]);
  const about = { params: PRESETS.live, genesisTimeMs: 1 };
  const { roomCode } = await withOwnCode((await foundTable(QUICK, about, [ada])).record.genesis);
  const owner = await foundTable(roomCode, about, [ada]);
  const strangers = [roomCode, QUICK].map((code) => foundTable(code, { ...about, genesisTimeMs: 2 }, [eve]));
  const archive = await openArchive(folder, undefined);
  for (const { record } of [owner, ...(await Promise.all(strangers))]) await archive.open(record);
  const catalog = createCatalog({ ...depsOf(folder), archive });
  onTestFinished(() => catalog.close().then(archive.close));
  for (const code of [roomCode, QUICK]) await catalog.reach(code, { archive: true, observer: false });
  expect(catalog.all().map(({ room, networkId }) => [room, networkId])).toEqual([[roomCode, owner.networkId]]);
});

test("a standalone gateway refuses the code of a table that has been deleted and erased", async () => {
  const folder = testFolder();
  const archive = await openArchive(folder, undefined);
  onTestFinished(() => archive.close());
  const networkId = "ab".repeat(32) as NetworkId;
  await archive.inventory.markDeleted({ room: QUICK, networkId });
  const catalog = createCatalog({ ...depsOf(folder), archive, deleted: new Set([networkId]), isStandalone: true });
  expect(await catalog.add(QUICK, null)).toEqual(err(expect.stringContaining(`tables allow ${QUICK}`)));
});

test("a standalone gateway that has yet to join its table lets a client that names the network ID retry", async () => {
  const folder = testFolder();
  const archive = await openArchive(folder, undefined);
  const [own, other, gone] = ["ab".repeat(32) as NetworkId, "cd".repeat(32), "ef".repeat(32) as NetworkId];
  const catalog = createCatalog({ ...depsOf(folder), archive, deleted: new Set([gone]), isStandalone: true });
  onTestFinished(() => catalog.close().then(archive.close));
  const codeFor = async (name: string) => (await readyRefusal(catalog, name))?.code;
  await catalog.add(QUICK, { networkId: own, checkpoint: null });
  expect([await codeFor(own), await codeFor(other)]).toEqual(["not-ready", "unknown-table"]);
  await catalog.add(SLOW, null);
  expect(await codeFor(other), "a link without an ID may lead to any network").toBe("not-ready");
  expect(await codeFor(gone)).toBe("unknown-table");
});
