/** A web app on an origin of its own that uses `roundtable/browser` without a bundler, under a strict policy, and its server. */
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { extname, join } from "node:path";
import { type BrowserContext, expect, type Page } from "@playwright/test";
import type * as Library from "@/lib/browser/index";
import { programArgs } from "@/lib/cli/tools";
import { listenLocally } from "@/lib/network/testing/loopback";
import { buildBrowser } from "@/tools/build/browserPackage";
import { freePort } from "@/tools/harness/ports";
import { responds, type Started } from "@/tools/harness/process";
import { test as base, JOIN_MS } from "./actors";
import { plainOf } from "./plainHttp";

declare global {
  var library: typeof Library;
  var table: Library.JoinedTable;
  /** Lists each move as "name: text", and refuses the move "throw". */
  var chat: Library.Replica<readonly string[], unknown>;
  function enterTable(link: string, options?: Library.JoinOptions): Promise<void>;
}

const SCRIPT = `import * as library from "/lib/index.js";
window.library = library;
window.enterTable = async (link, options) => {
  window.table = await library.joinTable(link, options);
  window.chat = table.replicate({ namespace: 7, initial: [], apply(lines, { author, move }) {
    if (move === "throw") throw new Error("no such move");
    return [...lines, author.name + ": " + move];
  } });
};`;
const TYPES: Readonly<Record<string, string>> = { ".js": "text/javascript", ".json": "application/json" };

export interface App {
  readonly origin: string;
  readonly server: string;
  /** The lines that the server has logged. */
  log(): readonly string[];
  stopServer(): Promise<void>;
  startServer(): Promise<void>;
  /** A new browser profile. */
  person(): Promise<BrowserContext>;
  /** Opens the app, at `/no-workers` with a policy that forbids them. */
  open(person: BrowserContext, address?: string): Promise<Page>;
}

export const test = base.extend<{ app: App; origins: string | null }>({
  /** The server's `API_ORIGINS`. Default: the app's own origin. */
  origins: [null, { option: true }],
  async app({ workspace, browser, origins }, use) {
    const folder = join(workspace.folder, "lib");
    await buildBrowser(folder);
    const port = await freePort();
    const server = `http://localhost:${port}`;
    const hosts = [server, plainOf(server)].flatMap((each) => [each, each.replace("http", "ws")]).join(" ");
    const site = createServer(({ url = "" }, response) => {
      const workers = url === "/no-workers" ? "'none'" : "'self'";
      const policy = `default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; worker-src ${workers}; connect-src 'self' ${hosts}`;
      response.writeHead(200, {
        "content-type": TYPES[extname(url)] ?? "text/html",
        "content-security-policy": policy,
      });
      if (url.startsWith("/lib/")) response.end(readFileSync(join(workspace.folder, url)));
      else response.end(url === "/app.js" ? SCRIPT : '<!doctype html><script type="module" src="/app.js"></script>');
    });
    const origin = `http://localhost:${await listenLocally(site)}`;
    let running: Started;
    async function startServer(): Promise<void> {
      const env = {
        PORT: `${port}`,
        HOSTNAME: "127.0.0.1",
        STUN_PORT: "0",
        API_ORIGINS: origins ?? `${origin},${plainOf(origin)}`,
      };
      const settings = { env: { ...env, GATEWAY_PORT: "0", GATEWAY_DATA: join(workspace.folder, "gateway") } };
      running = workspace.start(process.execPath, programArgs("lib/commands/start.ts"), {
        ...settings,
        stderr: "keep",
      });
      await expect.poll(() => responds(`${server}/api/health`), { timeout: JOIN_MS }).toBe(true);
    }
    await startServer();
    const people: BrowserContext[] = [];
    const errors: string[] = [];
    await use({
      origin,
      server,
      startServer,
      log: () => [...running.out, ...running.err],
      stopServer: async () => void (await running.end("SIGTERM")),
      async person() {
        const person = await browser.newContext();
        people.push(person);
        return person;
      },
      async open(person, address = origin) {
        const page = await person.newPage();
        page.on("pageerror", ({ message }) => errors.push(message));
        await page.goto(address);
        return page;
      },
    });
    for (const person of people) await person.close();
    site.close();
    expect(errors).toEqual([]);
  },
});

const NAMES = ["Ada", "Ben", "Cai", "Dee"];

export const enter = (page: Page, link: string, options: Library.JoinOptions = {}) =>
  page.evaluate(([given, more]) => enterTable(given, more), [link, options] as const);

export const send = (page: Page, move: unknown, sealed = false) =>
  page.evaluate(([given, isSealed]) => chat.send(given, { sealed: isSealed }), [move, sealed] as const);

export const statusOf = (page: Page) =>
  page.evaluate(() => ({ ...table.status(), error: table.status().error?.code ?? null }));

export const expectStatus = (page: Page, want: Partial<Awaited<ReturnType<typeof statusOf>>>) =>
  expect.poll(() => statusOf(page), { timeout: JOIN_MS }).toMatchObject(want);

export async function expectLines(pages: readonly Page[], lines: readonly string[]): Promise<void> {
  for (const page of pages)
    await expect.poll(() => page.evaluate(() => chat.state()), { timeout: JOIN_MS }).toEqual(lines);
}

/** Seats one player in each page, and resolves to the link of the running table. */
export async function seat(pages: readonly Page[], server: string, options: Library.JoinOptions = {}): Promise<string> {
  const [first] = pages as [Page];
  const link = await first.evaluate(([at, seats]) => library.createTable(at, { seats }), [
    server,
    pages.length,
  ] as const);
  for (const [at, page] of pages.entries()) await enter(page, link, { name: NAMES[at], ...options });
  for (const [at, page] of pages.entries()) await expectStatus(page, { seat: at, hasQuorum: true, isCaughtUp: true });
  return (await statusOf(first)).link;
}
