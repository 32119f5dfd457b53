import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { Agent, createServer, get, type IncomingMessage, request, type Server } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { listenLocally } from "@/lib/network/testing/loopback";
import { FILE_POLICY } from "@/lib/server/http/policy";
import { FRONT_OPTIONS } from "@/lib/server/http/serverOptions";
import { startServer } from "@/lib/server/testing/serverFixtures";
import { createFiles } from "./files";
import { createFront } from "./front";

const SCRIPT = `say("${"äß ".repeat(1_000)}");`;
const FONT = Buffer.from([0, 1, 2, 254, 255]);

let server: Server;
let origin: string;
/** The files are deleted before anybody asks, as a new build does it. */
beforeAll(async () => {
  const folder = mkdtempSync(join(tmpdir(), "roundtable-files-"));
  mkdirSync(join(folder, "chunks", "r"), { recursive: true });
  writeFileSync(join(folder, "chunks", "r", "a~b-1.js"), SCRIPT);
  writeFileSync(join(folder, "font.woff2"), FONT);
  writeFileSync(join(folder, "source.ts"), "");
  const serveFile = createFiles(folder);
  rmSync(folder, { recursive: true });
  server = createServer(FRONT_OPTIONS);
  const front = createFront(server, { hub: startServer().hub, trustsProxy: false, serveFile });
  const receive = front(async (_request, response) => void response.writeHead(404).end());
  server.on("request", (request, response) => void receive(request, response));
  origin = `http://127.0.0.1:${await listenLocally(server)}`;
});
afterAll(() => server.close());

/** People with a browser each, which opens six connections to one host. */
const agents = (count: number): readonly Agent[] =>
  Array.from({ length: count }, () => new Agent({ keepAlive: true, maxSockets: 6 }));

const ask = (path: string, init: RequestInit = {}): Promise<Response> =>
  fetch(`${origin}/_next/static/${path}`, { ...init, headers: { "accept-encoding": "identity", ...init.headers } });

describe("the build's static files", () => {
  test("are served unchanged, with immutable caching and the CSP for files", async () => {
    const response = await ask("chunks/r/a~b-1.js?dpl=1");
    expect(await response.text()).toBe(SCRIPT);
    expect(Object.fromEntries(response.headers)).toMatchObject({
      "content-type": "text/javascript; charset=utf-8",
      "content-security-policy": FILE_POLICY,
      "cache-control": "public, max-age=31536000, immutable",
      "x-content-type-options": "nosniff",
      vary: "accept-encoding",
    });
    expect(Buffer.from(await (await ask("font.woff2")).arrayBuffer())).toEqual(FONT);
  });

  test.each([
    ["gzip, deflate, br", "br"],
    ["gzip, deflate", "gzip"],
    ["br;q=0, gzip", "gzip"],
  ])("are compressed for a client that accepts %s, except for fonts", async (accepted, encoding) => {
    const headers = { "accept-encoding": accepted };
    const script = await ask("chunks/r/a~b-1.js", { headers });
    expect(script.headers.get("content-encoding")).toBe(encoding);
    expect(Number(script.headers.get("content-length"))).toBeLessThan(SCRIPT.length / 10);
    expect(await script.text()).toBe(SCRIPT);
    expect((await ask("font.woff2", { headers })).headers.get("content-encoding")).toBeNull();
  });

  test("have a Content-Length in the response to HEAD", async () => {
    const head = await ask("font.woff2", { method: "HEAD" });
    expect([head.status, head.headers.get("content-length"), await head.text()]).toEqual([200, "5", ""]);
  });

  test.each([["source.ts"], ["chunks"], ["none.js"]])("respond with 404 for %s", async (path) => {
    expect((await ask(path)).status).toBe(404);
  });

  // Sent as they are: `fetch` would leave the detours out.
  test.each([
    ["../static/font.woff2", 400],
    ["chunks/../font.woff2", 400],
    ["%2e%2e/static/font.woff2", 400],
    ["chunks\\..\\font.woff2", 400],
    ["%E0%A4%A", 400],
    ["/font.woff2", 404],
    ["font.woff2%00", 404],
  ])("are not served under the malformed path %s", async (path, status) => {
    const asked = request(`${origin}/_next/static/`, { path: `/_next/static/${path}` }).end();
    const [response] = (await once(asked, "response")) as [IncomingMessage];
    response.resume();
    expect(response.statusCode).toBe(status);
  });

  test("reject POST with 405", async () => {
    expect((await ask("font.woff2", { method: "POST", body: "x" })).status).toBe(405);
  });

  test("are served to 100 browsers behind one address that load a page at once", { tags: "long" }, async () => {
    const load = async (agent: Agent): Promise<number | undefined> => {
      const asked = get(`${origin}/_next/static/font.woff2`, { agent });
      const [response] = (await once(asked, "response")) as [IncomingMessage];
      await buffer(response);
      return response.statusCode;
    };
    const hall = agents(100);
    const codes = await Promise.all(hall.flatMap((agent) => Array.from({ length: 40 }, () => load(agent))));
    for (const agent of hall) agent.destroy();
    expect(codes.filter((code) => code !== 200)).toEqual([]);
  });
});
