/** Which tables a gateway behind a web server serves, and that one table's trouble stays its own. */
import { renameSync, rmSync, writeFileSync } from "node:fs";
import { cp } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { POSTGRES_FOLDER, startPostgres } from "@/extras/postgres/testing/postgres";
import { bytesOf } from "@/lib/network/signaling/fields";
import { OPEN_ATTEMPT_FIRST } from "@/lib/network/signaling/listedTable";
import { newRoom } from "@/lib/network/signaling/state";
import { createPerson, foundTable } from "@/lib/network/signaling/testing/fixtures";
import { PRESETS } from "@/lib/protocol/chain/params";
import { newEntry } from "@/lib/server/rooms/entry";
import { streamId } from "@/lib/server/testing/serverFixtures";
import { OBSERVERS_MAX } from "./attendance";
import { type SiteGateway, startSite, type TestSite } from "./testing/testSite";

let site: TestSite;
beforeEach(async () => {
  site = await startSite();
});
afterEach(() => site.close());

/** Waits until an assertion holds, also on a busy machine. */
const eventually = <T>(check: () => T | Promise<T>): Promise<T> =>
  vi.waitFor(check, { timeout: 90_000, interval: 100 });

/** A table with its validator, once the gateway has a block of it. */
async function runningTable(gateway: SiteGateway) {
  const code = await site.room();
  const validator = await site.validator(code);
  await answers(gateway, `/tables/${code}/head`, { http: 200 });
  return { code, validator, networkId: String(validator.api.status().networkId) };
}

const answers = (gateway: SiteGateway, path: string, wanted: object) =>
  eventually(async () => expect(await gateway.ask(path)).toMatchObject(wanted));

async function submit(gateway: SiteGateway, table: string, text: string): Promise<string> {
  const submitted = await gateway.ask(`/tables/${table}/transactions`, { text });
  expect(submitted).toMatchObject({ http: 202 });
  return `/tables/${table}/transactions/${submitted.id}`;
}

const orders = async (gateway: SiteGateway, table: string, text: string) =>
  answers(gateway, await submit(gateway, table, text), { type: "final" });

/** A stranger starts a network of their own under a room's code, and joins with it. Resolves to its id. */
async function squat(code: string, attempt: number): Promise<string> {
  const stranger = await createPerson("Mallory");
  const { record, networkId } = await foundTable(code, { params: PRESETS.live, genesisTimeMs: Date.now() }, [stranger]);
  const { signature } = await stranger.acknowledge({ attempt, genesis: record.genesis });
  const signed = { ...record, attempt, acknowledgements: [bytesOf(signature)] };
  const presence = await stranger.presence(code, { networkId, issuedAtMs: Date.now() });
  expect((await site.server.join(code, streamId(1), presence, signed)).status).toBe(200);
  return networkId;
}

