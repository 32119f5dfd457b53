/** A command never writes or checkpoints an archive that another connection has open. */
import { mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { removeTreeSync } from "@/lib/base/files/rename";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { openArchive } from "./archive";
import { takeMarkRequests } from "./markRequests";
import { visitArchive } from "./visit";

const TABLE = { room: "7QK4MZ2X", networkId: "ab".repeat(32) as NetworkId };

test("a command leaves a change to the archive's owner, and makes it itself once the owner has gone", async () => {
  const folder = mkdtempSync(join(tmpdir(), "roundtable-visit-"));
  onTestFinished(() => removeTreeSync(folder));
  const owner = await openArchive(folder, undefined);
  const visitor = visitArchive(folder, () => undefined);
  const log = () => readFileSync(join(folder, "archive.db-wal")).toString("hex");
  const requests = () => readdirSync(folder).filter((name) => name.endsWith(".request"));
  const before = log();
  expect(await visitor.tables()).toEqual([]);
  const marked = visitor.markDeleted(TABLE);
  await expect.poll(requests).toHaveLength(1);
  expect(before !== "" && log() === before).toBe(true);
  await takeMarkRequests(folder, owner.inventory);
  await marked;
  expect(await visitor.deleted()).toEqual([TABLE]);

  const allowed = visitor.unmarkDeleted(TABLE.networkId);
  await expect.poll(requests).toHaveLength(1);
  await owner.close();
  await allowed;
  expect([await visitor.deleted(), readdirSync(folder)]).toEqual([[], ["archive.db"]]);
});
