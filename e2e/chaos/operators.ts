/** The commands of docs/guides/known-validators.md, run from the installed package in one folder. */
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";
import { must, openShell } from "@/e2e/package/people";
import { VERSION } from "@/lib/base/version";
import { ROOT } from "@/lib/cli/tools";
import type { HeadlessEvent } from "@/lib/validator/headless/events";

type Variables = Readonly<Record<string, string>>;
export type Installation = Awaited<ReturnType<typeof install>>;
export type Service = ReturnType<typeof watch>;

/** Installs the package into a new folder, starts its web server, and installs the SDK from that server. */
export async function install() {
  const home = mkdtempSync(join(tmpdir(), "roundtable-known-"));
  const shell = openShell(home);
  await must(openShell(ROOT), `npm pack --pack-destination "${home}"`);
  await must(shell, `npm init --yes && npm install ./roundtable-${VERSION}.tgz`);
  const server = await shell.serve("STUN_PORT=0 node_modules/.bin/roundtable start");
  const project = openShell(join(home, "project"));
  await must(project, `npm init --yes && npm install --allow-remote=root ${server.origin}/packages/roundtable-sdk.tgz`);
  const entry = join(project.folder, "sdk.mjs");
  writeFileSync(entry, 'export * from "roundtable-sdk";');
  const sdk: typeof import("@/lib/sdk/index") = await import(pathToFileURL(entry).href);
  const program = join(home, "node_modules", ".bin", "roundtable");
  const options = (variables: Variables) => ({
    cwd: home,
    env: { ...process.env, FORCE_COLOR: undefined, ROUNDTABLE_PASSPHRASE: "correct horse", ...variables },
  });
  const services: Service[] = [];
  return {
    home,
    server,
    createClient: sdk.createClient,
    /** Runs a command to its end. */
    run: (args: readonly string[], variables: Variables = {}) =>
      new Promise<{ code: unknown; out: string; err: string }>((done) =>
        execFile(program, args, options(variables), (fault, out, err) => done({ code: fault?.code ?? 0, out, err })),
      ),
    /** Starts a validator or a gateway. Every line of its standard output must be JSON. */
    start(args: readonly string[], variables: Variables = {}): Service {
      const child = spawn(program, [...args, "--server", server.origin], {
        ...options({ LOG_FORMAT: "json", ...variables }),
        stdio: ["pipe", "pipe", "inherit"],
        detached: true,
      });
      const service = watch(child);
      services.push(service);
      return service;
    },
    async remove() {
      await Promise.all([server.stop(), ...services.map((service) => service.stop("SIGKILL"))]);
      rmSync(home, { recursive: true, force: true, maxRetries: 10 });
    },
  };
}

function watch(child: ChildProcess) {
  const events: HeadlessEvent[] = [];
  if (child.stdout) createInterface({ input: child.stdout }).on("line", (line) => events.push(JSON.parse(line)));
  const closed = once(child, "close");
  const of = <T extends HeadlessEvent["event"]>(type: T) =>
    events.filter((event): event is Extract<HeadlessEvent, { event: T }> => event.event === type);
  return {
    of,
    modes: () => of("mode").map(({ mode }) => mode),
    warnings: () => of("warning").map(({ code }) => code),
    /** Does nothing once the process has been told to stop. */
    submit: (line: string) => child.stdin?.writable && child.stdin.write(`${line}\n`),
    /** SIGKILL goes to the whole process group, as in a power failure. Resolves to the exit code. */
    async stop(signal: "SIGTERM" | "SIGKILL" = "SIGTERM"): Promise<number | null> {
      child.stdin?.destroy();
      if (child.pid !== undefined && child.exitCode === null && child.signalCode === null)
        process.kill(signal === "SIGKILL" ? -child.pid : child.pid, signal);
      await closed;
      return child.exitCode;
    },
  };
}