describe("a gateway", () => {
  test("does not follow tables that no validator has joined, and reports ready whether or not such tables exist", async () => {
    const gateway = await site.gateway();
    expect(await gateway.ask("/ready")).toMatchObject({ http: 200 });
    const lobbies: string[] = [];
    while (lobbies.length <= OBSERVERS_MAX) lobbies.push(await site.room({ seats: 4 }));
    expect(await gateway.metrics()).not.toMatch(/^roundtable_table_observed\S+ 1$/m);
    expect(await gateway.ask("/ready")).toMatchObject({ http: 200 });
    expect(await gateway.ask(`/ready?table=${lobbies[0]}`)).toMatchObject({ http: 503, code: "not-ready" });
    expect(await gateway.ask(`/tables/${lobbies[0]}/head`)).toMatchObject({ http: 409, code: "not-started" });
    expect(await gateway.ask(`/tables/${lobbies[0]}/live/status`)).toMatchObject({ http: 200, room: lobbies[0] });
    const closed = await site.room({ api: false });
    expect(await gateway.ask(`/tables/${closed}`)).toMatchObject({ http: 404, code: "unknown-table" });
    site.loseRooms();
    expect(await gateway.ask(`/tables/${lobbies[1]}`)).toMatchObject({ http: 404, code: "unknown-table" });
  });

  test("reports a table as not ready and `deserted` once the table's only validator has left", async () => {
    const gateway = await site.gateway();
    const { code, validator } = await runningTable(gateway);
    expect(await gateway.ask(`/ready?table=${code}`)).not.toHaveProperty("deserted");
    await validator.close();
    await answers(gateway, `/ready?table=${code}`, { http: 503, code: "not-ready", deserted: true });
  });

  test("halts a table that forks, keeps it halted after a restart, and keeps serving other tables", async () => {
    let gateway = await site.gateway();
    const good = await runningTable(gateway);
    // It makes blocks only for transactions, so its two copies stop at the same height.
    const bad = await site.room({ params: { roundMs: 600_000, idleMs: 400_000 } });
    const founder = await site.validator(bad);
    await answers(gateway, `/tables/${bad}`, { http: 200 });
    await orders(gateway, bad, "before the copy");
    await founder.close();
    // SQLite may remove its write-ahead log a moment after the close.
    await eventually(() => cp(join(site.home, bad), join(site.home, "copy"), { recursive: true }));
    const original = await site.validator(bad);
    const final = await submit(gateway, bad, "pay ada 5");
    await answers(gateway, final, { type: "final" });
    await Promise.all([original.close(), gateway.close()]);
    const copy = await site.validator(bad, "copy");
    const { id } = await eventually(() => copy.api.submit("pay bob 5"));
    await eventually(async () => expect(await copy.api.transaction(id)).toMatchObject({ type: "final" }));
    gateway = await site.gateway();
    // A stream that waits for blocks ends, or is refused if the gateway has already seen the fork.
    await (await fetch(`${gateway.url}/tables/${bad}/stream/blocks`)).text();
    expect(await gateway.ask(`/ready?table=${bad}`)).toMatchObject({ http: 503, code: "halted" });
    expect(await gateway.ask(`/tables/${bad}/stream/blocks`)).toMatchObject({ http: 503, code: "halted" });
    await copy.close();
    for (const text of ["before a restart", "after it"]) {
      // The observer reports the halt with its next view, and the gateway refuses requests sooner.
      await eventually(async () => expect(gateway.log).toContain(`${bad} halted`));
      expect(await gateway.metrics()).toContain(`roundtable_table_fault{table="${bad}",fault="halted"} 1`);
      expect(await gateway.ask(`/tables/${bad}/transactions`, { text })).toMatchObject({ code: "halted" });
      expect(await gateway.ask(final)).toMatchObject({ type: "final" });
      expect(await gateway.ask("/ready")).toMatchObject({ http: 200 });
      await orders(gateway, good.code, text);
      await gateway.close();
      gateway = await site.gateway();
    }
  });

  test("starts although one table's folder is unusable, and gets that table's pending transaction finalized once the folder is back", async () => {
    const before = await site.gateway();
    const [good, bad] = await Promise.all([runningTable(before), runningTable(before)]);
    await bad.validator.close();
    const pending = await submit(before, bad.code, "pay ada 5");
    await before.close();
    const folder = join(site.home, "gateway", bad.code);
    renameSync(folder, `${folder}.away`);
    writeFileSync(folder, "");
    const gateway = await site.gateway();
    expect(await gateway.ask(pending)).toMatchObject({ http: 503, code: "table-down", retryable: true });
    expect(await gateway.ask(`/tables/${bad.networkId}/head`)).toMatchObject({ http: 200 });
    expect(await gateway.metrics()).toContain(`roundtable_table_fault{table="${bad.code}",fault="observer"} 1`);
    await orders(gateway, good.code, "pay bob 7");
    rmSync(folder);
    renameSync(`${folder}.away`, folder);
    await site.validator(bad.code);
    await answers(gateway, pending, { type: "final" });
    expect(gateway.log).toEqual(expect.arrayContaining([`${bad.code} not-served`, `${bad.code} recovered`]));
  });

  test("still serves exactly the API-enabled tables after the server loses all data, even if attackers reuse their room codes", async () => {
    const before = await site.gateway();
    const [first, second] = await Promise.all([runningTable(before), runningTable(before)]);
    const closed = await site.room({ api: false });
    const closedValidator = await site.validator(closed);
    const closedId = await eventually(() => closedValidator.api.status().networkId ?? Promise.reject());
    // A network beside the room's own does not open the room.
    await squat(closed, OPEN_ATTEMPT_FIRST);
    expect(await before.ask(`/tables/${closed}`)).toMatchObject({ code: "unknown-table" });
    await Promise.all([before, first.validator, second.validator, closedValidator].map((part) => part.close()));
    rmSync(join(site.home, "gateway"), { recursive: true });
    site.loseRooms();
    const gateway = await site.gateway();
    await squat(first.code, 0);
    await squat(second.code, OPEN_ATTEMPT_FIRST);
    await Promise.all([first.code, second.code, closed].map((code) => site.validator(code)));
    for (const { networkId } of [first, second]) await answers(gateway, `/tables/${networkId}`, { networkId });
    await Promise.all([first, second].map(({ networkId }) => orders(gateway, networkId, "pay ada 5")));
    for (const name of [first.code, second.code, closed, closedId])
      expect(await gateway.ask(`/tables/${name}`)).toMatchObject({ code: "unknown-table" });
  });

  test("that has served a table by its code keeps doing so after a stranger has taken the lost room", async () => {
    const before = await site.gateway();
    const { code, networkId, validator } = await runningTable(before);
    await Promise.all([before.close(), validator.close()]);
    site.loseRooms();
    await squat(code, OPEN_ATTEMPT_FIRST);
    const gateway = await site.gateway();
    await site.validator(code);
    await answers(gateway, `/tables/${code}`, { networkId });
    await orders(gateway, code, "pay ada 5");
  });

  test("keeps serving an archived table of release 1.0 after the server loses the setting that enabled the table's API", async () => {
    const before = await site.gateway();
    const code = "7QK4MZ2X";
    const lobby = newRoom({ code, name: "A table", params: PRESETS.fast, seatsMax: 1 }, performance.now());
    await site.rooms().add(newEntry(lobby, "0".repeat(32), true));
    const validator = await site.validator(code);
    await answers(before, `/tables/${code}/head`, { http: 200 });
    await Promise.all([before.close(), validator.close()]);
    rmSync(join(site.home, "gateway", code), { recursive: true });
    site.loseRooms();
    const { api } = await site.validator(code);
    const networkId = await eventually(() => api.status().networkId ?? Promise.reject());
    await orders(await site.gateway(), networkId, "pay ada 5");
  });

  test.runIf(POSTGRES_FOLDER !== undefined)(
    "gives the same responses as other gateways on the same Postgres database, from its first request on",
    async () => {
      const postgres = await startPostgres({ fsync: "off" });
      try {
        const first = await site.gateway("gateway", postgres.url);
        const second = await site.gateway("second", postgres.url);
        const third = await site.gateway("third", postgres.url);
        const { code, networkId, validator } = await runningTable(first);
        expect(await second.ask(`/tables/0x${networkId.toUpperCase()}/blocks/1`)).toMatchObject({ http: 200 });
        const spelled = `${code.slice(0, 4)}%20${code.slice(4).toLowerCase()}`.replace(/(?<!%2)0/g, "O");
        await orders(third, spelled, "first request");
        for (const text of ["one", "two", "three", "four", "five"]) {
          const path = await submit(first, code, text);
          const statuses = new Set();
          const state = await eventually(async () => {
            statuses.add((await second.ask(path)).http);
            const atFirst = await first.ask(path);
            expect(atFirst).toMatchObject({ type: "final" });
            return atFirst;
          });
          expect([...statuses]).toEqual([200]);
          expect(await second.ask(`/tables/${code}/blocks/${state.height}`)).toMatchObject({ http: 200 });
          expect(await third.ask(path)).toEqual(state);
        }
        await validator.close();
        const pending = await submit(first, code, "while the table stands");
        expect(await second.ask(pending)).toMatchObject({ type: "pooled", own: false });
        expect(await second.ask(`/tables/${code}/transactions/${"0".repeat(64)}`)).toMatchObject({ type: "unknown" });
        await Promise.all([first, second, third].map((gateway) => gateway.close()));
      } finally {
        await postgres.remove();
      }
    },
  );
});
