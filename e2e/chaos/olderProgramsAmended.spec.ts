/** P40: the programs of an older release at a table that changes. olderRelease.ts says how they are found. */
import { join } from "node:path";
import { expect as expectSoon } from "@playwright/test";
import { present } from "@/lib/base/assert";
import type { TestSite } from "@/lib/gateway/testing/testSite";
import { createClient } from "@/lib/sdk/client";
import type { Headless } from "@/lib/validator/headless/headless";
import { createKeyFile } from "@/lib/validator/headless/keys/keyFile";
import { openPeersFile } from "@/lib/validator/headless/peersFile";
import { finalIds, type Peer, startPeer, UNSUPERVISED } from "@/tools/harness/peers";
import { freePort } from "@/tools/harness/ports";
import { RELEASES, RUN_MS, releasesFrom, releasesOf, test } from "./olderRelease";

const expect = expectSoon.configure({ timeout: RUN_MS });
const UPGRADE = /"amended: upgrade Roundtable": this table needs a later release/;

const startSeats = (site: TestSite, room: string, count: number): Promise<Headless[]> =>
  Promise.all(Array.from({ length: count }, (_, at) => site.validator(room, `seat ${at}`)));

const keyOf = ({ session }: Headless): string => present(session.store.getState().self?.signingKey, "a key");

/** Runs the requests, and resolves to the first height of the next validator set. */
async function untilChanged({ api }: Headless, request: () => Promise<unknown>): Promise<number> {
  const before = api.view().seatedFrom;
  await request();
  await expect.poll(() => api.view().seatedFrom).toBeGreaterThan(before);
  return api.view().seatedFrom;
}

async function openTable(site: TestSite, room: string, seats: readonly Headless[]) {
  const gateway = await site.gateway();
  await expect.poll(async () => (await gateway.ask(`/ready?table=${room}`)).http).toBe(200);
  const url = new URL(gateway.url).origin;
  const client = createClient({ url, table: room });
  const { networkId } = await client.getTable();
  const [first] = seats as readonly [Headless];
  return {
    client,
    link: `${site.origin}/r/${room}#${networkId}`,
    atGateway: ["--server", url, "--room", room],
    final: async (text: string) => client.waitForReceipt(await client.submit(text)),
    amend: (params: Readonly<Record<string, number | string>>) =>
      untilChanged(first, () => Promise.all(seats.map(({ api }) => api.seats.amend({ params })))),
  };
}

for (const { version, runOlder } of releasesFrom("1.1.0"))
  test(`the SDK and verify command of ${version} keep working with an amended table`, async ({ site }) => {
    const room = await site.room({ version: 3, seats: 4, params: { sealedMax: 0 } });
    const { client, atGateway, final, amend } = await openTable(site, room, await startSeats(site, room, 4));
    const before = await final("before");
    const watching = runOlder("follow", atGateway, "", 3 * RUN_MS, "the end");
    await amend({ maxTxBytes: 100_000, sealedMax: 8 });
    const large = await final("large ".repeat(15_000));
    const sealed = await client.waitForOpening(await client.submitSealed("secret"));
    await amend({ maxBlockTxs: 77 });
    expect(await runOlder("submit", [...atGateway, "--wait"], "the end\n")).toMatchObject({ code: 0 });
    const knowsAmendments = version !== "1.1.0";
    const all = new RegExp(`before\n[^]*large large[^]*${knowsAmendments ? "secret" : sealed.id}[^]*the end\n`);
    expect((await watching).said).toMatch(all);
    expect(await runOlder("follow", [...atGateway, "--once"])).toEqual({ code: 0, said: expect.stringMatching(all) });
    for (const { text } of [before, large, await final("after")])
      expect(await runOlder("verify", ["-"], text)).toMatchObject({ code: 0 });

    if (knowsAmendments) {
      expect(await runOlder("submit", [...atGateway, "--wait"], `${"x".repeat(90_000)}\n`)).toMatchObject({ code: 0 });
      expect(await runOlder("submit", [...atGateway, "--sealed", "--wait"], "secret\n")).toMatchObject({ code: 0 });
      expect(await runOlder("verify", ["-"], sealed.receipt.text)).toMatchObject({ code: 0 });
      return;
    }
    // Release 1.1.0 knows only the parameters of the genesis. It refuses what needs the others, and opens no envelope.
    const refusal = (said: string) => ({ code: 1, said: expect.stringContaining(said) });
    expect((await watching).said).not.toContain("secret");
    expect(await runOlder("submit", atGateway, `${"x".repeat(90_000)}\n`)).toEqual(refusal("oversize"));
    expect(await runOlder("submit", [...atGateway, "--sealed"], "secret\n")).toEqual(refusal("sealing-off"));
    expect(await runOlder("verify", ["-"], sealed.receipt.text)).toEqual(refusal("params, want no such field"));
  });

