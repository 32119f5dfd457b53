/**
 * Packages as a server offers them, with the real npm as the client. The package here is a tiny one, so that two builds
 * can be compared; e2e/package installs the real one.
 */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { linkSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { promisify } from "node:util";
import { Parser } from "tar";
import { afterAll, expect, test } from "vitest";
import { suiteFolder } from "@/lib/base/files/testing/folders";
import { installCommands, npxCommand } from "@/lib/base/npmCommands";
import { launcherOf } from "@/lib/cli/tools";
import { listenLocally } from "@/lib/network/testing/loopback";
import { type Offers, offerPackages, type PackageName, packagePath } from "@/lib/server/front/packages";
import { type Contents, LIST, readOffers } from "./offers";

const home = suiteFolder();
const folder = join(home, "package");
const logged: string[] = [];
let answer = offerPackages(null, () => undefined);
const server = createServer((request, response) => answer(request, response));
const origin = `http://127.0.0.1:${await listenLocally(server)}`;
afterAll(() => {
  server.close();
  Reflect.deleteProperty(globalThis, "roundtableOffers");
});

const FILES = ["package.json", LIST, "dist/cli.mjs", "dist/sdk/index.mjs"];

/** Writes a build whose command prints the build's name and its own folder. All builds have the same version. */
function build(name: string): void {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(join(folder, "dist/sdk"), { recursive: true });
  const manifest = { name: "roundtable", version: "1.0.0", bin: { roundtable: "dist/cli.mjs" } };
  const contents: Contents = { file: `roundtable-1.0.0-${name}.tgz`, sdkFile: "sdk.tgz", files: FILES, digests: {} };
  writeFileSync(join(folder, "package.json"), JSON.stringify(manifest));
  writeFileSync(join(folder, LIST), JSON.stringify(contents));
  writeFileSync(join(folder, "dist/cli.mjs"), `#!/usr/bin/env node\nconsole.log("${name}\\n" + import.meta.dirname);`);
  linkSync(join(folder, "dist/cli.mjs"), join(folder, "dist/sdk/index.mjs"));
}

/** Starts the server on a new build. Returns the address that its start page shows. */
function upgrade(name: string): string {
  build(name);
  answer = offerPackages(readOffers(folder), (line) => logged.push(line));
  return `${origin}${packagePath("roundtable")}`;
}

/** Resolves to the lines of the output. The registry is this server, which has no packages by name. */
async function shell(command: string): Promise<readonly string[]> {
  const cwd = join(home, "project");
  mkdirSync(cwd, { recursive: true });
  const outer = Object.entries(process.env).filter(([name]) => !/^npm_/i.test(name));
  const npm = { cache: join(home, "cache"), registry: `${origin}/packages/`, audit: "false", update_notifier: "false" };
  const own = Object.entries(npm).map(([name, value]) => [`npm_config_${name}`, value]);
  const { stdout } = await promisify(execFile)(command, {
    cwd,
    shell: true,
    env: Object.fromEntries([...outer, ...own]),
  });
  return stdout.trim().split(/\r?\n/);
}

test("after an upgrade neither npx nor npm install runs the old package, and npm ci needs no server", async () => {
  const install = `${installCommands(`${origin}/packages/roundtable.tgz`).join(" && ")} --prefix . --silent`;
  const installed = "node node_modules/roundtable/dist/cli.mjs";
  const old = upgrade("old");
  const [name, dist = ""] = await shell(npxCommand(old));
  expect(name).toBe("old");
  // What --help and error messages print.
  expect(launcherOf(join(dist, ".."), {})).toBe(npxCommand(old));
  expect(await shell(`${install} && ${installed}`)).toContain("old");

  const current = upgrade("new");
  expect(await shell(npxCommand(current))).toContain("new");
  await expect(shell(npxCommand(old))).rejects.toThrow("404");
  expect(await shell(`${install} && ${installed}`)).toContain("new");

  // As in the project's CI, which has neither the server nor npm's cache.
  answer = offerPackages(null, () => undefined);
  expect(await shell(`npm ci --prefix . --cache ../empty-cache && ${installed}`)).toContain("new");
});

test("an installed package suggests `roundtable` or `npx --no-install roundtable`, which cannot download another package", () => {
  const installed = join(home, "project/node_modules/roundtable");
  expect([launcherOf(installed, {}), launcherOf(installed, { npm_command: "exec" })]).toEqual([
    "roundtable",
    "npx --no-install roundtable",
  ]);
});

test.each([
  ["roundtable", FILES],
  ["roundtable-sdk", ["index.mjs"]],
] as const)("the tarball of %s contains only the listed files, with no owner and a fixed date", async (name, files) => {
  upgrade("listed");
  const url = `${origin}${packagePath(name)}`;
  writeFileSync(join(folder, "dist/sdk/.env"), "API_KEYS=secret");
  const entries: unknown[] = [];
  const parser = new Parser({
    onReadEntry(entry) {
      entries.push([entry.path, entry.type, entry.uname || "", entry.mtime?.getUTCFullYear()]);
      entry.resume();
    },
  });
  const ended = once(parser, "end");
  parser.end(Buffer.from(await (await fetch(url)).arrayBuffer()));
  await ended;
  expect(entries).toEqual(files.map((file) => [`package/${file}`, "File", "", 1985]));
});

test("caches must revalidate a package, and must not keep a redirect or an error", async () => {
  const url = upgrade("cached");
  const ask = async (address: string, init: RequestInit = {}) => {
    const { status, headers } = await fetch(address, { method: "HEAD", redirect: "manual", ...init });
    return { status, ...Object.fromEntries(headers) };
  };
  const etag = (await fetch(url, { method: "HEAD" })).headers.get("etag");
  expect(await ask(url)).toMatchObject({ status: 200, "cache-control": "no-cache, no-transform" });
  expect(await ask(url, { headers: { "if-none-match": `W/${etag}` } })).toMatchObject({ status: 304, etag });
  expect(await ask(url, { method: "POST" })).toMatchObject({ status: 405, allow: "GET, HEAD" });
  const noStore = { "cache-control": "no-store" };
  expect(await ask(`${origin}/packages/roundtable-sdk.tgz`)).toMatchObject({
    status: 302,
    location: "sdk.tgz",
    ...noStore,
  });
  expect(await ask(`${origin}/packages/..%2Fpackage.json`)).toMatchObject({ status: 404, ...noStore });
});

test("if the build is replaced or unreadable while the server runs, downloading the package fails with 503", async () => {
  const url = upgrade("running");
  build("other");
  expect((await fetch(url)).status).toBe(503);
  expect(logged.at(-1)).toContain("Restart the server");
  rmSync(join(folder, "dist/cli.mjs"));
  expect((await fetch(url)).status).toBe(503);
  expect(logged.at(-1)).toContain("ENOENT");
  build("running");
  expect((await fetch(url)).status).toBe(200);
});

test("a request for a package that is still being built waits, and then gets the tarball", async () => {
  let finish = (_offers: Offers | null): void => undefined;
  const made = new Promise<Offers | null>((resolve) => {
    finish = resolve;
  });
  answer = offerPackages({ file: "roundtable-1.0.0-late.tgz", made }, () => undefined);
  const download = async (name: PackageName) => {
    const arrived = once(server, "request");
    const response = fetch(`${origin}${packagePath(name)}`);
    await arrived;
    return { response };
  };
  const waiting = [await download("roundtable"), await download("roundtable-sdk")];
  build("late");
  finish(readOffers(folder));
  for (const { response } of waiting) expect((await response).headers.get("content-type")).toBe("application/gzip");
  expect(packagePath("roundtable-sdk")).toBe("/packages/sdk.tgz");
});
