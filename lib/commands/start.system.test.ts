/** The messages of a server that cannot start, and the end of a test's server. Every e2e test covers the working case. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { createServer } from "node:net";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { testFolder } from "@/lib/base/files/testing/folders";
import { OWNED_FOLDER_VARIABLE, OWNED_VARIABLE } from "@/lib/base/owned";
import { withVariable } from "@/lib/cli/shellHints";
import { programArgs, ROOT } from "@/lib/cli/tools";
import { listenLocally } from "@/lib/network/testing/loopback";
import { startProcess } from "@/tools/harness/process";

test("if its port is in use, the server exits with 1 and suggests another port", async () => {
  const holder = createServer();
  const port = await listenLocally(holder);
  expect(await start({ PORT: String(port), HOSTNAME: "127.0.0.1" })).toEqual({
    code: 1,
    complaint: `Port ${port} is already in use. Choose another:${withVariable("PORT", port + 1, "npm start")}\n`,
  });
  expect(await start({ PORT: "0", HOSTNAME: "127.0.0.2" }, ["-H", "127.0.0.1", "-p", String(port)])).toEqual({
    code: 1,
    complaint: `Port ${port} is already in use. Choose another: npm start -- --port ${port + 1}\n`,
  });
  holder.close();
});

test("if an option is unknown, the server exits with 64 and names the option", async () => {
  const { code, complaint } = await start({ PORT: "0", HOSTNAME: "127.0.0.1" }, ["--hostnme", "127.0.0.1"]);
  expect(code).toBe(64);
  expect(complaint).toContain("Unknown option '--hostnme'");
});

test("if PORT is out of range, the server exits with 1 and quotes the value", async () => {
  const { code, complaint } = await start({ PORT: "70000" });
  expect(code).toBe(1);
  expect(complaint).toContain("got PORT 70000");
});

test("if ICE_SERVERS has a TURN server without credentials, the server exits with 1 and names that entry", async () => {
  const { code, complaint } = await start({ ICE_SERVERS: '[{"urls":"turn:turn.example"}]' });
  expect(code).toBe(1);
  expect(complaint).toBe('ICE_SERVERS: got "turn:turn.example" without a username and a credential, want both\n');
});

test("if DATABASE_URL does not lead to a database, the server exits with 1 and names the variable", async () => {
  const other = createServer((socket) => socket.on("error", () => undefined).end("HTTP/1.1 400 Bad Request\r\n\r\n"));
  const port = await listenLocally(other);
  const { code, complaint } = await start({ PORT: "0", DATABASE_URL: `postgres://127.0.0.1:${port}/roundtable` });
  expect(code).toBe(1);
  expect(complaint).toMatch(/^DATABASE_URL: .+\n$/);
  other.close();
});

test("a test's server deletes its folder when its standard input closes, as it does if the test is killed", async () => {
  const folder = testFolder();
  const owned = { [OWNED_VARIABLE]: "1", [OWNED_FOLDER_VARIABLE]: folder };
  const env = { PORT: "0", HOSTNAME: "127.0.0.1", STUN_PORT: "0", GATEWAY_PORT: "0", ...owned };
  const server = startProcess(process.execPath, programArgs("lib/commands/start.ts"), { cwd: folder, env });
  server.child.stdin?.end();
  expect([await server.ended, existsSync(folder)]).toEqual([0, false]);
});

test("a server that stops answers its long polls", async ({ skip }) => {
  skip(process.platform === "win32", "a signal kills the process there");
  const env = { PORT: "0", HOSTNAME: "127.0.0.1", STUN_PORT: "0", GATEWAY_PORT: "0" };
  const server = startProcess(process.execPath, programArgs("lib/commands/start.ts"), { cwd: testFolder(), env });
  onTestFinished(() => void server.child.kill("SIGKILL"));
  const [origin] = await new Promise<RegExpExecArray>((resolve) =>
    server.child.stdout?.on("data", (chunk) => {
      const found = /http:\/\/[\w.]+:\d+/.exec(String(chunk));
      if (found !== null) resolve(found);
    }),
  );
  const poll = await fetch(`${origin}/api/remotes/${"ab".repeat(16)}?side=phone&after=0`);
  server.child.kill("SIGINT");
  expect(await poll.json()).toEqual({ number: 0, word: null });
  expect(await server.ended).toBe(0);
});

async function start(
  env: Readonly<Record<string, string>>,
  flags: readonly string[] = [],
): Promise<{ code: number; complaint: string }> {
  const args = programArgs("lib/commands/start.ts");
  const child = spawn(process.execPath, [...args, ...flags], {
    cwd: ROOT,
    env: { ...process.env, ...env },
    stdio: "pipe",
  });
  const [complaint, [code]] = await Promise.all([text(child.stderr), once(child, "exit")]);
  return { code, complaint };
}
