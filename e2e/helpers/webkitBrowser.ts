/**
 * The machine's own WebKitGTK (MiniBrowser) on a virtual display, driven through its remote inspector. WebKitWebDriver is of no
 * use here: under automation WebKit keeps all storage in memory, so nothing would survive a restart.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync } from "node:fs";
import { delimiter, join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { endWithUs, whenWeEnd } from "@/lib/cli/children";
import { freePort } from "@/tools/harness/ports";
import { type InspectedPage, inspectPage } from "./webkitInspector";

export interface WebKitOptions {
  /** The folder with the browser's storage. */
  readonly profile: string;
  readonly url: string;
  /** More arguments for MiniBrowser. */
  readonly switches?: readonly string[];
}

/** A browser with one tab. */
export interface WebKitBrowser extends InspectedPage {
  /** Errors in the page's console. */
  readonly mishaps: readonly string[];
  /** Ends the window's process. The processes of the page and of its storage then end in order. */
  quit(): Promise<void>;
  /** Ends all its processes at once, without warning. */
  kill(): Promise<void>;
}

/** Undefined unless both MiniBrowser and Xvfb are installed. */
export function findWebKit(): string | undefined {
  const hasXvfb = (process.env.PATH ?? "").split(delimiter).some((folder) => existsSync(join(folder, "Xvfb")));
  if (!hasXvfb || !existsSync("/usr/lib")) return undefined;
  return readdirSync("/usr/lib")
    .map((folder) => join("/usr/lib", folder, "webkit2gtk-4.1/MiniBrowser"))
    .find(existsSync);
}

export async function startWebKit(
  executable: string,
  { profile, url, switches = [] }: WebKitOptions,
): Promise<WebKitBrowser> {
  const display = await startDisplay();
  const inspector = `127.0.0.1:${await freePort()}`;
  const child = spawn(executable, ["--enable-write-console-messages-to-stdout=true", ...switches, url], {
    env: {
      NODE_ENV: "test",
      HOME: profile,
      LANG: "en_US.UTF-8",
      DISPLAY: display.name,
      // Otherwise a MiniBrowser that is running already would open the page.
      DBUS_SESSION_BUS_ADDRESS: "disabled:",
      WEBKIT_INSPECTOR_HTTP_SERVER: inspector,
      // An emulated GPU would take more CPU time than the validator.
      WEBKIT_DISABLE_COMPOSITING_MODE: "1",
    },
    stdio: ["ignore", "pipe", "ignore"],
    // In a process group of its own, which `kill` ends.
    detached: true,
  });
  // All its processes share the output, so this is the end of the last one.
  let hasEnded = false;
  const ended = once(child, "close").then(() => (hasEnded = true));
  const killAll = (): void => void (hasEnded || killGroup(child));
  whenWeEnd(killAll);
  async function end(signal: () => void): Promise<void> {
    signal();
    await ended;
    process.off("exit", killAll);
    display.server.kill();
  }
  const mishaps: string[] = [];
  createInterface({ input: child.stdout }).on("line", (line) => {
    if (/CONSOLE (\w+ )?ERROR/.test(line)) mishaps.push(line);
  });
  try {
    const page = await inspectPage(inspector);
    return { ...page, mishaps, quit: () => end(() => child.kill("SIGTERM")), kill: () => end(killAll) };
  } catch (failure) {
    await end(killAll);
    throw failure;
  }
}

/** Xvfb chooses a free display, and prints its number when it is ready. */
async function startDisplay(): Promise<{ readonly name: string; readonly server: ChildProcess }> {
  const args = ["-displayfd", "1", "-nolisten", "tcp", "-screen", "0", "1280x900x24"];
  const server = endWithUs(spawn("Xvfb", args, { stdio: ["ignore", "pipe", "ignore"] }));
  for await (const number of createInterface({ input: server.stdout as Readable }))
    return { name: `:${number}`, server };
  throw new Error("Xvfb ended before it opened a display");
}

function killGroup({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined) process.kill(-pid, "SIGKILL");
  } catch {
    // The last process has just ended.
  }
}
