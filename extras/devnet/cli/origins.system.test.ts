/** Which pages reach the devnet command, and what its log says about the others. */
import { once } from "node:events";
import { request } from "node:http";
import { expect, onTestFinished, test } from "vitest";
import { WebSocket } from "ws";
import { startEvmDevnet } from "@/tools/harness/devnet";

async function ask(method: string, url: string, headers: Readonly<Record<string, string>>) {
  const sent = request(url, { method, headers, agent: false }).end(
    method === "POST" ? '{"text":"buy seat 7"}' : undefined,
  );
  const [response] = await once(sent, "response");
  response.resume();
  return [response.statusCode, response.headers["access-control-allow-origin"]];
}

test("a devnet accepts a page on another local port, and logs each refused site once, with the setting", async () => {
  const devnet = startEvmDevnet(["--no-webrtc", "--seats", "1"], { API_ORIGINS: "", LOG_LEVEL: "warn" }, "keep");
  onTestFinished(async () => void (await devnet.stop()));
  const { api, url } = await devnet.ready;
  const local = "http://localhost:5173";
  expect(await ask("POST", `${api}/transactions`, { origin: local })).toEqual([202, local]);

  for (let time = 0; time < 2; time++) {
    const responses = await Promise.all([
      ask("POST", `${api}/transactions`, { origin: "https://submit.test" }),
      ask("OPTIONS", `${api}/transactions`, { origin: "https://preflight.test" }),
      ask("GET", `${api}/stream/blocks`, { origin: "https://stream.test" }),
      ask("POST", `${url}/api/rooms`, { origin: "https://rooms.test" }),
      ask("POST", `${url}/api/alive`, { origin: "https://alive.test" }),
      ask("GET", api, { host: "host.test" }),
    ]);
    // A page may read why its validator is refused, so that roundtable/browser can name the cause.
    const readers = [undefined, undefined, undefined, "*", "*", undefined];
    expect(responses).toEqual(readers.map((origin) => [403, origin]));
    const socket = new WebSocket(`${api.replace("http", "ws")}/rpc`, { origin: "https://socket.test" });
    await expect(once(socket, "open")).rejects.toThrow("403");
  }

  await devnet.stop();
  const logged = devnet.err.flatMap(
    (line) => /(\w+)\.test\b.*?(API_ORIGINS|TRUST_PROXY)/.exec(line)?.slice(1).join(" ") ?? [],
  );
  expect(logged.toSorted()).toEqual([
    "alive API_ORIGINS",
    "host TRUST_PROXY",
    "preflight API_ORIGINS",
    "rooms API_ORIGINS",
    "socket API_ORIGINS",
    "stream API_ORIGINS",
    "submit API_ORIGINS",
  ]);
});
