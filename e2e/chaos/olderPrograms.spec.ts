/**
 * The SDK and the commands of an older release against today's server, gateway and validator. olderRelease.ts says how they
 * are found. No browser takes part, and no build is needed.
 */
import { join } from "node:path";
import { expect } from "@playwright/test";
import type { TestSite } from "@/lib/gateway/testing/testSite";
import { createClient } from "@/lib/sdk/client";
import { RELEASES, RUN_MS, releasesFrom, releasesOf, test } from "./olderRelease";

const WAITING_MS = 15_000;

/** A running table of one seat with a final transaction. */
async function openTable(site: TestSite, about: { readonly version?: number }) {
  const gateway = await site.gateway();
  const room = await site.room(about);
  await site.validator(room);
  await expect.poll(async () => (await gateway.ask(`/ready?table=${room}`)).http, { timeout: RUN_MS }).toBe(200);
  const url = new URL(gateway.url).origin;
  const client = createClient({ url, table: room });
  const receipt = await client.waitForReceipt(await client.submit("from today"));
  return { room, client, receipt, atGateway: ["--server", url, "--room", room] };
}

for (const { version, runOlder } of RELEASES)
  test(`the SDK and verify command of ${version} work with a table that has the default genesis version`, async ({
    site,
  }) => {
    const { client, receipt, atGateway } = await openTable(site, {});
    expect((await client.getHead()).header).not.toHaveProperty("version");
    expect(await runOlder("submit", [...atGateway, "--wait"], "from before\n")).toMatchObject({ code: 0 });
    const followed = await runOlder("follow", [...atGateway, "--once"]);
    expect(followed).toEqual({ code: 0, said: expect.stringMatching(/from today\n.*from before\n/) });
    expect(await runOlder("verify", ["-"], receipt.text)).toMatchObject({ code: 0 });
  });

for (const { version, runOlder } of releasesFrom("1.1.0"))
  test(`the SDK, verify command and validator of ${version} work with a table of genesis version 3`, async ({
    site,
  }) => {
    const { room, receipt, atGateway } = await openTable(site, { version: 3 });
    expect(await runOlder("submit", [...atGateway, "--wait"], "from before\n")).toMatchObject({ code: 0 });
    const followed = await runOlder("follow", [...atGateway, "--once"]);
    expect(followed).toEqual({ code: 0, said: expect.stringMatching(/from today\n.*from before\n/) });
    expect(await runOlder("verify", ["-"], receipt.text)).toMatchObject({ code: 0 });
    const link = `${site.origin}/r/${room}#${receipt.networkId}`;
    const args = ["--room", link, "--data", join(site.home, "older"), "--watch", "--json"];
    expect((await runOlder("validator", args, "", RUN_MS, receipt.txId)).said).toContain(receipt.txId);
  });

for (const { version, runOlder } of releasesOf("1.0.0"))
  test(`the SDK, verify command and validator of ${version} refuse genesis version 3, and say why`, async ({
    site,
  }) => {
    const { room, receipt, atGateway } = await openTable(site, { version: 3 });
    const refused = { code: 1, said: expect.stringMatching(/version 3/) };
    expect.soft(await runOlder("submit", atGateway, "from 1.0.0\n")).toEqual(refused);
    expect.soft(await runOlder("follow", atGateway)).toEqual(refused);
    expect.soft(await runOlder("verify", ["-"], receipt.text)).toEqual({
      code: 1,
      said: expect.stringContaining('got format "roundtable-receipt/3", want roundtable-receipt/2'),
    });
    for (const code of [room, await site.room({ version: 3 })]) {
      const args = ["--server", site.origin, "--room", code, "--data", join(site.home, `older-${code}`)];
      expect.soft(await runOlder("validator", args)).toEqual(refused);
    }
    // With a network ID, the older validator takes no refusal of the server as final. It warns, and waits for peers.
    const link = `${site.origin}/r/${room}#${receipt.networkId}`;
    const waiting = await runOlder("validator", ["--room", link, "--data", join(site.home, "older")], "", WAITING_MS);
    expect(waiting.said).toMatch(/version 3/);
  });
