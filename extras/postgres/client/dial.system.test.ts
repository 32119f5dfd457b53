/** Logins at a server that is not the real database, and which failures to connect are worth waiting for. */
import { createServer, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { listenLocally } from "@/lib/network/testing/loopback";
import { dial } from "./dial";
import { connectError } from "./errors";
import { createDatabaseHealth, DatabaseFailure } from "./health";
import { readTarget } from "./target";

async function dialAt(onConnection: (socket: Socket) => void, query: string): Promise<unknown> {
  const server = createServer((socket) => onConnection(socket.on("error", () => undefined)));
  onTestFinished(() => void server.close());
  const target = readTarget(`postgres://u:sesame@127.0.0.1:${await listenLocally(server)}/app?${query}`, {});
  if (!target.ok) throw new Error(target.error);
  return dial(target.value, 5_000).catch((error) => error);
}

const request = (code: number, rest = ""): string =>
  `R\0\0\0${String.fromCharCode(8 + rest.length, 0, 0, 0, code)}${rest}`;
const [CLEAR, MD5, SCRAM] = [request(3), request(5, "salt"), request(10, "SCRAM-SHA-256\0\0")];
const WELCOME = `${request(0)}Z\0\0\0\x05I`;

test.each([
  ["channel_binding=require", "password without channel binding", [CLEAR]],
  ["channel_binding=require", "md5 without channel binding", [MD5]],
  ["channel_binding=require", "scram-sha-256 without channel binding", [SCRAM]],
  ["channel_binding=require", "none without channel binding", [WELCOME]],
  ["require_auth=scram-sha-256", "password, which require_auth excludes", [CLEAR]],
  ["require_auth=!none", "none, which require_auth excludes", [WELCOME]],
  ["require_auth=scram-sha-256", "has not proved", [SCRAM, WELCOME]],
  ["require_auth=scram-sha-256", "SASL", [SCRAM, request(12, "v=AAAA") + WELCOME]],
])("with %s, a login fails with %j and reveals no password", async (query, reason, replies) => {
  const heard: string[] = [];
  const answer = (socket: Socket) =>
    socket.on("data", (bytes) => socket.write(replies[heard.push(String(bytes)) - 1] ?? ""));
  const error = await dialAt(answer, `sslmode=disable&${query}`);
  expect(error).toMatchObject({ isPassing: false, message: expect.stringContaining(reason) });
  expect(heard).toHaveLength(replies.length);
  expect(heard.join()).not.toContain("sesame");
});

test.each(["end", "resetAndDestroy"] as const)("a proxy that hangs up with %s is waited for", async (hangUp) => {
  expect(await dialAt((socket) => socket.once("data", () => socket[hangUp]()), "")).toMatchObject({ isPassing: true });
});

test.each([
  ["ENOTFOUND", "getaddrinfo ENOTFOUND db", true],
  ["EAI_AGAIN", "getaddrinfo EAI_AGAIN db", true],
  ["ENOENT", "connect ENOENT /run/pg/.s.PGSQL.5432", true],
  ["57P03", "the database system is starting up", true],
  ["08P01", "server login has been failing, try again later (server_login_retry)", true],
  ["ENOENT", "ENOENT: no such file or directory, open 'pgpass'", false],
  ["08P01", "unsupported startup parameter: statement_timeout", false],
  ["28P01", 'password authentication failed for user "timeout"', false],
])("waiting helps after the error %s %j: %s", (code, message, isPassing) => {
  expect(connectError(Object.assign(new Error(message), { code })).isPassing).toBe(isPassing);
});

test("a permanent fault that follows an outage is logged once", () => {
  const log: string[] = [];
  const health = createDatabaseHealth((line) => log.push(line), 1_000);
  for (const detail of ["refused", "reset", "wrong password", "wrong password"])
    health.report("connection", new DatabaseFailure("unreachable", detail, detail !== "wrong password"));
  expect(log).toEqual([expect.stringContaining("refused"), expect.stringContaining("wrong password")]);
});
