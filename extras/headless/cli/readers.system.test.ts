/** P42: a table turns readers on, lists and revokes keys, and removes a member. Real sessions, processes, folders and TCP. */
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { type Headless, type HeadlessOptions, openHeadless } from "@/extras/headless/headless";
import { createKeyFile } from "@/extras/headless/keys/keyFile";
import { createServerFetch } from "@/extras/headless/serverFetch";
import { assert, present } from "@/lib/base/assert";
import { serveSignaling } from "@/lib/cli/testing/signalingServer";
import { ROOM_OBSERVERS_MAX } from "@/lib/network/signaling/fields";
import { createPerson } from "@/lib/network/signaling/testing/fixtures";
import { streamId } from "@/lib/server/testing/serverFixtures";
import type { Seats } from "@/lib/validator/session/seatsApi";
import { startPeer } from "@/tools/harness/peers";
import { openWorkspace, type Workspace } from "@/tools/harness/workspace";

const PATIENCE = { timeout: 90_000, interval: 200 };
const authorization = `Basic ${btoa("ada:lemons")}`;
const API_KEY = "made-up-for-this-test";
const headers = { authorization: `Bearer ${API_KEY}`, "content-type": "application/json" };
const running = new Set<Headless>();
let workspace: Workspace;
let server: Awaited<ReturnType<typeof serveSignaling>>;
let roomCode: HeadlessOptions["roomCode"];
beforeEach(async () => {
  workspace = openWorkspace("readers");
  server = await serveSignaling(authorization);
  roomCode = (await server.room({ seats: 5, preset: "fast" })).code;
});
afterEach(async () => {
  await Promise.all([...running].map(({ close }) => close()));
  running.clear();
  server.stop();
  await workspace.close();
});

async function start(name: string, options: Partial<HeadlessOptions> = {}): Promise<Headless> {
  const fetch = createServerFetch({ origin: server.url, authorization });
  const about = { roomCode, networkId: null, origin: server.url, fetch, name, watch: false };
  const opened = await openHeadless({ ...about, folder: join(workspace.folder, name), ...options });
  assert(opened.ok, "the folder opens");
  running.add(opened.value);
  void opened.value.session.start();
  return opened.value;
}

/** Supervised, because the validators close these links, and native WebRTC can crash if that happens during a send. */
function run(command: "validator" | "gateway", name: string, ...args: string[]) {
  const link = `${server.url.replace("//", "//ada:lemons@")}/r/${roomCode}`;
  return startPeer(workspace, command, name, ["--room", link, ...args], {
    env: { API_KEYS: `app=${API_KEY}` },
    stderr: "keep",
  });
}

async function keyFile(name: string) {
  const path = join(workspace.folder, `${name}.key`);
  const created = await createKeyFile(path, null);
  assert(created.ok, "the key file is written");
  return { path, keys: created.value, key: created.value.signingKey };
}

const until = <T>(check: () => T) => vi.waitFor(check, PATIENCE);
const stateOf = ({ session }: Headless) => session.store.getState();
const heightOf = (node: Headless) => stateOf(node).view.tip.height;

/** Every operator makes the request. Returns the height of the block that carries it out. */
async function agree(validators: readonly Headless[], ask: (seats: Seats) => Promise<unknown>): Promise<number> {
  const from = () => Math.min(...validators.map((node) => stateOf(node).view.seatedFrom));
  const before = from();
  await Promise.all(validators.map(({ api }) => ask(api.seats)));
  await until(() => expect(from()).toBeGreaterThan(before));
  return from() - 1;
}

