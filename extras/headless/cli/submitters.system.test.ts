/** P19: on a table with `submitters`, real processes without a listed key get no transaction into the log. */

import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { afterAll, describe, expect, test, vi } from "vitest";
import { openHeadless } from "@/extras/headless/headless";
import { createKeyFile } from "@/extras/headless/keys/keyFile";
import { createServerFetch } from "@/extras/headless/serverFetch";
import { serveSignaling } from "@/lib/cli/testing/signalingServer";
import { finalIds, startPeer, UNSUPERVISED } from "@/tools/harness/peers";
import { openWorkspace } from "@/tools/harness/workspace";

// The observer in this process plays a modified node, which skips the local check. The child processes are unmodified.
vi.mock("@/lib/validator/machine/state/submitters", async (original) => ({
  ...(await original<object>()),
  maySubmit: () => true,
}));

const PATIENCE = { timeout: 90_000, interval: 200 };
const PASSWORD = `Basic ${btoa("ada:lemons")}`;
const API_KEY = "made-up-for-this-test";
const API_KEYS = `ops=${API_KEY}`;

const workspace = openWorkspace("submitters");
const server = await serveSignaling(PASSWORD);
afterAll(() => {
  server.stop();
  return workspace.close();
});

function run(
  command: "validator" | "gateway",
  code: string,
  args: readonly string[],
  env: Record<string, string> = {},
) {
  const link = `${server.url.replace("//", "//ada:lemons@")}/r/${code}`;
  const launch = { env: { ...UNSUPERVISED, ...env }, stderr: "keep" } as const;
  return startPeer(workspace, command, randomUUID(), ["--room", link, ...args], launch);
}

async function keyFile(name: string) {
  const path = join(workspace.folder, `${name}.key`);
  const created = await createKeyFile(path, null);
  if (!created.ok) throw new Error(created.error);
  return { path, keys: created.value };
}

/** Posts a transaction once the gateway is ready to decide on it. */
async function post(gateway: ReturnType<typeof run>, text: string, key?: string) {
  const [, url] = await gateway.line(/The gateway is ready: (\S+)/);
  await gateway.line(/the table has started/);
  await vi.waitFor(async () => expect((await fetch(`${url}`)).status).toBe(200), PATIENCE);
  const headers = { "content-type": "application/json", ...(key && { authorization: `Bearer ${key}` }) };
  const response = await fetch(`${url}/transactions`, { method: "POST", headers, body: JSON.stringify({ text }) });
  return { status: response.status, ...(await response.json()) };
}

describe("at a table that restricts who may submit", { timeout: 4 * PATIENCE.timeout }, () => {
  test("only the transactions of listed keys are finalized", async () => {
    const [listed, unlisted] = await Promise.all([keyFile("listed"), keyFile("unlisted")]);
    const { code } = await server.room({ seats: 1, preset: "fast", params: { submitters: [listed.keys.signingKey] } });
    const validator = run("validator", code, ["--json"]);
    await validator.line(/"event":"block"/);

    const fetch = createServerFetch({ origin: server.url, authorization: PASSWORD });
    const where = {
      roomCode: code,
      networkId: null,
      origin: server.url,
      folder: join(workspace.folder, "modified"),
      fetch,
    };
    const opened = await openHeadless({ ...where, name: "modified", watch: true, identity: unlisted.keys });
    if (!opened.ok) throw new Error(opened.error);
    const modified = opened.value;
    try {
      await modified.session.start();
      await vi.waitFor(() => expect(modified.api.status().tip.height).toBeGreaterThan(0), PATIENCE);
      modified.api.on("message", () => undefined); // A process traces all messages only while a script watches them.
      await modified.api.submit("from a modified node");
      const sent = expect.objectContaining({ type: "message", direction: "out", kind: "transactions", to: 0 });
      await vi.waitFor(async () => expect(await modified.api.trace()).toContainEqual(sent), PATIENCE);

      const stranger = run("validator", code, ["--watch", "--stdin", "--json"]);
      stranger.say("no key");
      await stranger.line(/"event":"refused","code":"not-submitter"/);
      const strangeGateway = run("gateway", code, ["--key", unlisted.path], { API_KEYS });
      expect(await post(strangeGateway, "unlisted key", API_KEY)).toMatchObject({ status: 403, code: "not-submitter" });
      // Their link has no network ID. The founder's has none either, but the founder has signed the genesis.
      await strangeGateway.line(/--room has no network ID/);
      expect(stranger.err.join()).toContain("--room has no network ID");
      expect(validator.err.join()).not.toContain("network ID");

      const env = { GATEWAY_KEY_FILE: listed.path, API_KEYS };
      const gateway = run("gateway", code, [], env);
      expect(await post(gateway, "no API key")).toMatchObject({ status: 401 });
      expect((await fetch(`${(await gateway.line(/The gateway is ready: (\S+)/))[1]}/blocks/1`)).status).not.toBe(401);
      const posted = await post(gateway, "through the gateway", API_KEY);
      await validator.line(new RegExp(posted.id));
      const watcher = run("validator", code, ["--watch", "--stdin", "--json", "--key", listed.path]);
      watcher.say("through an observer");
      const [, watched = ""] = await watcher.line(/"event":"accepted","id":"(\w+)"/);
      await validator.line(new RegExp(watched));

      expect(finalIds(validator)).toEqual([posted.id, watched]);
    } finally {
      await modified.close();
    }
  });

  test("a gateway whose key file is missing names the file and exits", async () => {
    const gateway = run("gateway", "7QK4MZ2X", ["--key", join(workspace.folder, "missing.key")]);
    expect(await gateway.ended).toBe(1);
    await gateway.line(/Cannot use the key file .*missing\.key/);
  });
});
