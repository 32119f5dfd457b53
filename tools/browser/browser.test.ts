/** Tests which browser is chosen, and the order in which installers are tried when there is none. */
import { expect, test } from "vitest";
import { type BrowserWorld, findBrowser } from "./browser";

interface Machine {
  readonly started?: readonly string[];
  readonly reachable?: boolean;
  readonly root?: boolean;
  readonly debian?: boolean;
  /** The executable that exists after each installer has run. */
  readonly brings?: Readonly<Record<string, string>>;
}

/** A fake machine, and the list of installers that were run on it. */
function machine({ started = [], reachable = false, root = false, debian = false, brings = {} }: Machine) {
  const there = new Set(started);
  const installers: string[] = [];
  const events: string[] = [];
  const install = (name: string) => async (): Promise<number> => {
    installers.push(name);
    events.push(name);
    const brought = brings[name];
    if (brought === undefined) return 1;
    there.add(brought);
    return 0;
  };
  const world: BrowserWorld = {
    bundled: () => "/cache/chrome",
    onMachine: ["/usr/bin/google-chrome", "/usr/bin/chromium"],
    starts: async (path) => there.has(path),
    canDownload: async () => reachable,
    download: install("download"),
    canApt: root && debian,
    apt: install("apt"),
    root,
    announce: (text) => void events.push(text),
  };
  return { world, installers, events };
}

const FOUND: readonly (readonly [string, Machine, string, readonly string[]])[] = [
  [
    "prefers Playwright's Chromium to a system browser",
    { started: ["/usr/bin/chromium", "/cache/chrome"] },
    "/cache/chrome",
    [],
  ],
  [
    "uses a system browser instead of downloading Chromium",
    { started: ["/usr/bin/chromium"], reachable: true },
    "/usr/bin/chromium",
    [],
  ],
  [
    "downloads Chromium if no browser is installed",
    { reachable: true, brings: { download: "/cache/chrome" } },
    "/cache/chrome",
    ["download"],
  ],
  [
    "falls back to apt if the download server is unreachable",
    { root: true, debian: true, brings: { apt: "/usr/bin/chromium" } },
    "/usr/bin/chromium",
    ["apt"],
  ],
  [
    "falls back to apt if the downloaded browser does not start",
    { reachable: true, root: true, debian: true, brings: { download: "/elsewhere", apt: "/usr/bin/chromium" } },
    "/usr/bin/chromium",
    ["download", "apt"],
  ],
];

test.each(FOUND)("findBrowser %s", async (_story, given, executablePath, installers) => {
  const { world, installers: ran } = machine(given);
  expect((await findBrowser(world)).executablePath).toBe(executablePath);
  expect(ran).toEqual(installers);
});

const NONE: readonly (readonly [string, Machine])[] = [
  ["there is no network and no apt", {}],
  ["the download fails", { reachable: true }],
  ["apt fails", { root: true, debian: true }],
  ["the installed browser does not start", { root: true, debian: true, brings: { apt: "/elsewhere" } }],
];

test.each(NONE)("findBrowser throws with installation instructions if %s", async (_story, given) => {
  await expect(findBrowser(machine(given).world)).rejects.toThrow("npx playwright install --with-deps chromium");
});

test("findBrowser announces each installation before starting it", async () => {
  const { world, events } = machine({
    reachable: true,
    root: true,
    debian: true,
    brings: { apt: "/usr/bin/chromium" },
  });
  await findBrowser(world);
  expect(events).toEqual([
    expect.stringContaining("/cache/chrome"),
    "download",
    expect.stringContaining("apt-get"),
    "apt",
  ]);
});

test("findBrowser passes --no-sandbox only for the root user", async () => {
  const started = ["/usr/bin/chromium"];
  expect((await findBrowser(machine({ started, root: true }).world)).args).toContain("--no-sandbox");
  expect((await findBrowser(machine({ started }).world)).args).not.toContain("--no-sandbox");
});
