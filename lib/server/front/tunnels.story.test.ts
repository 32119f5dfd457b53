/** The front and the routes behind tunnels that rewrite headers or hold responses back. */
import { once } from "node:events";
import { createServer, request } from "node:http";
import { json } from "node:stream/consumers";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { WebSocket } from "ws";
import { GENESIS_HEADER } from "@/lib/network/signaling/presence";
import { relayPath } from "@/lib/network/signaling/relayPacket";
import { createPerson } from "@/lib/network/signaling/testing/fixtures";
import { listenLocally } from "@/lib/network/testing/loopback";
import { openTunnel, type TunnelOptions } from "@/lib/network/testing/tunnel";
import { FRONT_OPTIONS } from "@/lib/server/http/serverOptions";
import { createRoutes } from "@/lib/server/routes";
import { startServer, streamId } from "@/lib/server/testing/serverFixtures";
import { serveApi } from "./api";
import { createFront } from "./front";

const LAN = "192.168.1.20";
vi.mock("node:os", async (original) => ({
  ...(await original<typeof import("node:os")>()),
  networkInterfaces: () => ({ wlan0: [{ address: LAN, family: "IPv4", internal: false, cidr: `${LAN}/24` }] }),
}));

const PUBLIC = { host: "table.example", origin: "https://table.example" };
const OWN_PAGE = { ...PUBLIC, "sec-fetch-site": "same-origin" };

async function serve(trustsProxy: boolean, options: TunnelOptions) {
  const { hub, room } = startServer();
  hub.stun = { address: "0.0.0.0", port: 3478 };
  const routes = createRoutes(() => hub);
  const server = createServer(FRONT_OPTIONS);
  const receive = createFront(server, { hub, trustsProxy })((asked, response) => serveApi(routes, asked, response));
  server.on("request", (asked, response) => void receive(asked, response));
  const local = `http://127.0.0.1:${await listenLocally(server)}`;
  const tunnel = await openTunnel(local, { scheme: "https", ...options });
  onTestFinished(async () => {
    await tunnel.close();
    server.close();
    server.closeAllConnections();
  });
  return { local, tunnel: tunnel.origin, code: (await room()).code };
}

/** Not by `fetch`, which sets Host itself. */
async function post(url: string, headers: Record<string, string>, body: object = {}): Promise<unknown> {
  const asked = request(url, { method: "POST", agent: false, headers: { ...headers, [GENESIS_HEADER]: "3" } });
  const [response] = await once(asked.end(JSON.stringify(body)), "response");
  return json(response);
}

const REWRITES: readonly NonNullable<TunnelOptions["rewrites"]>[] = [[], ["host"], ["origin"], ["host", "origin"]];

describe.each([
  ["distrusts", false],
  ["trusts", true],
])("if the server %s proxy headers", (_, trustsProxy) => {
  test.each(REWRITES.map((rewrites) => ({ rewrites })))(
    "behind a tunnel that rewrites the headers $rewrites, URLs use the public host, other sites are refused, and no LAN address leaks",
    async ({ rewrites }) => {
      const { local, tunnel, code } = await serve(trustsProxy, { rewrites });
      expect(await post(`${tunnel}/api/rooms`, OWN_PAGE)).toMatchObject({
        url: expect.stringMatching(/^https:\/\/table\.example\/r\//),
      });
      for (const origin of ["https://other.example", "http://localhost:1"])
        expect(await post(`${tunnel}/api/rooms`, { ...PUBLIC, origin })).toMatchObject({ code: "foreign-origin" });

      const [guest, host] = [await createPerson("Guest"), await createPerson("Host")];
      const join = async (origin: string, headers: Record<string, string>, stream: number) => {
        const presence = await (origin === local ? host : guest).presence(code);
        return post(`${origin}/api/rooms/${code}/join`, headers, { stream: streamId(stream), presence });
      };
      expect(await join(tunnel, OWN_PAGE, 1)).toMatchObject({ iceServers: [{ urls: ["stun:table.example:3478"] }] });
      expect(await join(local, {}, 2)).toMatchObject({ iceServers: [{ urls: [`stun:${LAN}:3478`] }] });

      // Chromium sends no Sec-Fetch-Site in a WebSocket handshake.
      const url = tunnel + relayPath(code, guest.session, streamId(1));
      await once(new WebSocket(url, { headers: PUBLIC }), "open");
      const warn = vi.spyOn(console, "warn").mockReturnValue();
      onTestFinished(() => warn.mockRestore());
      const foreign = new WebSocket(url, { headers: { ...PUBLIC, origin: "http://localhost:1" } });
      await expect(once(foreign, "open")).rejects.toThrow("403");
    },
  );
});

test("behind a proxy, a localhost origin is refused, even if it has the server's port", async () => {
  const { local, tunnel } = await serve(true, {});
  const origin = `http://localhost:${new URL(local).port}`;
  expect(await post(`${tunnel}/api/rooms`, { ...PUBLIC, origin })).toMatchObject({
    code: "foreign-origin",
    detail: expect.stringContaining(origin),
  });
});

test("polling works through a tunnel that buffers responses", async () => {
  const { tunnel } = await serve(false, { holdsBack: true });
  const response = await fetch(`${tunnel}/api/events?stream=${streamId(1)}&poll=first`);
  expect(await response.text()).toContain('"type":"hello"');
});