test("once a table restricts reading, only validators and nodes with a listed or operator-approved key stay connected and get blocks", {
  timeout: 6 * PATIENCE.timeout,
}, async () => {
  const [ofGateway, ofReader] = [await keyFile("gateway"), await keyFile("reader")];
  const gateway = run("gateway", "gateway", "--key", ofGateway.path);
  const stranger = run("validator", "stranger", "--watch");
  const validators = await Promise.all(["ada", "ben", "cai", "dee"].map((name) => start(name)));
  const [ada] = validators as [Headless];
  const eve = await start("eve");
  const guests = () => stateOf(ada).view.peers.filter(({ seat }) => seat === null);
  await stranger.line(/block \d+/);
  const [, url] = await gateway.line(/The gateway is ready: (\S+)/);
  await until(() => expect(stateOf(eve).view.agenda.releases).not.toContain(null));
  const eveKey = present(stateOf(eve).self?.signingKey, "a validator's key");
  running.delete(eve);
  await eve.close();

  // Peers that were linked before are told what they lack.
  await agree(validators, (seats) => seats.amend({ addReaders: [ofReader.key] }));
  await stranger.line(/warning: not-reader: .*start it with --key FILE/);
  await gateway.line(new RegExp(`not-reader: .*add the key ${ofGateway.key} as a reader`));
  await until(() => expect(guests()).toEqual([]));
  // The gateway could never pass a transaction on, so it accepts none.
  const submission = { method: "POST", headers, body: '{"text":"lost"}' };
  const refusals = [await fetch(`${url}/transactions`, submission), await fetch(new URL("../ready", `${url}`))];
  expect(await Promise.all(refusals.map((response) => response.json()))).toMatchObject([
    { status: 503, detail: expect.stringContaining("do not accept this gateway's key") },
    { status: 503, detail: expect.stringContaining("does not list the gateway's key") },
  ]);
  const removedAt = await agree(validators, (seats) => seats.remove(eveKey));
  const listedAt = await agree(validators, (seats) => seats.amend({ addReaders: [ofGateway.key] }));

  // The removed validator returns, gets the blocks up to its removal, and no more.
  const former = await start("eve");
  await until(() => expect(stateOf(former).unlisted).toEqual({ key: eveKey }));
  expect(stateOf(former).view).toMatchObject({ seat: null, tip: { height: removedAt } });
  // It may have served an observer before it knew the list of readers. Such a link ends 5 seconds later.
  await until(() => expect(stateOf(former).view.peers).toEqual([]));
  const gatewayTip = () =>
    fetch(`${url}`, { headers }).then(async (response) => (await response.json()).tip?.height, String);
  await gateway.until("a block after the listing", async () => (await gatewayTip()) > listedAt);
  expect((await fetch(`${url}/blocks/${listedAt}`)).status).toBe(401);
  await agree(validators, (seats) => seats.amend({ revokeReaders: [ofGateway.key] }));
  await until(() => expect(guests()).toEqual([]));

  // Strangers fill the server's room. A reader that knows a validator's address links all the same.
  for (let at = 0; at < ROOM_OBSERVERS_MAX; at++)
    await server.join(
      roomCode,
      streamId(1),
      await (await createPerson("stranger")).presence(roomCode, { role: "observer", issuedAtMs: Date.now() }),
    );
  const [host = "", port] = present(validators[1]?.address, "a TCP address").split(":");
  const where = { networkId: stateOf(ada).networkId, addresses: { peers: [{ host, port: Number(port) }] } };
  const crowded = await start("crowded", { ...where, watch: true, identity: ofReader.keys });
  await until(() => expect(heightOf(crowded)).toBeGreaterThan(listedAt));
  expect(stateOf(crowded).room).toBeNull();

  // Without the server, nodes with empty stores join by a listed key, and by one operator's vouch.
  server.stop();
  const reader = await start("reader", { ...where, watch: true, identity: ofReader.keys });
  const fay = await start("fay", { ...where, standIn: true });
  await until(() => expect(stateOf(fay).unlisted?.key).toBeTruthy());
  expect(heightOf(fay)).toBe(0);
  await ada.api.seats.vouch(stateOf(fay).unlisted?.key ?? "", 4);
  const height = heightOf(ada);
  await until(() => expect(Math.min(heightOf(reader), heightOf(fay))).toBeGreaterThanOrEqual(height));
  await until(() => expect(ada.api.seats.list()?.standIns).toMatchObject([{ name: "fay" }]));
  await until(() => expect([stateOf(reader).unlisted, stateOf(fay).unlisted]).toEqual([null, null]));
  expect(heightOf(former)).toBe(removedAt);
});
