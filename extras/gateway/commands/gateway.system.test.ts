/** What a gateway that cannot start says, and how it ends. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runNode } from "@/lib/cli/testing/runNode";
import { programArgs } from "@/lib/cli/tools";
import { listenLocally } from "@/lib/network/testing/loopback";

/** Loading the program takes a second, or many where others do the same. */
const START_MS = 60_000;

const folder = mkdtempSync(join(tmpdir(), "roundtable-gateway-command-"));
const file = join(folder, "file");
writeFileSync(file, "");
const holder = createServer();
const taken = await listenLocally(holder);
afterAll(() => {
  holder.close();
  rmSync(folder, { recursive: true });
});

test.each<readonly [string, readonly string[], number, number, string]>([
  ["a port that is taken", ["--data", join(folder, "a")], taken, 1, `port ${taken} is already in use. Choose another`],
  ["a file in place of its folder", ["--data", file], 0, 1, `${file} cannot be used: a part of the path is a file`],
  ["no table", ["--data", join(folder, "b")], 0, 64, "before. Specify one with --room"],
])(
  "a gateway that is started with %s exits and explains the cause",
  async (_what, args, port, code, words) => {
    expect(await gateway(args, port)).toEqual([code, expect.stringContaining(words)]);
  },
  START_MS,
);

test.skipIf(!existsSync("/proc/self"))(
  "a gateway that cannot create its data folder exits with 1 and explains the cause",
  async () => {
    expect(await gateway(["--data", "/proc/nope/gateway"], 0)).toEqual([1, expect.stringContaining("no such file")]);
  },
  START_MS,
);

async function gateway(args: readonly string[], port: number): Promise<[number, string]> {
  const env = { GATEWAY_PORT: `${port}`, DATABASE_URL: "" };
  const { code, err } = await runNode([...programArgs("extras/gateway/commands/gateway.ts"), ...args], { env });
  return [code, err];
}
