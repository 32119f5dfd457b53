/** Upgrading the schema of a real Postgres. */
import { readFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { openPostgres } from "@/extras/postgres/client/postgres";
import { ROOM_SCHEMA } from "@/extras/postgres/rooms/tables";
import { PATIENT, POSTGRES_FOLDER, runSql, startPostgres } from "@/extras/postgres/testing/postgres";
import { present } from "@/lib/base/assert";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { openArchive } from "./archive";

const OPTIONS = { log: () => undefined, timing: PATIENT };
const [STORED, MARKED] = ["ab".repeat(32) as NetworkId, "cd".repeat(32) as NetworkId];

async function start(url: string): Promise<void> {
  await (await openPostgres({ ...OPTIONS, url, schema: ROOM_SCHEMA, connectionsMax: 2 })).close();
  await (await openArchive("", url, OPTIONS)).close();
}

test.skipIf(POSTGRES_FOLDER === undefined).each([
  ["1.6.0", ["postgres"], false],
  ["1.7.0", ["postgres", "postgresHosted"], true],
])("a database of %s opens whole, and only a web server's gateway marks its table", async (_, dumps, isHosted) => {
  const server = await startPostgres({ fsync: "off" });
  onTestFinished(() => server.remove());
  for (const name of dumps)
    await runSql(server.url, readFileSync(new URL(`testing/${name}.sql`, import.meta.url), "utf8"));
  await start(server.url);

  for (const isOfServer of [false, true]) {
    const { inventory, records, open, close } = await openArchive("", server.url, { ...OPTIONS, isOfServer });
    onTestFinished(close);
    const table = await open(present((await records({ room: "7QK4MZ2X" }))[0], "the stored genesis"));
    const blocks = await table.blocks(1, 256, true);
    const payloads = blocks.map(({ body }) => body?.map(({ payload }) => new TextDecoder().decode(payload)));
    expect(payloads).toEqual([["a", "b"], ["c"]]);
    expect(await table.find(present(blocks[1]?.txIds[0], "the last transaction"))).toMatchObject({ index: 2 });
    expect(await inventory.deleted()).toEqual([{ room: "DE1ETED2", networkId: STORED }]);
    expect(await inventory.isHosted(table.config.networkId)).toBe(isHosted || isOfServer);
  }
});

test.skipIf(POSTGRES_FOLDER === undefined)(
  "a role that owns no database table adds the missing ones, and uses them",
  async () => {
    const server = await startPostgres({ fsync: "off" });
    onTestFinished(() => server.remove());
    await start(server.url);
    await runSql(server.url, "drop table deletions, hosted, refusals, remotes");
    await runSql(server.url, "create role app login");
    for (const what of ["schema", "all tables in schema"])
      await runSql(server.url, `grant all on ${what} public to app`);
    const url = `${server.url}?user=app`;
    await start(url);

    await runSql(server.url, `insert into hosted (network_id) values (decode('${STORED}', 'hex'))`);
    const { inventory, close } = await openArchive("", url, OPTIONS);
    const hosted = () => Promise.all([STORED, MARKED].map(inventory.isHosted));
    expect(await hosted()).toEqual([true, false]);
    await inventory.markHosted(MARKED);
    await inventory.erase(STORED, async () => true);
    expect(await hosted()).toEqual([false, true]);
    await close();

    await runSql(server.url, "drop index transactions_by_id");
    await expect(start(url)).rejects.toThrow("start once as the owner");
  },
);
