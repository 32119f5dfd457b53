/**
 * Fuzz targets for the signaling API and the HTTP server. Bad input must result in a problem document or a closed
 * connection, and never in status 500.
 */
import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { isDeepStrictEqual } from "node:util";
import { parse } from "@/lib/network/signaling/fields";
import { problemSchema } from "@/lib/network/signaling/problem";
import type { Draw } from "@/lib/protocol/chain/testing/samples";
import { createFront } from "@/lib/server/front/front";
import { FRONT_OPTIONS } from "@/lib/server/http/serverOptions";
import { NOT_JSON, RAW_REQUESTS } from "@/lib/server/testing/rawRequests";
import { startServer, streamId } from "@/lib/server/testing/serverFixtures";
import { mutate, pick } from "./mutate";
import { openRoom, signedIn } from "./room";
import type { Target } from "./targets";

/** The simulated time between two requests, which is enough to reset the rate limits. */
const APART_MS = 1_000;

const api: Target = {
  name: "ask the API",
  every: 4,
  async attack(draw) {
    const [, broken] = pick(NOT_JSON, draw);
    const room = { name: "Logic", seats: 1 + draw(7), preset: "fast", params: { roundMs: 5_000 } };
    const alive = { stream: streamId(0), rooms: [{ room: "ZZZZZZZZ", sessions: ["00".repeat(32)] }] };
    const endpoint = pick(["rooms", "rooms", "join", "signal", "alive"] as const, draw);
    const text = draw(9) === 0 ? broken.slice(0, 1_000) : JSON.stringify(endpoint === "alive" ? alive : room);
    const body = draw(1) === 0 ? withAnotherValue(text, draw) : mutate(new TextEncoder().encode(text), draw);
    const code = pick(["ZZZZZZZZ", "__proto__", "", "\u0000"], draw);
    return errorOf(await startServer().ask(endpoint, body, { code }));
  },
};

/** The JSON round trip turns −0 into 0, which isDeepStrictEqual would otherwise treat as different numbers. */
const signedValues = (text: string): unknown => signedIn(JSON.parse(JSON.stringify(JSON.parse(text))));

/** A request whose signed content was changed must be rejected. */
const room: Target = {
  name: "speak in a room",
  every: 50,
  async attack(draw) {
    const { server, code, request } = await openRoom((requests) => pick(requests, draw));
    const { endpoint, body } = request;
    const text = JSON.stringify(body);
    const changed =
      draw(3) === 0 ? decoded(mutate(new TextEncoder().encode(text), draw)) : withAnotherValue(text, draw);
    const response = await server.ask(endpoint, changed, { code });
    if (!response.ok) return errorOf(response);
    const { refused = [] } = (await response.json()) as { readonly refused?: readonly unknown[] };
    return refused.length > 0 || isDeepStrictEqual(signedValues(changed), signedValues(text))
      ? undefined
      : "accepted content that was changed after signing";
  },
};

const decoded = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

/** JSON values that often break code that expects a different value. */
const VALUES = [
  "null",
  "1e999",
  "-0",
  "9007199254740993",
  '"\\ud800"',
  "[]",
  "{}",
  '{"__proto__":1}',
  '"toString"',
  "true",
];

function withAnotherValue(text: string, draw: Draw): string {
  const values = [...text.matchAll(/:("[^"]*"|\d+|\{|\[)/g)];
  if (values.length === 0) return text;
  const chosen = pick(values, draw);
  const at = (chosen.index ?? 0) + 1;
  return `${text.slice(0, at)}${pick(VALUES, draw)}${text.slice(at + (chosen[1]?.length ?? 0))}`;
}

async function errorOf(response: Response): Promise<string | undefined> {
  if (response.ok) return undefined;
  const type = response.headers.get("content-type");
  if (type !== "application/problem+json") return `answered ${response.status} as ${type}`;
  const problem = parse(problemSchema, await response.json());
  if (!problem.ok) return `answered with an invalid problem document: ${problem.error.detail}`;
  // A full server answers 503; a 500 is a bug.
  return response.status >= 500 && problem.value.code !== "server-full" ? `answered ${response.status}` : undefined;
}

let listening: Promise<number> | undefined;

/** Starts the server's request filter, with a handler that responds 204 to every request that passes the filter. */
async function listen(): Promise<number> {
  const fixture = startServer();
  const http = createServer({
    ...FRONT_OPTIONS,
    headersTimeout: 1_000,
    requestTimeout: 1_000,
    connectionsCheckingInterval: 200,
  });
  const receive = createFront(http, { hub: fixture.hub, trustsProxy: false })(async (_, response) => {
    response.writeHead(204).end();
  });
  http.on("request", (request, response) => {
    fixture.pass(APART_MS);
    void receive(request, response);
  });
  // Malformed requests count towards the rate limits too.
  http.on("connection", () => fixture.pass(APART_MS));
  http.listen(0, "127.0.0.1").unref();
  await once(http, "listening");
  return (http.address() as AddressInfo).port;
}

const raw: Target = {
  name: "write to the front",
  every: 20,
  async attack(draw) {
    listening ??= listen();
    const socket = connect(await listening, "127.0.0.1");
    let text = "";
    socket.on("data", (chunk: Buffer) => {
      text += chunk.toString("latin1");
    });
    socket.on("error", () => undefined); // A closed connection is a valid response.
    const sent = mutate(Buffer.from(pick(RAW_REQUESTS, draw).bytes, "latin1"), draw);
    socket.end(sent);
    await new Promise<void>((done) => socket.once("close", () => done()));
    if (text === "" || /^HTTP\/1\.1 204 /.test(text)) return undefined;
    return /^HTTP\/1\.1 4\d\d [\s\S]*application\/problem\+json/i.test(text)
      ? undefined
      : `answered ${text.slice(0, 80)}`;
  },
};

export const SERVED: readonly Target[] = [api, room, raw];
