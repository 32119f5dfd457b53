/**
 * The machine's own Firefox, spoken to by WebDriver BiDi (https://w3c.github.io/webdriver-bidi/) over the WebSocket that
 * it opens itself: no driver program and no download. Only what a test of validating tabs needs is here: opening pages,
 * running functions in them, pressing keys, and hearing what goes wrong there. Playwright speaks this protocol too, but asks for
 * emulations that Debian's Firefox does not know.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { createInterface } from "node:readline";
import WebSocket from "ws";
import { createCalls } from "@/lib/base/calls";
import { endWithUs } from "@/lib/cli/children";

export interface FirefoxBrowser {
  /** Errors in the consoles of all its pages. */
  readonly mishaps: readonly string[];
  /** Opens a page; resolves when its document is there. */
  open(url: string): Promise<FirefoxPage>;
  /** Kills it, and starts it again on the same profile. Its pages are gone. */
  restart(): Promise<void>;
  /** Ends it and removes its profile. */
  close(): Promise<void>;
}

export interface FirefoxPage {
  /** Runs a function in the page. What goes in and comes out is JSON; `undefined` comes out as null. */
  evaluate<Argument, Reply>(run: (argument: Argument) => Reply | Promise<Reply>, argument: Argument): Promise<Reply>;
  press(key: keyof typeof KEYS): Promise<void>;
}

/** https://w3c.github.io/webdriver/#keyboard-actions */
const KEYS = { ArrowRight: "\uE014", Escape: "\uE00C", Space: " " } as const;

/** The first Firefox on the PATH. */
export function findFirefox(path = process.env.PATH ?? ""): string | undefined {
  const folders = path.split(delimiter).filter((folder) => folder !== "");
  return ["firefox-esr", "firefox"].flatMap((name) => folders.map((folder) => join(folder, name))).find(existsSync);
}

/** What a first start shows and fetches is switched off; Firefox itself sets the rest when it is driven by a program. */
const PREFERENCES = {
  "browser.shell.checkDefaultBrowser": false,
  "dom.disable_open_during_load": false,
  // A tab that a page opens leaves that page in sight.
  "browser.tabs.loadDivertedInBackground": true,
  "datareporting.policy.dataSubmissionEnabled": false,
  // Names of hosts in place of addresses are resolved by multicast, which many a container lacks.
  "media.peerconnection.ice.obfuscate_host_addresses": false,
};

/** On the default screen, a window is almost low enough for the layout of a tile. */
const SCREEN = { MOZ_HEADLESS_WIDTH: "1440", MOZ_HEADLESS_HEIGHT: "900" };

/** @throws Error if it ends before it can be spoken to. */
export async function startFirefox(executable: string): Promise<FirefoxBrowser> {
  const profile = await mkdtemp(join(tmpdir(), "roundtable-firefox-"));
  const lines = Object.entries(PREFERENCES).map(([name, value]) => `user_pref("${name}", ${value});`);
  await writeFile(join(profile, "user.js"), lines.join("\n"));
  const mishaps: string[] = [];
  let child: ChildProcess;
  let connection: Connection;
  async function close(): Promise<void> {
    await ended(child);
    await rm(profile, { recursive: true, force: true, maxRetries: 5 });
  }
  async function launch(): Promise<void> {
    child = spawn(executable, ["--headless", "--no-remote", "--remote-debugging-port=0", "--profile", profile], {
      // Firefox refuses to run as root in the home of somebody else.
      env: { ...process.env, HOME: profile, ...SCREEN },
      stdio: ["ignore", "ignore", "pipe"],
    });
    endWithUs(child, "SIGKILL");
    try {
      connection = await connect(`${await addressOf(child)}/session`, mishaps);
      await connection.ask("session.new", { capabilities: {} });
      await connection.ask("session.subscribe", { events: ["log.entryAdded"] });
    } catch (failure) {
      await close();
      throw failure;
    }
  }
  await launch();
  return { mishaps, open: (url) => openPage(connection, url), restart: () => ended(child).then(launch), close };
}

async function openPage({ ask }: Connection, url: string): Promise<FirefoxPage> {
  const { context } = (await ask("browsingContext.create", { type: "window" })) as { context: string };
  await ask("browsingContext.navigate", { context, url, wait: "interactive" });
  return {
    async evaluate(run, argument) {
      const response = (await ask("script.callFunction", {
        functionDeclaration: `async (argument) => JSON.stringify(await (${run})(JSON.parse(argument)) ?? null)`,
        arguments: [{ type: "string", value: JSON.stringify(argument ?? null) }],
        target: { context },
        awaitPromise: true,
      })) as Evaluated;
      if (response.type === "exception") throw new Error(`in Firefox: ${response.exceptionDetails.text}`);
      return JSON.parse(response.result.value);
    },
    async press(key) {
      const actions = ["keyDown", "keyUp"].map((type) => ({ type, value: KEYS[key] }));
      await ask("input.performActions", { context, actions: [{ type: "key", id: "keyboard", actions }] });
    },
  };
}

type Evaluated =
  | { readonly type: "success"; readonly result: { readonly value: string } }
  | { readonly type: "exception"; readonly exceptionDetails: { readonly text: string } };

interface Connection {
  /** Sends a command; resolves to its result. @throws Error of the browser */
  ask(method: string, params: object): Promise<unknown>;
}

type Message =
  | { readonly type: "success"; readonly id: number; readonly result: unknown }
  | { readonly type: "error"; readonly id: number; readonly error: string; readonly message: string }
  | { readonly type: "event"; readonly params: { readonly level: string; readonly text: string | null } };

/** @param mishaps takes the errors in the consoles */
async function connect(url: string, mishaps: string[]): Promise<Connection> {
  const socket = new WebSocket(url);
  await once(socket, "open");
  const waiting = createCalls<unknown>();
  socket.on("message", (data) => {
    const message = JSON.parse(String(data)) as Message;
    if (message.type === "event") {
      if (message.params.level === "error") mishaps.push(message.params.text ?? "an error without words");
      return;
    }
    if (message.type === "success") waiting.settle(message.id, message.result);
    else waiting.fail(message.id, new Error(`${message.error}: ${message.message}`));
  });
  socket.on("close", () => waiting.failAll(new Error("Firefox has ended")));
  return { ask: (method, params) => waiting.ask((id) => socket.send(JSON.stringify({ id, method, params }))) };
}

/** Where it listens, which it tells on its error output. */
async function addressOf({ stderr }: ChildProcess): Promise<string> {
  if (stderr === null) throw new Error("Firefox was started without its error output");
  const said: string[] = [];
  for await (const line of createInterface({ input: stderr })) {
    const address = /WebDriver BiDi listening on (ws:\S+)/.exec(line)?.[1];
    if (address !== undefined) {
      // What else it says must not fill the pipe.
      stderr.resume();
      return address;
    }
    said.push(line);
  }
  throw new Error(`Firefox ended before it listened: ${said.join("\n")}`);
}

async function ended(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const gone = once(child, "exit");
  child.kill("SIGKILL");
  await gone;
}
