/** A standalone gateway whose link has the code of one table and the network ID of another. */
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { assert } from "@/lib/base/assert";
import type { NetworkId } from "@/lib/protocol/chain/ids";
import { openGateway } from "./gateway";
import { readSettings } from "./settings";
import { startSite } from "./testing/testSite";

const PATIENCE = { timeout: 20_000, interval: 100 };

test("a gateway with a wrong network ID names that cause to its readiness check and to its clients", async () => {
  const site = await startSite();
  onTestFinished(site.close);
  const code = await site.room();
  const validator = await site.validator(code);
  await vi.waitUntil(() => validator.api.status().networkId, PATIENCE);
  const settings = readSettings({ GATEWAY_PORT: "0" }, 0);
  assert(settings.ok, "the settings are valid");
  const gateway = await openGateway({
    origin: site.origin,
    folder: join(site.home, "gateway"),
    settings: settings.value,
    directory: null,
    emit: () => undefined,
    report: (error) => expect.unreachable(String(error)),
  });
  onTestFinished(() => gateway.close());
  const networkId = "ab".repeat(32) as NetworkId;
  await gateway.add(code, { networkId, checkpoint: null });
  for (const path of ["/ready", `/ready?table=${code}`, `/tables/${networkId}`, `/tables/${code}/head`])
    await expect
      .poll(async () => (await fetch(gateway.url + path)).json(), PATIENCE)
      .toMatchObject({ status: 503, detail: expect.stringContaining("does not have the network ID") });
});
