/** Runs the programs of the last release, whose checkout ROUNDTABLE_RELEASE names, beside today's web server. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { test as base } from "@playwright/test";
import { startSite, type TestSite } from "@/extras/gateway/testing/testSite";
import { scriptArgs } from "@/lib/cli/tools";
import { eventsOf, type Peer, UNSUPERVISED } from "@/tools/harness/peers";
import { type Workspace, withWorkspace } from "@/tools/harness/workspace";

export const RUN_MS = 60_000;
/** The validators share the test's thread. With more empty blocks it falls behind, and rounds time out. */
const CALM = { roundMs: 3_000, idleMs: 1_000 };

/** A checkout with its packages installed. */
export const LAST_RELEASE = process.env.ROUNDTABLE_RELEASE ?? "";
export const NO_RELEASE = "ROUNDTABLE_RELEASE names no checkout of the last release";

export const test = base.extend<{ site: TestSite; workspace: Workspace }>({
  // biome-ignore lint/correctness/noEmptyPattern: Playwright reads the fixtures a fixture needs off its parameter.
  async site({}, use, testInfo) {
    testInfo.skip(LAST_RELEASE === "", NO_RELEASE);
    const site = await startSite(CALM);
    await use(site);
    await site.close();
  },
  // It depends on the site, so that its processes end first.
  workspace: ({ site: _ }, use) => withWorkspace("older", use),
});

const programOf = (command: string) => scriptArgs(command, LAST_RELEASE);

/**
 * Runs a command of the release, whose `submit` and `follow` use its SDK. A command that hangs has no exit code.
 * @param last the command is stopped when it has printed this text
 */
export function runOlder(command: string, args: readonly string[], input = "", timeout = RUN_MS, last?: string) {
  return new Promise<{ readonly code: number | null; readonly said: string }>((resolve) => {
    const options = { cwd: LAST_RELEASE, timeout, killSignal: "SIGKILL" } as const;
    const child = execFile(process.execPath, [...programOf(command), ...args], options, (_, out, err) => {
      resolve({ code: child.exitCode, said: out + err });
    });
    child.stdout?.on("data", (text: string) => last !== undefined && text.includes(last) && child.kill());
    child.stdin?.end(input);
  });
}

/** Starts a validator or a gateway of the release, as `startPeer` starts today's. */
export function startOlder(
  workspace: Workspace,
  command: "validator" | "gateway",
  name: string,
  args: readonly string[],
  gatewayPort = 0,
): Peer {
  const folder = join(workspace.folder, name);
  const all = [...programOf(command), "--data", folder, ...args];
  const env = {
    ...UNSUPERVISED,
    DATABASE_URL: "",
    GATEWAY_HOST: "127.0.0.1",
    GATEWAY_PORT: `${gatewayPort}`,
    LOG_FORMAT: "json",
  };
  const started = workspace.start(process.execPath, all, { cwd: LAST_RELEASE, env, group: true });
  return { ...started, ...eventsOf(started), name, folder };
}
