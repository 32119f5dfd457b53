import { expect, test } from "vitest";
import { STATE_SECONDS_DEFAULT } from "@/extras/ethereum/chain/states";
import { GATEWAY } from "@/lib/server/settings/variables";
import { BOUNDS } from "./ethereum/capacity";
import { readSettings } from "./settings";

const SECRET = "0123456789abcdef";

test("by default, a gateway listens on 127.0.0.1 at its default port, or at any free port if the default exceeds 65535", () => {
  expect(readSettings({}, 3001)).toMatchObject({ ok: true, value: { host: "127.0.0.1", port: 3001, origins: [] } });
  expect(readSettings({}, 65_536)).toMatchObject({ ok: true, value: { port: 0 } });
});

test("the help names the defaults that Ethereum chains have", () => {
  expect(GATEWAY.GATEWAY_EVM_CHAINS.what).toContain(`default ${BOUNDS.chains};`);
  expect(GATEWAY.GATEWAY_EVM_DISK_MIB.what).toContain(`default ${BOUNDS.diskMib};`);
  expect(GATEWAY.GATEWAY_EVM_STATE_SECONDS.what).toContain(`default ${STATE_SECONDS_DEFAULT})`);
});

test.each([
  [{ GATEWAY_PORT: "80.5" }, "got GATEWAY_PORT 80.5"],
  [{ API_KEYS: "app" }, "entry 1 of API_KEYS does not have the form name=secret"],
  [{ API_KEYS: "app=short" }, "got a secret of 5 characters for app"],
  [{ API_KEYS: `a=${SECRET},b=${SECRET}` }, "a and b have the same secret"],
  [{ API_WRITE: "keys" }, "API_WRITE=keys requires at least one key"],
  [{ API_WRITE: "yes" }, "got API_WRITE yes"],
  [{ DATABASE_URL: `mysql://app:${SECRET}@db.example/tables` }, "got a DATABASE_URL of another kind, want postgres://"],
  [{ GATEWAY_EVM_CHAINS: "off" }, "got GATEWAY_EVM_CHAINS off"],
  [{ GATEWAY_EVM_DISK_MIB: "0" }, "want an integer of at least 1"],
  [{ API_ORIGINS: "app.example" }, "got app.example in API_ORIGINS"],
  [{ API_ORIGINS: "https://app.example/page" }, "got https://app.example/page in API_ORIGINS"],
  [{ API_ORIGINS: "*,https://app.example" }, "want either * or"],
])("the invalid setting %j is refused with an explanation that reveals no secret", (env, error) => {
  const read = readSettings(env, 3001);
  expect(read).toEqual({ ok: false, error: expect.stringContaining(error) });
  expect(JSON.stringify(read)).not.toContain(SECRET);
});

test("tables expire only if the operator has set a number of days", () => {
  expect(readSettings({}, 0)).toMatchObject({ value: { expireDays: 0 } });
  expect(readSettings({ GATEWAY_EXPIRE_DAYS: "90" }, 0)).toMatchObject({ value: { expireDays: 90 } });
  for (const days of ["-1", "0.5", "3 months"]) expect(readSettings({ GATEWAY_EXPIRE_DAYS: days }, 0).ok).toBe(false);
});
