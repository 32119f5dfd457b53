/** Tabs, the SDK and the commands through a real nginx with the configuration of the manual (nginx.ts). */

import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect } from "@playwright/test";
import { WebSocket } from "ws";
import { type Actor, createNetwork, expectFinal, expectRole, test } from "@/e2e/helpers/actors";
import { NGINX, startNginx } from "@/e2e/helpers/nginx";
import { must, openShell } from "@/e2e/package/people";
import { REQUEST_BYTES_MAX } from "@/extras/ethereum/rpc/limits";
import { programArgs, ROOT } from "@/lib/cli/tools";
import { startEvmDevnet } from "@/tools/harness/devnet";

// biome-ignore lint/suspicious/noSkippedTests: nginx is not a dependency; .ci/install installs it.
test.skip(NGINX === undefined, "nginx is not installed");
test.use({ ignoreHTTPSErrors: true });

const node = (path: string): string => [process.execPath, ...programArgs(path)].map((part) => `"${part}"`).join(" ");

test(
  "tabs finalize transactions through nginx, and programs submit, follow and verify through it",
  { tag: "@long" },
  async ({ context }, testInfo) => {
    const shell = openShell(ROOT);
    const server = await shell.serve(`TRUST_PROXY=1 GATEWAY_PORT=0 ICE_SERVERS='[]' ${node("lib/commands/start.ts")}`);
    const nginx = await startNginx(new URL(server.origin).port).catch(async (error: unknown) => {
      await server.stop();
      throw error;
    });
    try {
      const data = { seats: 4, preset: "fast", params: { roundMs: 3_000, idleMs: 2_000 }, api: true };
      // By the plain address: the redirect must keep the method and the body.
      const created = await context.request.post(`${nginx.plainOrigin}/api/rooms`, { data });
      expect(created.status()).toBe(201);
      const { code } = await created.json();
      const network = createNetwork(context, nginx.origin);
      const tabs: Actor[] = [];
      while (tabs.length < data.seats) tabs.push(await network.tab(code, "?new"));
      for (const tab of tabs) await expectRole(tab, "validating");
      const [ada, ben] = tabs as [Actor, Actor];
      const { id } = await ada.submit("from a tab");
      await expectFinal(ben, id);

      const link = `${nginx.origin}/r/${code}#${(await ada.status()).networkId}`;
      const trusting = `NODE_EXTRA_CA_CERTS="${nginx.certificate}"`;
      const follow = shell.start(`${trusting} exec ${node("extras/sdk/commands/follow.ts")} --room '${link}'`);
      await expect.poll(follow.said, { timeout: 120_000 }).toContain("from a tab");
      const lines = testInfo.outputPath("lines.txt");
      writeFileSync(lines, "from a command\n");
      await must(shell, `${trusting} ${node("extras/sdk/commands/submit.ts")} --room '${link}' --wait < "${lines}"`);
      // The stream was open before: nginx does not hold its events back.
      await expect.poll(follow.said, { timeout: 60_000 }).toContain("from a command");
      await follow.end("SIGTERM");

      const said = await must(shell, `${trusting} ${node("e2e/helpers/proxy.program.ts")} '${link}' ${id}`);
      expect(JSON.parse(said)).toEqual({
        verified: "from a tab",
        accepted: 12,
        waited: "final",
        tooLarge: "body-too-large",
      });
      expect(nginx.log()).not.toContain("too large body");
      expect(network.mishaps, "errors in the tabs' consoles").toEqual([]);
    } finally {
      await nginx.stop();
      await server.stop();
    }
  },
);

test("JSON-RPC works through nginx: the largest request, and a WebSocket", { tag: "@long" }, async ({ request }) => {
  const devnet = startEvmDevnet(["--evm", "--seats", "1"], { TRUST_PROXY: "1" });
  try {
    const direct = new URL((await devnet.ready).rpc);
    const nginx = await startNginx(direct.port);
    try {
      const url = `${nginx.origin}${direct.pathname}`;
      const asked = JSON.stringify({ jsonrpc: "2.0", id: 1, method: "eth_chainId" });
      const response = await request.post(url, { data: Buffer.from(asked.padEnd(REQUEST_BYTES_MAX)) });
      expect(await response.json()).toHaveProperty("result");
      const socket = new WebSocket(url.replace("http", "ws"), { ca: readFileSync(nginx.certificate) });
      await once(socket, "open");
      socket.send(asked);
      expect(JSON.parse((await once(socket, "message"))[0])).toHaveProperty("result");
      socket.terminate();
    } finally {
      await nginx.stop();
    }
  } finally {
    await devnet.stop();
  }
});

test("while servers run different releases, nginx finds each script at the server that has it", async ({ request }) => {
  const scripts = ["old", "new", "newer"].map((name) => `/_next/static/${name}.js`);
  const servers = scripts.map((own) =>
    createServer(({ url, headers }, response) =>
      response.writeHead(url === own ? 200 : 404).end(headers["x-forwarded-for"]),
    )
      .listen(0, "127.0.0.1")
      .unref(),
  );
  await Promise.all(servers.map((server) => once(server, "listening")));
  const nginx = await startNginx(...servers.map((server) => String((server.address() as AddressInfo).port)));
  try {
    for (let load = 0; load < 10; load++)
      for (const script of scripts) {
        const response = await request.get(nginx.origin + script, { headers: { "x-forwarded-for": "192.0.2.1" } });
        expect([response.status(), await response.text()]).toEqual([200, "127.0.0.1"]);
      }
    // This status tells an open page that the server was updated.
    expect((await request.head(`${nginx.origin}/_next/static/gone.js`)).status()).toBe(404);
  } finally {
    await nginx.stop();
    for (const server of servers) server.close();
  }
});
