/** Commands behind an office's proxy, which alone knows the names that end in `.test`. Like Squid, it refuses CONNECT to port 80. */
import { createServer, request } from "node:http";
import { connect, createServer as createTcpServer } from "node:net";
import { pipeline } from "node:stream";
import { afterAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { WebSocketServer } from "ws";
import { listenLocally } from "@/lib/network/testing/loopback";
import { runNode } from "./testing/runNode";

const LOGIN = "ada:l%40mons%";
const REACHED = { l1: "0x7", sdk: 200, stream: "data: first\n\n", relay: 7 };
/** Stands for the office's resolver, so that no test asks the machine's. It knows only `lan.test`. */
const RESOLVER = `import dns from "node:dns"; const real = dns.lookup;
  dns.lookup = (name, ...rest) => /^(lan.test|localhost|127.0.0.1)$/.test(name) ? real("127.0.0.1", ...rest) : process.nextTick(rest.at(-1), new Error("ENOTFOUND"));`;

const server = createServer(({ url, headers }, response) => {
  if (headers["proxy-authorization"]) response.writeHead(400).end();
  // The stream stays open, so its event arrives only if nothing buffers it.
  else if (url === "/events") response.write(REACHED.stream);
  else response.end(JSON.stringify({ result: REACHED.l1 }));
});
new WebSocketServer({
  server,
  verifyClient: ({ req }, answer) =>
    req.url === "/moved" ? answer(false, 307, "", { location: "/relay" }) : answer("authorization" in req.headers),
}).on("connection", (socket) => socket.on("message", (data) => socket.send(data)).on("error", () => undefined));
const port = await listenLocally(server);

const asked: string[] = [];
const statusFor = (target = "", login = ""): number =>
  login !== `Basic ${btoa("ada:l@mons%")}` ? 407 : target.includes("down.test") ? 502 : 200;
const proxy = createServer((near, answer) => {
  asked.push(`${near.method} ${near.url}`);
  const { "proxy-authorization": login, ...headers } = near.headers;
  const status = statusFor(near.url, login);
  if (status !== 200) return void answer.writeHead(status, { "content-type": "text/html" }).end("<h1>No</h1>");
  const options = { host: "127.0.0.1", port, path: new URL(near.url ?? "").pathname, method: near.method, headers };
  const far = request(options, (got) => pipeline(got, answer.writeHead(got.statusCode ?? 0, got.headers), () => {}));
  pipeline(near, far, () => {});
}).on("connect", ({ url = "", headers }, near) => {
  asked.push(`CONNECT ${url}`);
  const status = url === "table.test:80" ? 403 : statusFor(url, headers["proxy-authorization"]);
  near.on("error", () => undefined).write(`HTTP/1.1 ${status} Said\r\n\r\n`);
  if (status === 200) pipeline(near, connect(port, "127.0.0.1"), near, () => {});
  else near.end();
});
const address = `127.0.0.1:${await listenLocally(proxy)}`;
const PROXY = `http://${LOGIN}@${address}`;

beforeEach(() => void asked.splice(0));
afterAll(() => {
  for (const each of [server, proxy]) each.close().closeAllConnections();
});

function run(origins: readonly string[], variables: Record<string, string>) {
  // An undefined value removes the machine's own variable. On Windows, an empty one would hide the other spelling.
  const removed = Object.keys(process.env).flatMap((name) => (/_proxy$/i.test(name) ? [[name, undefined]] : []));
  const env = Object.fromEntries(removed.filter(([name]) => !(`${name}` in variables)));
  const resolver = `--import=data:text/javascript,${encodeURIComponent(RESOLVER)}`;
  return runNode([resolver, "lib/cli/run.mjs", "lib/cli/testing/proxied.program.ts", ...origins], {
    env: { ...env, ...variables },
  });
}

async function outcomes(variables: Record<string, string>, ...origins: string[]): Promise<Record<string, unknown>[]> {
  const { code, out, err } = await run(origins, variables);
  expect([code, err]).toEqual([0, ""]);
  expect(out).not.toContain("mons");
  return out
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
}

const failing = (pattern: RegExp) =>
  Object.fromEntries(Object.keys(REACHED).map((client) => [client, expect.stringMatching(pattern)]));

test("every client passes the proxy with its password, and only a WebSocket needs a tunnel", async () => {
  const [open, closed] = await outcomes(
    { http_proxy: `${LOGIN}@${address}` },
    "http://table.test:3000",
    "http://table.test",
  );
  expect(open).toEqual(REACHED);
  expect(closed).toEqual({ ...REACHED, relay: expect.stringMatching(/proxy in http_proxy.*403/) });
});

test("loopback and the hosts in NO_PROXY are reached directly, and their errors name no proxy", async () => {
  const origins = ["127.0.0.1", "localhost", "lan.test", "gone.lan.test"].map((host) => `http://${host}:${port}`);
  // With this, newer versions of Node send even loopback requests to the proxy.
  const builtIn = { NODE_USE_ENV_PROXY: "1", NODE_NO_WARNINGS: "1" };
  const got = await outcomes(
    { HTTP_PROXY: `http://${address}`, NO_PROXY: "other.test, .lan.test", ...builtIn },
    ...origins,
  );
  expect(got).toEqual([REACHED, REACHED, REACHED, failing(/^(?!.*proxy).*ENOTFOUND/i)]);
  expect(asked).toEqual([]);
});

test("a refusal names the variable and the status, and HTTPS_PROXY applies to https", async () => {
  const variables = { HTTP_PROXY: PROXY, HTTPS_PROXY: `http://ada:wrong-lemons@${address}` };
  expect(await outcomes(variables, "http://down.test", "https://table.test")).toEqual([
    failing(/proxy in HTTP_PROXY.*502/i),
    failing(/proxy in HTTPS_PROXY.*407/i),
  ]);
});

test("without HTTPS_PROXY, https uses HTTP_PROXY, but not the other way round", async () => {
  const refused = failing(/proxy in HTTP_PROXY.*407/i);
  expect(await outcomes({ HTTP_PROXY: address }, "http://table.test:3000", "https://table.test")).toEqual([
    refused,
    refused,
  ]);
  expect(await outcomes({ HTTPS_PROXY: address }, `http://lan.test:${port}`)).toEqual([REACHED]);
});

test.each(["http://ada:le mons#@proxy.test", "ftp://proxy.test", "http://proxy.test/office.pac"])(
  "the invalid proxy %s fails only the requests that would use it, and its value is not repeated",
  async (value) => {
    const origins = ["https://table.test", "http://table.test", `http://lan.test:${port}`, `http://localhost:${port}`];
    const got = await outcomes({ HTTP_PROXY: value, NO_PROXY: "lan.test" }, ...origins);
    const refused = failing(/got an invalid HTTP_PROXY, want a proxy's URL/i);
    expect(got).toEqual([refused, refused, REACHED, REACHED]);
    expect(JSON.stringify(got)).not.toContain("proxy.test");
  },
);

test("a * anywhere in NO_PROXY exempts every host", async () => {
  expect(await outcomes({ HTTP_PROXY: address, NO_PROXY: "localhost, *" }, `http://lan.test:${port}`)).toEqual([
    REACHED,
  ]);
  expect(asked).toEqual([]);
});

test("socks:// means SOCKS5, and the proxy gets the decoded password", async () => {
  const logins = new Set<string>();
  // RFC 1928 and RFC 1929: the method, the login, and the connection.
  const socks = createTcpServer(async (near) => {
    const answer = (...reply: number[]) =>
      new Promise<Buffer>((resolve) =>
        near.once("data", (asked) => near.write(Buffer.from(reply), () => resolve(asked))),
      );
    near.on("error", () => undefined);
    await answer(5, 2);
    logins.add(`${await answer(1, 0)}`);
    await answer(5, 0, 0, 1, 0, 0, 0, 0, 0, 0);
    pipeline(near, connect(port, "127.0.0.1"), near, () => {});
  });
  onTestFinished(() => void socks.close());
  const variables = { HTTP_PROXY: `socks://${LOGIN}@127.0.0.1:${await listenLocally(socks)}/`, NODE_NO_WARNINGS: "1" };
  expect(await outcomes(variables, "http://table.test")).toEqual([REACHED]);
  expect([...logins]).toEqual(["\x01\x03ada\x07l@mons%"]);
});
