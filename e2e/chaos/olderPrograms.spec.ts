/**
 * The SDK and the commands of the last release against today's server, gateway and validator. olderRelease.ts says how they
 * are found. No browser takes part, and no build is needed.
 */
import { join } from "node:path";
import { expect } from "@playwright/test";
import { createClient } from "@/extras/sdk/client";
import { RUN_MS, runOlder, test } from "./olderRelease";

test("the SDK, verify command and validator of the last release work with a new table", async ({ site }) => {
  const gateway = await site.gateway();
  const room = await site.room();
  await site.validator(room);
  await expect.poll(async () => (await gateway.ask(`/ready?table=${room}`)).http, { timeout: RUN_MS }).toBe(200);
  const url = new URL(gateway.url).origin;
  const client = createClient({ url, table: room });
  const receipt = await client.waitForReceipt(await client.submit("from today"));

  const atGateway = ["--server", url, "--room", room];
  expect(await runOlder("submit", [...atGateway, "--wait"], "from before\n")).toMatchObject({ code: 0 });
  const followed = await runOlder("follow", [...atGateway, "--once"]);
  expect(followed).toEqual({ code: 0, said: expect.stringMatching(/from today\n.*from before\n/) });
  expect(await runOlder("verify", ["-", "--network", receipt.networkId], receipt.text)).toMatchObject({ code: 0 });
  const link = `${site.origin}/r/${room}#${receipt.networkId}`;
  const args = ["--room", link, "--data", join(site.home, "older"), "--watch", "--json"];
  expect((await runOlder("validator", args, "", RUN_MS, receipt.txId)).said).toContain(receipt.txId);
});
