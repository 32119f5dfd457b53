/**
 * Test setup of the tiers `fast` and `slow`: fails a file that starts a process or opens a socket. The linter sees only a test's own
 * imports, and this check also sees what the imported code does.
 */
import childProcess from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { syncBuiltinESMExports } from "node:module";
import { afterAll, expect } from "vitest";

const CHANNELS = ["child_process", "net.client.socket", "net.server.socket", "udp.socket"];
const used = new Set<string | symbol>();
const note = (_: unknown, channel: string | symbol): void => void used.add(channel);

for (const channel of CHANNELS) subscribe(channel, note);

// Node.js publishes nothing about a synchronous process.
const { execFileSync, execSync, spawnSync } = childProcess;
const SYNCHRONOUS = { execFileSync, execSync, spawnSync };
for (const [name, run] of Object.entries(SYNCHRONOUS))
  Reflect.set(childProcess, name, (...args: unknown[]) => {
    used.add(name);
    return Reflect.apply(run, childProcess, args);
  });
syncBuiltinESMExports();

afterAll(() => {
  Object.assign(childProcess, SYNCHRONOUS);
  for (const channel of CHANNELS) unsubscribe(channel, note);
  expect([...used], "a test with processes or sockets belongs in a file named *.system.test.ts").toEqual([]);
});
