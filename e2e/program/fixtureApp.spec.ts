/** A test's own app, on another loopback port, and the servers that the fixture starts. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { TestInfo } from "@playwright/test";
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

test("a page that route.fulfill has served submits to a devnet, whatever its origin", async ({ roundtable, page }) => {
  const sites = ["https://shop.example", "http://shop.example"];
  const net = await roundtable.devnet({ seats: 1, env: { API_ORIGINS: ["loopback", ...sites].join() } });
  for (const origin of ["http://localhost:5173", ...sites]) {
    await page.route(`${origin}/**`, (route) => route.fulfill({ contentType: "text/html", body: "<p>Shop" }));
    await page.goto(origin);
    await expect(net.validators).toFinalize(await page.evaluate(pay, net.api));
  }
});

test.describe
  .serial("a failed test", () => {
    let failed: TestInfo;

    test.fail("has an app whose origin the devnet refuses", async ({ page, roundtable }, info) => {
      failed = info;
      await roundtable.open(1);
      const net = await roundtable.devnet({ seats: 1 });
      await page.route("https://shop.example/**", (route) =>
        route.fulfill({ contentType: "text/html", body: "<h1>Tickets</h1>" }),
      );
      await page.goto("https://shop.example");
      await page.evaluate(pay, net.api);
    });

    test("names the blocked request and the remedy", () => {
      expect(failed.errors.at(-1)?.message).toMatch(
        /blocked the app's.*add https:\/\/shop.example to its API_ORIGINS/s,
      );
    });

    test("describes the app's page in error-context.md, although the tabs close first", () => {
      const path = failed.attachments.find(({ name }) => name === "error-context")?.path ?? "";
      expect(readFileSync(path, "utf8")).toContain('heading "Tickets"');
    });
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
