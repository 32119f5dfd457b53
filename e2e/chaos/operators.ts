/** The commands of docs/extras/validators.md, run from the installed package in one folder. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { must, openShell } from "@/e2e/package/people";
import { installCommands } from "@/lib/base/npmCommands";
import { VERSION } from "@/lib/base/version";
import { ROOT, scriptArgs } from "@/lib/cli/tools";
import { eventsOf } from "@/tools/harness/peers";
import { type Started, textOf } from "@/tools/harness/process";
import { openWorkspace } from "@/tools/harness/workspace";

type Variables = Readonly<Record<string, string>>;
export type Installation = Awaited<ReturnType<typeof install>>;

export interface Commands {
  /** Runs a command to its end. */
  run(args: readonly string[], variables?: Variables): Promise<{ code: number | null; out: string; err: string }>;
  /** Starts a validator or a gateway. Every line of its standard output must be JSON. */
  start(args: readonly string[], variables?: Variables): Service;
}

export interface Service extends Pick<Started, "until"> {
  said(): string;
  readonly of: ReturnType<typeof eventsOf>["of"];
  modes(): readonly string[];
  warnings(): readonly string[];
  /** Does nothing once the process has been told to stop. */
  submit(line: string): void;
  /** SIGKILL goes to the whole process group, as in a power failure. Resolves to the exit code. */
  stop(signal?: "SIGTERM" | "SIGKILL"): Promise<number | null>;
}

/** Installs the package into a new folder, starts its web server, and installs the SDK from that server. */
export async function install() {
  const { folder: home, start, close } = openWorkspace("known");
  const shell = openShell(home);
  await must(openShell(ROOT), `npm pack --pack-destination "${home}"`);
  await must(shell, `npm init --yes && npm install ./roundtable-${VERSION}.tgz`);
  const server = await shell.serve("STUN_PORT=0 node_modules/.bin/roundtable start");
  const project = openShell(join(home, "project"));
  await must(
    project,
    ["npm init --yes", ...installCommands(`${server.origin}/packages/roundtable-sdk.tgz`)].join(" && "),
  );
  const entry = join(project.folder, "sdk.mjs");
  writeFileSync(entry, 'export * from "roundtable-sdk";');
  const sdk: typeof import("@/extras/sdk/index") = await import(pathToFileURL(entry).href);
  const program = join(home, "node_modules", ".bin", "roundtable");
  const options = (variables: Variables) => ({
    cwd: home,
    env: { FORCE_COLOR: undefined, ROUNDTABLE_PASSPHRASE: "correct horse", ...variables },
  });
  function commandsOf(file: string, argsOf: (args: readonly string[]) => readonly string[]): Commands {
    return {
      async run(args, variables = {}) {
        const { ended, out, err } = start(file, argsOf(args), { ...options(variables), stderr: "keep" });
        return { code: await ended, out: textOf(out), err: textOf(err) };
      },
      start(args, variables = {}) {
        const launch = { ...options({ LOG_FORMAT: "json", ...variables }), group: true };
        return watch(start(file, argsOf([...args, "--server", server.origin]), launch));
      },
    };
  }
  return {
    home,
    server,
    createClient: sdk.createClient,
    ...commandsOf(program, (args) => args),
    /** The commands of an older release, from its checkout, in the same folder. */
    release: (checkout: string) =>
      commandsOf(process.execPath, ([name = "", ...args]) => [...scriptArgs(name, checkout), ...args]),
    remove: () => server.stop().then(close),
  };
}

function watch(started: Started): Service {
  const { of } = eventsOf(started);
  return {
    of,
    until: started.until,
    said: () => textOf(started.out),
    modes: () => of("mode").map(({ mode }) => mode),
    warnings: () => of("warning").map(({ code }) => code),
    submit: started.say,
    stop(signal) {
      started.child.stdin?.destroy();
      return started.end(signal);
    },
  };
}
