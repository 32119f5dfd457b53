import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { test as base, expect } from "roundtable/playwright";

// Your own fixtures extend this `test`, or join it through `mergeTests`. This one serves the app.
const test = base.extend<{ appUrl: string }>({
  // biome-ignore lint/correctness/noEmptyPattern: Playwright reads a fixture's dependencies from this pattern.
  async appUrl({}, use) {
    const html = readFileSync(new URL("../dapp/index.html", import.meta.url));
    const server = createServer((_, response) => response.setHeader("content-type", "text/html").end(html));
    await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
    await use(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
    server.close().closeAllConnections();
  },
});

test("the app reports a delayed payment during a sequencer fault, and shows it as paid after the fault ends", async ({
  roundtable,
  page,
  appUrl,
}) => {
  test.slow();
  const net = await roundtable.devnet({ evm: true });
  const [alfa, bravo, charlie, delta] = net.validators;
  const recipient = net.accounts[1].address;
  await page.goto(`${appUrl}/?rpc=${net.rpc}`);
  await page.getByLabel("Recipient").fill(recipient);

  const faults = {
    "the sequencer stalls": () => Promise.all([alfa.pause(), bravo.pause()]),
    "the network splits": () => net.partition([alfa, bravo], [charlie, delta]),
    "the sequencer censors the recipient": () => net.censor(recipient),
  };
  for (const [name, inject] of Object.entries(faults))
    await test.step(name, async () => {
      await inject();
      await page.getByRole("button", { name: "Pay 1 ETH" }).click();
      await expect(page.getByRole("status")).toContainText("taking longer than usual");
      await net.heal();
      await expect(page.getByRole("status")).toContainText("Paid in block", { timeout: 20_000 });
    });
});
