/** Listing, deleting and expiring tables, with the real command, gateways, validators and databases. */
import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { openArchive } from "@/extras/gateway/archive/archive";
import { openShared, openSqlite, query } from "@/extras/gateway/archive/database";
import { eraseTable } from "@/extras/gateway/deletion";
import { EXPIRY_CHECK_MS } from "@/extras/gateway/expiry";
import { type SiteGateway, startSite } from "@/extras/gateway/testing/testSite";
import {
  newDatabase,
  PATIENT,
  POSTGRES_FOLDER,
  type Postgres,
  startPostgres,
  urlAt,
} from "@/extras/postgres/testing/postgres";
import { fromHex } from "@/lib/base/bytes";
import { runNode } from "@/lib/cli/testing/runNode";
import { programArgs } from "@/lib/cli/tools";
import type { NetworkId } from "@/lib/protocol/chain/ids";

const WAIT = { timeout: 30_000, interval: 200 };
const UNKNOWN = { http: 404, code: "unknown-table" };
const EVM = { namespace: 1, fork: "osaka", gasLimit: 30_000_000, blockSeconds: 1, accounts: [] };

let postgres: Postgres | undefined;
beforeAll(async () => {
  if (POSTGRES_FOLDER !== undefined) postgres = await startPostgres({ fsync: "off" });
});
afterAll(() => postgres?.remove());

const answers = (gateway: SiteGateway, path: string, wanted: object) =>
  expect.poll(() => gateway.ask(path), WAIT).toMatchObject(wanted);

/** A gateway with two running tables, each with a final transaction. */
async function setUp(kind: string, params = {}) {
  const url = postgres && kind === "Postgres" ? urlAt(postgres.port, await newDatabase(postgres)) : undefined;
  const site = await startSite();
  onTestFinished(site.close);
  const timers = vi.spyOn(globalThis, "setInterval");
  const [gateway, data] = [
    await site.gateway("gateway", url, { GATEWAY_EXPIRE_DAYS: "1" }),
    join(site.home, "gateway"),
  ];
  const passHour = timers.mock.calls.find(([, ms]) => ms === EXPIRY_CHECK_MS)?.[0] as () => void;
  timers.mockRestore();
  const archive = await openArchive(data, url);
  onTestFinished(archive.close);
  const options = { log: () => undefined, timing: PATIENT };
  async function execute<R>(text: string, parameters: unknown[] = []) {
    const storage = await (url ? openShared(url, options) : openSqlite(join(data, "archive.db"), options));
    return query<R>(storage.database, text, parameters).finally(storage.close);
  }
  async function start(about = {}) {
    const room = await site.room(about);
    const validator = await site.validator(room);
    await answers(gateway, `/ready?table=${room}`, { http: 200 });
    const { id } = await gateway.ask(`/tables/${room}/transactions`, { text: "hello" });
    const tx = `/tables/${room}/transactions/${id}`;
    await answers(gateway, tx, { type: "final" });
    return { room, validator, tx, networkId: validator.api.status().networkId as NetworkId };
  }
  async function remains({ room, networkId }: { room: string; networkId: string }) {
    const text = ["tables", "blocks", "transactions", "tiles", "namespaces", "anchors"]
      .map((name) => `select '${name}' as name from ${name} where network_id = $1`)
      .join(" union ");
    const { rows } = await execute<{ name: string }>(text, [fromHex(networkId)]);
    return [...rows.map(({ name }) => name), ...readdirSync(data).filter((name) => name === room)];
  }
  async function command(args: readonly string[], input = "") {
    const all = [...programArgs("extras/gateway/commands/tables.ts"), ...args, "--data", data];
    const { code, out, err } = await runNode(all, { input, env: { DATABASE_URL: url ?? "" } });
    return { code, text: out + err };
  }
  const [gone, kept] = await Promise.all([start({ params }), start()]);
  return { site, url, data, gateway, archive, execute, gone, kept, remains, command, passHour };
}

