/** A test's own app, on another loopback port, and the servers that the fixture starts. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, test } from "@/lib/playwright/index";
import { createTable } from "@/lib/playwright/tabs";

/** Runs in the app's page. */
async function pay(api: string): Promise<string> {
  const request = { method: "POST", headers: { "content-type": "application/json" }, body: '{"text":"pay Ben 5"}' };
  return (await (await fetch(`${api}/transactions`, request)).json()).id;
}

test("a page on another loopback port submits to a table of tabs at once, and to a devnet", async ({
  roundtable,
  page,
}) => {
  const app = createServer((_, response) => response.setHeader("content-type", "text/html").end("<p>Shop"));
  await once(app.listen(0, "127.0.0.1"), "listening");
  await page.goto(`http://127.0.0.1:${(app.address() as AddressInfo).port}`).finally(() => app.close());

  const origin = await roundtable.url();
  const [ada] = await roundtable.open(1, { api: true });
  const { room, networkId } = await ada.status();
  expect((await fetch(`${origin}/api/v1/ready?table=${room}`)).status).toBe(200);
  await expect(ada).toFinalize(await page.evaluate(pay, `${origin}/api/v1/tables/${room}`));
  expect(await ada.link()).toBe(`${origin}/r/${room}#${networkId}`);

  const net = await roundtable.devnet({ seats: 1 });
  await expect(net.validators).toFinalize(await page.evaluate(pay, net.api));
  for (const url of [origin, net.url])
    expect((await fetch(`${url}/api/v1/health`, { headers: { origin: "https://app.example" } })).status).toBe(403);
});

test.describe
  .serial("a worker's own server", () => {
    let api: string;

    test("lets one address exceed the limits for strangers, as a devnet does", async ({ roundtable }) => {
      const [ada] = await roundtable.open(1, { api: true });
      api = `${await roundtable.url()}/api/v1/tables/${(await ada.status()).room}`;
      const net = await roundtable.devnet({ seats: 1 });
      for (const url of [api, net.api]) {
        // One more than a gateway allows a stranger's address.
        const streams = await Promise.all(Array.from({ length: 65 }, () => fetch(`${url}/stream/blocks`)));
        expect(new Set(streams.map(({ status }) => status))).toEqual(new Set([200]));
        await Promise.all(streams.map(({ body }) => body?.cancel()));
      }
      // A stranger may create 120 tables at once.
      const origin = await roundtable.url();
      await Promise.all(Array.from({ length: 200 }, () => createTable(origin, { seats: 1 })));
    });

    test("no longer serves the table of the test that has ended", async () => {
      await expect.poll(async () => (await (await fetch(api)).json()).code).toBe("unknown-table");
    });
  });