for (const { version, runOlder } of RELEASES)
  test(`the SDK and verify command of ${version} work after a version 2 table removes a validator`, async ({
    site,
  }) => {
    const room = await site.room({ seats: 5 });
    const seats = await startSeats(site, room, 5);
    const { atGateway, final } = await openTable(site, room, seats);
    const [dead, ...living] = seats as [Headless, Headless, ...Headless[]];
    const key = keyOf(dead);
    await dead.close();
    await expect(living[0].api.seats.amend({ params: { maxBlockTxs: 77 } })).rejects.toThrow(/want version 3/);
    await untilChanged(living[0], () => Promise.all(living.map(({ api }) => api.seats.remove(key))));
    const { text } = await final("after");
    expect(await runOlder("submit", [...atGateway, "--wait"], "older\n")).toMatchObject({ code: 0 });
    expect((await runOlder("follow", [...atGateway, "--once"])).said).toMatch(/after\n.*older\n/);
    expect(await runOlder("verify", ["-"], text)).toMatchObject({ code: 0 });
  });

for (const { version, runOlder, startOlder } of releasesOf("1.1.0"))
  test(`peers of ${version} stop at an amendment, say why, and catch up when upgraded`, async ({ site, workspace }) => {
    const room = await site.room({ version: 3, seats: 4, params: { sealedMax: 8 } });
    const peerArgs = (link: string, ...more: string[]) => ["--room", link, "--json", ...more];
    const older = (name: string, ...args: Parameters<typeof peerArgs>) =>
      startOlder(workspace, "validator", name, peerArgs(...args));
    const validator = older("validator", `${site.origin}/r/${room}`);
    const seats = await startSeats(site, room, 3);
    const { link, atGateway, final, amend } = await openTable(site, room, seats);
    const observer = older("observer", link, "--watch");
    const gateway = startOlder(workspace, "gateway", "gateway", ["--room", link]);
    const before = await final("before");
    for (const peer of [validator, observer]) await expect.poll(() => finalIds(peer)).toContain(before.txId);
    await expect.poll(() => gateway.of("sealed")).toHaveLength(1);

    await expect(amend({ maxBlockTxs: 77 })).rejects.toThrow(/upgrade/);
    await validator.end("SIGTERM");
    await expect
      .poll(() => seats.flatMap(({ api }) => api.view().peers).filter(({ seat }) => seat !== null))
      .toHaveLength(6);
    const from = await amend({ maxBlockTxs: 77 });
    const after = await final("after");
    // With sealing in the genesis, the older SDK still seals and opens.
    expect(await runOlder("submit", [...atGateway, "--sealed", "--wait"], "secret\n")).toMatchObject({ code: 0 });

    async function expectStopped(...peers: readonly Peer[]): Promise<void> {
      for (const peer of peers) {
        const warnings = () => peer.of("warning").map(({ detail }) => detail);
        await expect
          .poll(warnings, { message: `${peer.name} asks for an upgrade` })
          .toContainEqual(expect.stringMatching(UPGRADE));
        await peer.end("SIGTERM");
        expect(peer.of("failed")).toEqual([]);
        expect(peer.of("block").filter(({ height }) => height >= from - 1)).toEqual([]);
      }
    }
    await expectStopped(observer, gateway);
    await expectStopped(older("validator", link), older("newcomer", `${site.origin}/r/${room}`, "--watch"));
    site.stopServer();
    const peer = ["--peer", `127.0.0.1:${openPeersFile(join(site.home, "seat 0"), () => undefined).port()}`];
    await expectStopped(older("validator", link), older("stranger", link, "--watch", ...peer));

    const port = await freePort();
    const launch = { env: { ...UNSUPERVISED, GATEWAY_PORT: String(port) } };
    const upgraded = startPeer(workspace, "validator", "validator", peerArgs(link), launch);
    // Release 1.1.0 does not exchange addresses on every link, so it may have stored none.
    const hint = (folder: string) => (openPeersFile(folder, () => undefined).validators().size > 0 ? [] : peer);
    const watchArgs = peerArgs(link, "--watch", ...hint(observer.folder));
    const watching = startPeer(workspace, "validator", "observer", watchArgs, launch);
    startPeer(workspace, "gateway", "gateway", ["--room", link, ...hint(join(gateway.folder, room))], launch);
    for (const each of [upgraded, watching]) await expect.poll(() => finalIds(each)).toContain(after.txId);
    const client = createClient({ url: `http://127.0.0.1:${port}`, table: room });
    for (const { txId, height } of [before, after])
      expect(await client.waitForReceipt({ id: txId })).toMatchObject({ height });
    // Without this validator, the quorum needs the upgraded one.
    await seats[2]?.close();
    await final("with the upgraded validator");
  });