describe.each(POSTGRES_FOLDER === undefined ? ["SQLite"] : ["SQLite", "Postgres"])("on %s", (kind) => {
  test("a running table is deleted only after a confirmation, and no gateway serves it until it is allowed again; a deserted one expires", async () => {
    const { site, url, gateway, archive, gone, kept, remains, command, passHour } = await setUp(kind, {
      dedupWindow: 65_536,
      evm: EVM,
    });
    const other = url === undefined ? gateway : await site.gateway("other", url);
    const [listed, declined] = await Promise.all([command(["--json"]), command(["delete", gone.room])]);
    const { tables, deleted } = JSON.parse(listed.text);
    expect(deleted).toEqual([]);
    expect(tables).toHaveLength(2);
    for (const field of ["height", "lastBlockMs", "archiveBytes", "folderBytes"])
      expect(tables[0][field]).toBeGreaterThan(0);
    expect(declined).toMatchObject({
      code: 1,
      text: expect.stringContaining("Nothing was deleted"),
    });
    expect((await fetch(`${gateway.url}/tables/${gone.room}`, { method: "DELETE" })).ok).toBe(false);
    await answers(other, gone.tx, { type: "final" });
    const streams = await Promise.all(
      ["blocks", "live?types=final"].map((name) => fetch(`${other.url}/tables/${gone.room}/stream/${name}`)),
    );
    expect(streams.map(({ status }) => status)).toEqual([200, 200]);
    expect(await command(["delete", gone.room.toLowerCase()], "y\n")).toMatchObject({ code: 0 });
    await Promise.all(streams.map((stream) => stream.text()));
    await gone.validator.close();
    await site.validator(gone.room);
    for (const each of [gateway, other]) {
      for (const path of [gone.tx, `/tables/${gone.networkId}/blocks/1`])
        expect(await each.ask(path)).toMatchObject(UNKNOWN);
      expect(await each.metrics()).not.toContain(gone.room);
      await answers(each, kept.tx, { type: "final" });
      await answers(each, "/ready", { http: 200 });
    }
    expect(await remains(gone)).toEqual([]);
    await expect.poll(() => existsSync(join(site.home, "other", gone.room)), WAIT).toBe(false);
    expect(await command(["allow", gone.networkId])).toMatchObject({ code: 0 });
    await answers(gateway, gone.tx, { type: "final" });

    await kept.validator.close();
    async function deletedAnHourLater() {
      passHour();
      return (await archive.inventory.deleted()).map(({ room }) => room);
    }
    await expect.poll(deletedAnHourLater, { ...WAIT, interval: 20 }).toEqual([kept.room]);
    await expect.poll(() => remains(kept), WAIT).toEqual([]);
    expect([await gateway.ask(kept.tx), await gateway.ask(gone.tx)]).toMatchObject([UNKNOWN, { type: "final" }]);
  });

  test("the command deletes without a gateway, and a gateway completes a deletion that was interrupted", async () => {
    const { site, url, data, gateway, archive: watching, execute, gone, kept, remains, command } = await setUp(kind);
    await Promise.all([gateway.close(), watching.close()]);
    const before = await remains(kept);
    expect(before).toEqual(expect.arrayContaining(["blocks", "transactions", kept.room]));
    const link = `https://table.example/r/${gone.room}#`;
    for (const other of ["ab".repeat(32), kept.networkId])
      expect(await command(["delete", link + other, "--yes"])).toMatchObject({ code: 1 });
    expect(await command(["delete", link + gone.networkId, "--yes"])).toMatchObject({ code: 0 });
    const archive = await openArchive(data, url);
    onTestFinished(archive.close);
    // A slow deletion must stop when another operator has allowed the table again.
    await eraseTable({ folder: data, archive }, kept.networkId);
    expect([await remains(gone), await remains(kept)]).toEqual([[], before]);
    await archive.inventory.markDeleted(kept);
    await execute("delete from transactions");
    for (const name of readdirSync(join(data, kept.room)))
      if (name.endsWith(".db")) rmSync(join(data, kept.room, name));
    const restarted = await site.gateway("gateway", url);
    expect(await restarted.ask(kept.tx)).toMatchObject(UNKNOWN);
    await expect.poll(() => remains(kept), WAIT).toEqual([]);
    // A gateway without tables removes its archive when it stops, but must keep the marks.
    await restarted.close();
    expect(await (await site.gateway("gateway", url)).ask(gone.tx)).toMatchObject(UNKNOWN);
  });
});
