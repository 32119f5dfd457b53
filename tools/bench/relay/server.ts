/** Runs the built package's web server for a measurement of the relay. */
import { readFileSync } from "node:fs";
import type { RelayCounts } from "@/lib/server/relay/metrics";
import { commandIn } from "@/tools/bench/api/package";
import { freePort } from "@/tools/harness/ports";
import { responds } from "@/tools/harness/process";
import { openWorkspace, type Workspace } from "@/tools/harness/workspace";

export interface RelayServer {
  readonly origin: string;
  readonly workspace: Workspace;
  /** The relay's counts, and the CPU time of the server's process, so far. */
  look(): Promise<RelayCounts & { readonly processorMs: number; readonly atMs: number }>;
}

export async function withServer<T>(packageFolder: string, use: (server: RelayServer) => Promise<T>): Promise<T> {
  const port = await freePort();
  const origin = `http://127.0.0.1:${port}`;
  const workspace = openWorkspace("relay");
  const loopback = { HOSTNAME: "127.0.0.1", GATEWAY_HOST: "127.0.0.1", GATEWAY_PORT: "0", STUN_PORT: "0" };
  // The clients name their addresses, as a proxy would.
  const env = { ...loopback, PORT: String(port), DATABASE_URL: "", RELAY: "1", TRUST_PROXY: "1" };
  const launch = { cwd: workspace.folder, env, stdout: "ignore", group: true } as const;
  try {
    const web = workspace.start(process.execPath, [commandIn(packageFolder), "start"], launch);
    await web.until("the web server", () => responds(`${origin}/api/health`));
    async function poll() {
      const { relay } = (await (await fetch(`${origin}/api/health`)).json()) as { relay: RelayCounts };
      return { ...relay, processorMs: processorMsOf(web.pid), atMs: performance.now() };
    }
    return await use({ origin, workspace, look: poll });
  } finally {
    await workspace.close();
  }
}

/** User and system time of all threads. Linux counts in hundredths of a second (proc(5)). */
function processorMsOf(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]?.split(" ") ?? [];
  return 10 * (Number(fields[11]) + Number(fields[12]));
}
