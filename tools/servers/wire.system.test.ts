/** Tests the load generator's HTTP client against a Node.js server. */
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { afterEach, beforeEach, expect, test } from "vitest";
import { closeServer, listenLocally } from "@/lib/network/testing/loopback";
import { listen, post } from "./wire";

const ADDRESS = "2001:db8:1:2::1";
let answer: (request: IncomingMessage, response: ServerResponse) => void;
const server = createServer((request, response) => answer(request, response));
const portOf = (): number => (server.address() as AddressInfo).port;

beforeEach(async () => {
  await listenLocally(server);
});
afterEach(() => closeServer(server));

const say = (body: string) => post({ port: portOf(), path: "/api/alive", address: ADDRESS }, body);

test("the load generator matches 500 requests to their responses, chunked or not, over at most 64 connections", async () => {
  let connections = 0;
  server.on("connection", () => {
    connections += 1;
  });
  answer = async (request, response) => {
    const body = await text(request);
    const isSized = Number(body) % 2 === 0;
    response.writeHead(isSized ? 200 : 429, isSized ? { "content-length": body.length } : {});
    response.end(body);
  };
  const responses = await Promise.all(Array.from({ length: 500 }, (_, at) => say(`${at}`)));
  expect(responses).toEqual(responses.map((_, at) => ({ status: at % 2 === 0 ? 200 : 429, text: `${at}` })));
  expect(connections).toBeLessThanOrEqual(64);
});

test("the load generator sends a browser's Origin and Sec-Fetch-Site headers, and a load balancer's X-Forwarded-For", async () => {
  answer = ({ headers }, response) => response.end(JSON.stringify(headers));
  expect(JSON.parse((await say("{}")).text)).toMatchObject({
    origin: `http://127.0.0.1:${portOf()}`,
    "sec-fetch-site": "same-origin",
    "x-forwarded-for": ADDRESS,
  });
});

test("a broken connection fails only its own request, and the next request succeeds", async () => {
  answer = (request, response) => void (request.url === "/broken" ? request.socket.destroy() : response.end("{}"));
  const broken = post({ port: portOf(), path: "/broken", address: ADDRESS }, "{}");
  await expect(broken).rejects.toThrow("the server has closed the connection");
  expect(await say("{}")).toEqual({ status: 200, text: "{}" });
});

test("the load generator receives an event stream until the server closes the stream", async () => {
  answer = (_, response) => {
    response.write("data: 1\n\n");
    response.end("data: 2\n\n");
    response.socket?.end();
  };
  let heard = "";
  await new Promise<void>((over) => {
    const hear = (part: string): void => {
      heard += part;
    };
    listen({ port: portOf(), path: "/api/events", address: ADDRESS }, hear, over);
  });
  expect(heard).toContain("data: 1\n\n");
  expect(heard).toContain("data: 2\n\n");
});
