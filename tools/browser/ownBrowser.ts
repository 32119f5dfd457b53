/**
 * Starts Chromium as a user would, without the flags and emulations that a test runner uses to keep every tab active.
 * Background tabs are therefore hidden and throttled, the profile outlives the process, and the process can be killed.
 * Playwright only connects to the running browser.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { type Browser, type BrowserContext, chromium } from "playwright";
import { whenWeEnd } from "@/lib/cli/children";
import { findBrowser } from "./browser";
import { bypassProxyForLoopback } from "./proxy";

export interface OwnBrowser {
  readonly context: BrowserContext;
  /** The profile folder. Another browser may be started on this folder after this browser has exited. */
  readonly profile: string;
  /**
   * Sends a signal to all renderer processes, which run the tabs and their workers. SIGSTOP freezes them, SIGCONT
   * resumes the frozen ones, and SIGKILL crashes the tabs. The browser's main process keeps running. Not available on
   * Windows.
   */
  signalRenderers(signal: "SIGSTOP" | "SIGCONT" | "SIGKILL"): Promise<void>;
  /** Sends SIGKILL to all of the browser's processes, and resolves when the browser has exited. */
  kill(): Promise<void>;
  /** Kills the browser and removes its profile. */
  close(): Promise<void>;
}

/** The timeout for the browser to open its debugging port. */
const START_MS = 30_000;
const POLL_MS = 50;

/** @throws Error if the browser does not start. */
export async function startOwnBrowser(profile?: string, switches: readonly string[] = []): Promise<OwnBrowser> {
  const { executablePath, args } = await findBrowser();
  const folder = profile ?? (await mkdtemp(join(tmpdir(), "roundtable-browser-")));
  const portFile = join(folder, "DevToolsActivePort");
  await rm(portFile, { force: true });
  const all = [
    "--headless=new",
    "--remote-debugging-port=0",
    `--user-data-dir=${folder}`,
    ...OWN,
    ...args,
    ...switches,
  ];
  // The browser gets its own process group, so that its child processes can be killed with it.
  const child = spawn(executablePath, [...all, "about:blank"], { detached: true, stdio: "ignore" });
  const killNow = () => {
    signalGroup(child);
    removeNow(folder);
  };
  whenWeEnd(killNow);
  child.once("exit", () => process.off("exit", killNow));
  const port = await portIn(portFile, child);
  // With its default settings, Playwright would make every page behave as if it were in the foreground.
  bypassProxyForLoopback();
  const browser = await chromium.connectOverCDP(`http://127.0.0.1:${port}`, { noDefaults: true });
  const [context] = browser.contexts();
  if (context === undefined) throw new Error("the browser has no window");
  const kill = () => end(child);
  return {
    context,
    profile: folder,
    signalRenderers: rendererSignals(browser),
    kill,
    async close() {
      await kill();
      await rm(folder, { recursive: true, force: true, maxRetries: 5, retryDelay: 100 });
    },
  };
}

/** Retries, because the browser's processes write to the profile until they have ended. */
function removeNow(folder: string): void {
  try {
    rmSync(folder, { recursive: true, force: true, maxRetries: 5, retryDelay: 100 });
  } catch {
    // The remaining browsers must be killed even if a folder cannot be removed.
  }
}

/** Disables first-run dialogs and the desktop's keyring. */
const OWN = ["--no-default-browser-check", "--password-store=basic", "--use-mock-keychain"];

function rendererSignals(browser: Browser): OwnBrowser["signalRenderers"] {
  let frozen: readonly number[] = [];
  return async (signal) => {
    const pids = signal === "SIGCONT" ? frozen : await renderersOf(browser);
    frozen = signal === "SIGSTOP" ? pids : [];
    for (const pid of pids) signalIfThere(pid, signal);
  };
}

async function renderersOf(browser: Browser): Promise<readonly number[]> {
  const session = await browser.newBrowserCDPSession();
  const { processInfo } = await session.send("SystemInfo.getProcessInfo");
  await session.detach();
  return processInfo.filter(({ type }) => type === "renderer").map(({ id }) => id);
}

function signalIfThere(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // The renderer has already exited.
  }
}

async function portIn(file: string, child: ChildProcess): Promise<string> {
  for (const endMs = Date.now() + START_MS; Date.now() < endMs && child.exitCode === null; await pause(POLL_MS)) {
    const [port, path] = (await readFile(file, "utf8").catch(() => "")).split("\n");
    if (port !== undefined && path !== undefined) return port;
  }
  await end(child);
  throw new Error("The browser did not open its debugging port.");
}

async function end(child: ChildProcess): Promise<void> {
  if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
  const gone = once(child, "exit");
  signalGroup(child);
  await gone;
}

function signalGroup(child: ChildProcess): void {
  if (child.pid === undefined) return;
  // Windows has no process groups. There, the child processes exit when the browser's main process does.
  if (process.platform === "win32") child.kill("SIGKILL");
  else process.kill(-child.pid, "SIGKILL");
}
