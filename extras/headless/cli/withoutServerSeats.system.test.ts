/** A newcomer gets a seat without the server, and the changed table restarts without it. Real sessions, folders and TCP. */
import { join } from "node:path";
import { afterAll, expect, test, vi } from "vitest";
import { type Headless, type HeadlessOptions, openHeadless } from "@/extras/headless/headless";
import { openPeersFile } from "@/extras/headless/peersFile";
import { createServerFetch } from "@/extras/headless/serverFetch";
import { assert } from "@/lib/base/assert";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { serveSignaling } from "@/lib/cli/testing/signalingServer";

const PATIENCE = { timeout: 60_000 };
const authorization = `Basic ${btoa("ada:lemons")}`;
const home = suiteFolder();
const server = await serveSignaling(authorization);
const running: Headless[] = [];
const closeAll = () => Promise.all(running.splice(0).map(({ close }) => close()));
afterAll(async () => {
  await closeAll();
  server.stop();
});

const fileOf = (name: string) => openPeersFile(join(home, name), () => undefined);

test("without the server, a new validator joins, and all validators reconnect and finalize after a restart", {
  timeout: 5 * PATIENCE.timeout,
}, async () => {
  const { code: roomCode } = await server.room({ seats: 2, preset: "fast" });
  async function start(name: string, options: Partial<HeadlessOptions> = {}): Promise<Headless> {
    const origin = server.url;
    const fetch = createServerFetch({ origin, authorization });
    const about = { roomCode, networkId: null, origin, fetch, folder: join(home, name), name, watch: false };
    const opened = await openHeadless({ ...about, ...options });
    assert(opened.ok, "the folder opens");
    running.push(opened.value);
    void opened.value.session.start();
    return opened.value;
  }
  const founders = [await start("ada"), await start("ben")];
  await vi.waitFor(() => expect(fileOf("ada").validators().size).toBe(1), PATIENCE);
  server.stop();

  const networkId = founders[0]?.session.store.getState().networkId ?? null;
  const peers = [{ host: "127.0.0.1", port: fileOf("ben").port() ?? 0 }];
  const cleo = await start("cleo", { networkId, addresses: { peers } });
  await vi.waitFor(() => expect(cleo.api.seats.list()?.seats).toHaveLength(2), PATIENCE);
  await cleo.api.seats.standIn();
  for (const { api } of founders)
    await vi.waitFor(() => api.seats.vouch(api.seats.list()?.standIns[0]?.signingKey ?? "", 2), PATIENCE);
  await vi.waitFor(() => {
    for (const name of ["ada", "ben", "cleo"]) expect(fileOf(name).validators().size).toBe(2);
    expect(cleo.api.view().seat).toBe(2);
  }, PATIENCE);
  await closeAll();

  const again = [await start("cleo"), await start("ben"), await start("ada")];
  for (const { api } of again) {
    await vi.waitFor(() => expect(api.view().peers.filter(({ seat }) => seat !== null)).toHaveLength(2), PATIENCE);
    const { id } = await api.submit(`from seat ${api.view().seat}`);
    await vi.waitFor(async () => expect(await api.transaction(id)).toMatchObject({ type: "final" }), PATIENCE);
  }
});
