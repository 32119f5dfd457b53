/** A test's own app, on another loopback port, and the servers that the fixture starts. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, test } from "@/lib/playwright/index";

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
