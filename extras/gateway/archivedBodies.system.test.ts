/** A gateway stores each transaction once, and loses nothing by that. All parts are real. */
import { readdirSync, rmSync } from "node:fs";
import { cp } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { openHeadless } from "@/extras/headless/headless";
import { openSqliteSeat } from "@/extras/headless/seats/sqliteSeat";
import { POSTGRES_FOLDER, startPostgres } from "@/extras/postgres/testing/postgres";
import { present } from "@/lib/base/assert";
import { openArchive } from "./archive/archive";
import { BODIES_KEPT, createArchivedBodies } from "./archivedBodies";
import { backUp } from "./backup";
import { tableFolder } from "./tableFolder";
import { startSite } from "./testing/testSite";

const WAIT = { timeout: 45_000, interval: 250 };
const COUNT = 2 * BODIES_KEPT;

test("a gateway serves block bodies to peers from its archive without a second copy, and downloads them again if the archive is lost", async () => {
  const { site, gateway, code, data, ada, head, copy } = await dropBodies();

  // With the validator away, the gateway is a newcomer's only source.
  await ada.close();
  const about = { roomCode: code, networkId: null, origin: site.origin, name: "eve", watch: true };
  const opened = await openHeadless({ ...about, folder: join(site.home, "eve"), inOrder: true });
  if (!opened.ok) throw new Error(opened.error);
  const eve = opened.value;
  onTestFinished(eve.close);
  await eve.session.start();
  await expect.poll(() => eve.api.view().final, WAIT).toBe(COUNT);
  const { blocks } = await eve.session.node().ask({ type: "blocks", from: 1 });
  expect(blocks.flatMap(({ body }) => body ?? []).map(({ payload }) => Buffer.from(payload).toString())).toEqual(
    Array.from({ length: COUNT }, (_, at) => `number ${at + 1}`),
  );

  await Promise.all([gateway.close(), eve.close()]);
  for (const name of readdirSync(data)) if (name.startsWith("archive.db")) rmSync(join(data, name));
  const refilled = await site.gateway();
  await expect.poll(() => refilled.log, WAIT).toContain(`${code} archive`);
  await site.validator(code);
  await expect.poll(() => refilled.ask(head), WAIT).toMatchObject({ header: { logSize: COUNT } });
  expect(await refilled.ask(`/tables/${code}`)).toMatchObject({ first: 1 });

  // An archive that lacks the blocks, or cannot vouch for them, lets a store drop nothing.
  const signed = present(tableFolder(copy, code, expect.fail).signedGenesis(), "the signed genesis");
  const [empty, full] = [await openArchive(site.home, undefined), await openArchive(copy, undefined)];
  const [lacking, whole] = [await empty.open(signed), await full.open(signed)];
  const store = await storeIn(copy, code);
  for (const block of await whole.blocks(1, 1_000, true))
    await store.restore({ ...block, certified: block.certificate !== null });
  const dropsWith = async (archive: typeof whole) => {
    const bodies = createArchivedBodies(() => archive);
    bodies.wrap(store);
    await bodies.prune();
    return (await store.blocks(1, 1_000, 1e9)).some(({ body }) => body === null);
  };
  const unsafe = [lacking, { ...whole, persist: async () => 0 }, { ...whole, first: 2 }];
  for (const archive of unsafe) expect(await dropsWith(archive)).toBe(false);
  expect(await dropsWith(whole)).toBe(true);
  store.close();
  await Promise.all([store.closed(), empty.close(), full.close()]);
});

test.skipIf(POSTGRES_FOLDER === undefined)(
  "a gateway that moves to Postgres fills the database without any peer",
  async () => {
    const { site, gateway, code, ada, head, copy } = await dropBodies();
    await Promise.all([gateway.close(), ada.close()]);
    const postgres = await startPostgres({ fsync: "off" });
    onTestFinished(postgres.remove);
    await cp(copy, join(site.home, "moved"), { recursive: true });
    const moved = await site.gateway("moved", postgres.url);
    await expect.poll(() => moved.ask(head), WAIT).toMatchObject({ header: { logSize: COUNT } });
    expect(await moved.ask(`/tables/${code}`)).toMatchObject({ first: 1 });
    await moved.close();
  },
  240_000,
);

/** Runs a table until its gateway's observer has dropped bodies. `copy` is a backup of the gateway at that point. */
async function dropBodies() {
  const site = await startSite();
  onTestFinished(site.close);
  const gateway = await site.gateway();
  const code = await site.room();
  const data = join(site.home, "gateway");
  const ada = await site.validator(code);
  const head = `/tables/${code}/head`;
  for (let sent = 1; sent <= COUNT; sent++) {
    await expect.poll(() => ada.api.submit(`number ${sent}`).then(Boolean), WAIT).toBe(true);
    await expect.poll(() => ada.api.view().final, { ...WAIT, interval: 5 }).toBe(sent);
  }
  await expect.poll(() => gateway.ask(head), WAIT).toMatchObject({ header: { logSize: COUNT } });

  const copy = join(site.home, "copy");
  const hasDropped = async () => {
    rmSync(copy, { recursive: true, force: true });
    await backUp(data, copy);
    const store = await storeIn(copy, code);
    const blocks = await store.blocks(1, 1_000, 1e9);
    store.close();
    await store.closed();
    // The archive can have the last block before the observer's store has written it.
    return blocks.at(-1)?.header.logSize === COUNT && blocks.some(({ body }) => body === null);
  };
  await expect.poll(hasDropped, WAIT).toBe(true);
  return { site, gateway, code, data, ada, head, copy };
}

function storeIn(folder: string, code: string) {
  const name = readdirSync(join(folder, code)).find((file) => /^\w{8}-\w+\.db$/.test(file));
  return openSqliteSeat(join(folder, code, present(name, "the observer's store")), {});
}
