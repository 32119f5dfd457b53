/** A gateway waits for a locked archive as it waits for a full disk, which only root could arrange. */
import { join } from "node:path";
import Sqlite from "libsql";
import { expect, test } from "vitest";
import { ARCHIVE_FILE } from "@/extras/gateway/archive/archive";
import { openGateway } from "@/extras/gateway/gateway";
import { readSettings } from "@/extras/gateway/settings";
import { assert } from "@/lib/base/assert";
import { testFolder } from "@/lib/base/files/testing/folders";
import { freePorts } from "@/lib/network/testing/freePorts";

test("a gateway that cannot open its archive yet is live but not ready, and then serves on the same port", async () => {
  const folder = testFolder();
  const [port] = await freePorts(1);
  const get = (path: string) => fetch(`http://127.0.0.1:${port}${path}`);
  const health = async () => (await get("/api/v1/health")).json();
  const settings = readSettings({ GATEWAY_PORT: `${port}`, GATEWAY_HOST: "127.0.0.1" }, 0);
  assert(settings.ok, "the settings are valid");
  const other = new Sqlite(join(folder, ARCHIVE_FILE));
  other.exec("begin exclusive");
  const quiet = { emit: () => undefined, report: () => undefined };
  const place = { origin: "http://127.0.0.1:1", folder, directory: async () => [] };
  const opening = openGateway({ ...place, ...quiet, settings: settings.value });

  await expect.poll(health).toMatchObject({ status: "degraded", database: "busy", disk: "ok" });
  expect((await get("/api/v1/ready")).status).toBe(503);
  expect(await (await get("/metrics")).text()).toContain('roundtable_database_state{state="busy"} 1');
  other.exec("rollback");
  other.close();
  const gateway = await opening;
  expect(await health()).toMatchObject({ status: "ok" });
  await gateway.close();
});
