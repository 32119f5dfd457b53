/**
 * The commands of the Compose file start a table and resume it, as plain processes. Each volume becomes a folder, and
 * each container's address becomes a port on loopback.
 */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join, resolve } from "node:path";
import { expect, test } from "@playwright/test";
import { READY_MS } from "@/e2e/helpers/processes";
import { programArgs } from "@/lib/cli/tools";
import { freePorts } from "@/lib/network/testing/freePorts";
import { COMPOSE_FILE, readServices } from "@/tools/checks/composeFile";
import type { Started } from "@/tools/harness/process";
import { openWorkspace } from "@/tools/harness/workspace";

const SERVICES = readServices();
const PEERS = ["ada", "ben", "cleo", "dan", "gateway"];
/** The ports that a container may listen on or ask for its health. */
const PORTS = [3000, 3001, 7100, 9464];

async function createHost() {
  const workspace = openWorkspace("compose");
  const home = workspace.folder;
  const program = [process.execPath, ...programArgs("lib/commands/roundtable.ts")].map((word) => `'${word}'`);
  writeFileSync(join(home, "roundtable"), `#!/bin/sh\nexec ${program.join(" ")} "$@"\n`, { mode: 0o755 });
  const names = Object.keys(SERVICES);
  const free = await freePorts(names.length * PORTS.length);
  const portOf = (name: string, port: number) => String(free[names.indexOf(name) * PORTS.length + PORTS.indexOf(port)]);

  function translate(name: string, word: string): string {
    const mounts = new Map(SERVICES[name]?.volumes.map((volume) => volume.split(":")).map(([from, to]) => [to, from]));
    return word
      .replaceAll("$$", "$")
      .replace(
        /([\w.]+):(\d{4})\b/g,
        (_, host, port) => `127.0.0.1:${portOf(host === "0.0.0.0" ? name : host, Number(port))}`,
      )
      .replace(/(?<=^| )\/[\w.]+/g, (target) => {
        const source = mounts.get(target) ?? `not-mounted${target}`;
        return source.startsWith(".") ? resolve(dirname(COMPOSE_FILE), source) : join(home, source);
      });
  }

  function run(name: string, command = SERVICES[name]?.command ?? []): Started {
    const [file = "", ...args] = command.map((word) => translate(name, word));
    const env = {
      ...SERVICES[name]?.environment,
      PATH: `${home}${delimiter}${process.env.PATH}`,
      HOSTNAME: "127.0.0.1",
      GATEWAY_HOST: "127.0.0.1",
      PORT: portOf(name, 3000),
      GATEWAY_PORT: portOf(name, 3001),
      METRICS_PORT: portOf(name, 9464),
      STUN_PORT: "0",
      DATABASE_URL: "",
    };
    mkdirSync(join(home, name), { recursive: true });
    return workspace.start(file, args, { cwd: join(home, name), env, stdout: "ignore" });
  }

  const down = () => workspace.endAll("SIGTERM");
  return {
    async up(...services: readonly string[]): Promise<void> {
      for (const name of services) run(name);
      for (const name of services)
        await expect.poll(() => run(name, ["roundtable", "health"]).ended, { timeout: READY_MS }).toBe(0);
    },
    async createTable(): Promise<string> {
      expect(await run("table").ended).toBe(0);
      const code = readFileSync(join(home, "table", "code"), "utf8");
      return `http://127.0.0.1:${portOf("gateway", 3001)}/api/v1/tables/${code}`;
    },
    down,
    remove: () => down().then(workspace.close),
  };
}

/** Resolves to the transaction's state once it is final. */
async function finalize(table: string, text: string): Promise<unknown> {
  await expect
    .poll(async () => (await fetch(table.replace("tables/", "ready?table="))).status, { timeout: READY_MS })
    .toBe(200);
  const { id } = await (
    await fetch(`${table}/transactions`, { method: "POST", body: JSON.stringify({ text }) })
  ).json();
  const state = async () => (await fetch(`${table}/transactions/${id}`)).json();
  await expect.poll(state, { timeout: READY_MS }).toMatchObject({ type: "final" });
  return state();
}

test("the Compose services start a table, resume it, and run it without the web server", async () => {
  const host = await createHost();
  try {
    await host.up("server");
    const table = await host.createTable();
    await host.up(...PEERS);
    const first = await finalize(table, "first start");
    await host.down();

    await host.up("server");
    expect(await host.createTable()).toBe(table);
    await host.up(...PEERS);
    await finalize(table, "second start");
    await host.down();

    await host.up(...PEERS);
    await finalize(table, "without the server");
    expect(await finalize(table, "first start")).toEqual(first);
  } finally {
    await host.remove();
  }
});
