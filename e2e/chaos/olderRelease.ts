/** Runs the programs of the older release that ROUNDTABLE_RELEASE names, beside today's web server. */
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test as base } from "@playwright/test";
import { programArgs } from "@/lib/cli/tools";
import { startSite, type TestSite } from "@/lib/gateway/testing/testSite";
import { eventsOf, type Peer, UNSUPERVISED } from "@/tools/harness/peers";
import { type Workspace, withWorkspace } from "@/tools/harness/workspace";

const older = process.env.ROUNDTABLE_RELEASE ?? "";
export const olderVersion: unknown = older && JSON.parse(readFileSync(join(older, "package.json"), "utf8")).version;
export const RUN_MS = 60_000;

export const test = base.extend<{ site: TestSite; workspace: Workspace }>({
  // biome-ignore lint/correctness/noEmptyPattern: Playwright reads the fixtures a fixture needs off its parameter.
  async site({}, use, testInfo) {
    testInfo.skip(older === "", "ROUNDTABLE_RELEASE names no checkout of an older release");
    const site = await startSite();
    await use(site);
    await site.close();
  },
  // It depends on the site, so that its processes end first.
  workspace: ({ site: _ }, use) => withWorkspace("older", use),
});

/**
 * Runs a command of the older release, whose `submit` and `follow` use its SDK. A command that hangs has no exit code.
 * @param last the command is stopped when it has printed this text
 */
export function runOlder(command: string, args: readonly string[], input = "", timeout = RUN_MS, last?: string) {
  return new Promise<{ readonly code: number | null; readonly said: string }>((resolve) => {
    const all = [...programArgs(`lib/cli/commands/${command}.ts`, older), ...args];
    const options = { cwd: older, timeout, killSignal: "SIGKILL" } as const;
    const child = execFile(process.execPath, all, options, (_, out, err) => {
      resolve({ code: child.exitCode, said: out + err });
    });
    child.stdout?.on("data", (text: string) => last !== undefined && text.includes(last) && child.kill());
    child.stdin?.end(input);
  });
}

/** Starts a validator or a gateway of the older release, as `startPeer` starts today's. */
export function startOlder(
  workspace: Workspace,
  command: "validator" | "gateway",
  name: string,
  args: readonly string[],
): Peer {
  const folder = join(workspace.folder, name);
  const all = [...programArgs(`lib/cli/commands/${command}.ts`, older), "--data", folder, ...args];
  const env = { ...UNSUPERVISED, DATABASE_URL: "", GATEWAY_HOST: "127.0.0.1", GATEWAY_PORT: "0", LOG_FORMAT: "json" };
  const started = workspace.start(process.execPath, all, { cwd: older, env, group: true });
  return { ...started, ...eventsOf(started), name, folder };
}
