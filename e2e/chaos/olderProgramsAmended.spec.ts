/** P40: the programs of the last release at a table that changes. olderRelease.ts says how they are found. */
import { join } from "node:path";
import { expect as expectSoon } from "@playwright/test";
import type { TestSite } from "@/extras/gateway/testing/testSite";
import type { Headless } from "@/extras/headless/headless";
import { createKeyFile } from "@/extras/headless/keys/keyFile";
import { createClient } from "@/extras/sdk/client";
import { present } from "@/lib/base/assert";
import { type Peer, startPeer, UNSUPERVISED } from "@/tools/harness/peers";
import { freePort } from "@/tools/harness/ports";
import { RUN_MS, runOlder, startOlder, test } from "./olderRelease";

const expect = expectSoon.configure({ timeout: RUN_MS });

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

test("the SDK and verify command of the last release keep working with an amended table", async ({ site }) => {
  const room = await site.room({ seats: 4, params: { sealedMax: 0 } });
  const { client, link, atGateway, final, amend } = await openTable(site, room, await startSeats(site, room, 4));
  const before = await final("before");
  const watching = runOlder("follow", atGateway, "", 3 * RUN_MS, "the end");
  await amend({ maxTxBytes: 100_000, sealedMax: 8 });
  const large = await final("large ".repeat(15_000));
  const sealed = await client.waitForOpening(await client.submitSealed("secret"));
  await amend({ maxBlockTxs: 77 });
  expect(await runOlder("submit", [...atGateway, "--wait"], "the end\n")).toMatchObject({ code: 0 });
  const all = /before\n.*large large.*secret.*the end\n/s;
  expect((await watching).said).toMatch(all);
  expect(await runOlder("follow", [...atGateway, "--once"])).toEqual({ code: 0, said: expect.stringMatching(all) });
  for (const { text } of [before, large, await final("after")])
    expect(await runOlder("verify", ["-", "--network", link], text)).toMatchObject({ code: 0 });

  expect(await runOlder("submit", [...atGateway, "--wait"], `${"x".repeat(90_000)}\n`)).toMatchObject({ code: 0 });
  expect(await runOlder("submit", [...atGateway, "--sealed", "--wait"], "secret\n")).toMatchObject({ code: 0 });
  expect(await runOlder("verify", ["-", "--network", link], sealed.receipt.text)).toMatchObject({ code: 0 });
});

test("peers of the last release follow an amendment, and keep their chain when upgraded", async ({
  site,
  workspace,
}) => {
  const room = await site.room({ seats: 4 });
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

test("validators of the last release and of this release rotate keys and remove a seat together", async ({
  site,
  workspace,
}) => {
  const room = await site.room({ seats: 5 });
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
