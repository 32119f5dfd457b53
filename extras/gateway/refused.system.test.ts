/** P42: a table gets a list of readers while its gateway is off. Real validators, gateways and databases. */
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { type Headless, openHeadless } from "@/extras/headless/headless";
import { POSTGRES_FOLDER, startPostgres } from "@/extras/postgres/testing/postgres";
import { assert } from "@/lib/base/assert";
import { UNBOUNDED_LOG_VERSION } from "@/lib/protocol/chain/genesis";
import { type SiteGateway, startSite } from "./testing/testSite";

const PATIENCE = { timeout: 60_000, interval: 100 };
const LONG = { timeout: 4 * PATIENCE.timeout };

async function amend({ api }: Headless, readers: "listed" | "any"): Promise<void> {
  await api.seats.amend({ params: { readers } });
  await vi.waitUntil(() => (api.view().table?.params.readers !== undefined) === (readers === "listed"), PATIENCE);
}

/** Returns a table whose first block is archived, and whose gateway has missed the amendment. */
async function amendUnseen(databaseUrl?: string) {
  const site = await startSite();
  onTestFinished(site.close);
  const first = await site.gateway("gateway", databaseUrl);
  const code = await site.room({ version: UNBOUNDED_LOG_VERSION });
  const validator = await site.validator(code);
  // At a server that does not know the room, only the network ID leads to the table.
  const networkId = await vi.waitUntil(() => validator.api.status().networkId, PATIENCE);
  const statusAt = async ({ ask }: SiteGateway) => (await ask(`/tables/${networkId}/blocks/1`)).http;
  await expect.poll(() => statusAt(first), PATIENCE).toBe(200);
  await first.close();
  await amend(validator, "listed");
  return { site, code, validator, statusAt };
}

test(
  "a gateway that is turned away closes the table to clients and peers, also after a restart, until it gets a newer block",
  LONG,
  async () => {
    const { site, code, validator, statusAt } = await amendUnseen();
    const refused = await site.gateway();
    await expect.poll(() => statusAt(refused), PATIENCE).toBe(401);
    await Promise.all([validator.close(), refused.close()]);

    const restarted = await site.gateway();
    for (const rest of ["/blocks/1", "/stream/blocks"])
      expect(await restarted.ask(`/tables/${code}${rest}`), rest).toMatchObject({ http: 401 });
    expect(await restarted.ask(`/tables/${code}/transactions`, { text: "for members" })).toMatchObject({ http: 401 });

    const folder = join(site.home, "stranger");
    const about = { roomCode: code, networkId: null, origin: site.origin, folder, name: "stranger", watch: true };
    const stranger = await openHeadless(about);
    assert(stranger.ok, "the folder opens");
    onTestFinished(stranger.value.close);
    await stranger.value.session.start();
    await vi.waitUntil(() => stranger.value.api.view().peers.length > 0, PATIENCE);

    const returned = await site.validator(code);
    await vi.waitUntil(() => returned.api.view().mode.type === "validating", PATIENCE);
    await vi.waitUntil(() => stranger.value.session.store.getState().unlisted !== null, PATIENCE);
    expect(stranger.value.api.view().tip.height, "the blocks that the gateway has given to a peer").toBe(0);
    await amend(returned, "any");
    await expect.poll(() => statusAt(restarted), PATIENCE).toBe(200);
  },
);

test.skipIf(POSTGRES_FOLDER === undefined)(
  "a refusal closes the table at every gateway of a database",
  LONG,
  async () => {
    const database = await startPostgres({ fsync: "off" });
    onTestFinished(() => database.remove());
    const { site, code, validator, statusAt } = await amendUnseen(database.url);
    await validator.close();
    // This gateway's server knows nothing of the room, so no validator can turn the gateway away.
    const elsewhere = await startSite();
    onTestFinished(elsewhere.close);
    const other = await elsewhere.gateway("gateway", database.url);
    expect(await statusAt(other)).toBe(200);

    await site.gateway("gateway", database.url);
    await site.validator(code);
    await expect.poll(() => statusAt(other), PATIENCE).toBe(401);
    expect(other.log).not.toContain(`${code} not-reader`);
  },
);