for (const { version, startOlder } of releasesFrom("1.2.0"))
  test(`peers of ${version} follow an amendment, and keep their chain when upgraded`, async ({ site, workspace }) => {
    const room = await site.room({ version: 3, seats: 4 });
    const validator = startOlder(workspace, "validator", "validator", ["--room", `${site.origin}/r/${room}`, "--json"]);
    const seats = await startSeats(site, room, 3);
    const { link, final, amend } = await openTable(site, room, seats);
    const port = await freePort();
    const gateway = startOlder(workspace, "gateway", "gateway", ["--room", link], port);
    const client = createClient({ url: `http://127.0.0.1:${port}`, table: room });
    const before = await final("before");
    await amend({ maxBlockTxs: 77 });
    // Without this validator, the quorum needs the older one.
    await seats[2]?.close();
    const after = await final("after");
    async function expectReceipts(): Promise<void> {
      for (const { txId, height } of [before, after])
        expect(await client.waitForReceipt({ id: txId })).toMatchObject({ height });
    }
    await expectReceipts();

    await Promise.all([validator, gateway].map((peer) => peer.end("SIGTERM")));
    const launch = { env: { ...UNSUPERVISED, GATEWAY_PORT: String(port) } };
    startPeer(workspace, "validator", "validator", ["--room", link, "--json"], launch);
    startPeer(workspace, "gateway", "gateway", ["--room", link], launch);
    await expectReceipts();
    await final("with the upgraded validator");
  });

for (const { version, startOlder } of releasesOf("1.1.0"))
  test(`an observer of ${version} is told to upgrade, even if the table restricts its readers`, async ({
    site,
    workspace,
  }) => {
    const room = await site.room({ version: 3, seats: 4 });
    const { link, amend } = await openTable(site, room, await startSeats(site, room, 4));
    await amend({ readers: "listed" });
    const observer = startOlder(workspace, "validator", "observer", ["--room", link, "--json", "--watch"]);
    await expect
      .poll(() => JSON.stringify(observer.of("warning").map(({ detail }) => detail)))
      .toContain("upgrade Roundtable");
    expect(observer.of("block")).toEqual([]);
  });

for (const { version, runOlder, startOlder } of releasesFrom("1.1.0"))
  test(`validators of ${version} and of this release rotate keys and remove a seat together`, async ({
    site,
    workspace,
  }) => {
    const room = await site.room({ version: 3, seats: 5 });
    const old = startOlder(workspace, "validator", "old", ["--room", `${site.origin}/r/${room}`, "--json"]);
    const seats = await startSeats(site, room, 4);
    const [ada, ben, cleo, dan] = seats as [Headless, Headless, Headless, Headless];
    const { link, final } = await openTable(site, room, seats);
    const seatsOfOld = async ({ folder }: Peer, ...args: string[]) =>
      expect(await runOlder("seats", [...args, "--data", folder])).toMatchObject({ code: 0 });
    async function newcomer(name: string, start: typeof startOlder | typeof startPeer) {
      const path = join(workspace.folder, `${name}.key`);
      const created = await createKeyFile(path, null);
      if (!created.ok) throw new Error(created.error);
      const key = created.value.signingKey;
      const peer = start(workspace, "validator", name, [
        "--room",
        link,
        "--key",
        path,
        "--name",
        name,
        "--stand-in",
        "--json",
      ]);
      for (const { api } of seats) await expect.poll(() => JSON.stringify(api.view().standIns)).toContain(key);
      return { peer, key };
    }

    // An older validator hands its seat to an older newcomer, which skips three heights.
    const second = await newcomer("second", startOlder);
    const from = await untilChanged(ada, async () => {
      for (const { api } of seats) await api.seats.vouch(second.key);
      await seatsOfOld(old, "hand-over");
    });
    await expect.poll(() => second.peer.of("block").at(-1)?.height).toBeGreaterThan(from + 8);
    await old.end("SIGTERM");

    // The older validator follows a removal that only today's validators ask for.
    const removed = keyOf(dan);
    await untilChanged(ada, () => Promise.all(seats.map(({ api }) => api.seats.remove(removed))));
    await seats.pop()?.close();

    // Today's validator hands its seat to today's newcomer. The second of the two vouches is the older validator's.
    const third = await newcomer("third", startPeer);
    await untilChanged(ada, async () => {
      await expect
        .poll(async () => (await runOlder("seats", ["list", "--data", second.peer.folder])).said)
        .toContain("third");
      await seatsOfOld(second.peer, "vouch", third.key);
      await cleo.api.seats.handOver(third.key);
    });
    await Promise.all([cleo.close(), ben.close()]);
    await final("with both newcomers in the quorum");
    expect(
      [old, second.peer, third.peer].flatMap((peer) => peer.of("warning").filter(({ code }) => /^blamed/.test(code))),
    ).toEqual([]);
  });
