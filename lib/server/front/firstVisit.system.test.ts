import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";

/** Runs in a process of its own, whose peak memory no other test has raised. */
const VISIT = `
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { createServer, get } from "node:http";
const { createFiles } = await import(${JSON.stringify(new URL("files.ts", import.meta.url))});
const folder = process.argv[1];
const server = createServer(createFiles(folder)).listen(0, "127.0.0.1");
await once(server, "listening");
const load = async (name) => {
  const url = "http://127.0.0.1:" + server.address().port + "/_next/static/" + name;
  const [response] = await once(get(url, { headers: { "accept-encoding": "br" }, agent: false }), "response");
  await once(response.resume(), "end");
  return response.headers["content-encoding"];
};
const before = process.resourceUsage().maxRSS;
const encodings = await Promise.all(readdirSync(folder).map(load));
console.log(JSON.stringify({ encodings, moreMiB: (process.resourceUsage().maxRSS - before) / 1024 }));
server.close();
`.trim();

test("the first visitor's scripts take less than an eighth of a host with 512 MB to compress", async () => {
  const folder = mkdtempSync(join(tmpdir(), "roundtable-visit-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const names = ["a", "b", "c", "d", "e", "f"];
  for (const name of names) writeFileSync(join(folder, `${name}.js`), randomBytes(150_000).toString("hex"));
  const args = ["--import", "tsx", "--input-type=module", "--eval", VISIT, folder];
  const { encodings, moreMiB } = JSON.parse((await promisify(execFile)(process.execPath, args)).stdout);
  expect(encodings).toEqual(names.map(() => "br"));
  expect(moreMiB).toBeLessThan(64);
});
