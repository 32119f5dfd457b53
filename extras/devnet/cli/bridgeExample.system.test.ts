/** The programs of examples/bridge run against `roundtable devnet --evm --l1`. */
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { DEVELOPMENT_ACCOUNTS } from "@/extras/ethereum/development/keys";
import { ROOT } from "@/lib/cli/tools";
import { startEvmDevnet } from "@/tools/harness/devnet";

const TIMEOUT_MS = 120_000;

test("examples/bridge prints what the guide shows", { timeout: 3 * TIMEOUT_MS }, async () => {
  const guide = readFileSync(join(ROOT, "docs/extras/bridge.md"), "utf8");
  const programs = [...guide.matchAll(/^\$ node (\S+)\n([^$`]+)/gm)];
  expect(programs).toHaveLength(2);
  const devnet = startEvmDevnet(["--evm", "--l1", "--no-webrtc"], { LOG_LEVEL: "warn" });
  onTestFinished(async () => void (await devnet.stop()));
  const { rpc, l1 } = await devnet.ready;
  const env = { ...process.env, RPC_URL: rpc, L1_URL: l1.rpc, PRIVATE_KEY: DEVELOPMENT_ACCOUNTS[0].privateKey };
  for (const [, path = "", printed] of programs) {
    const { stdout } = await promisify(execFile)(process.execPath, [path], { cwd: ROOT, env, timeout: TIMEOUT_MS });
    expect(stdout).toBe(printed);
  }
});
