/** `roundtable devnet`, as a developer uses it: from a terminal, with curl, and in a tab. */

import { execFileSync, execSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "@playwright/test";
import { test as base, expectBlocks, expectGuest, JOIN_MS, openView } from "@/e2e/helpers/actors";
import type { Announcement } from "@/extras/devnet/cli/announcement";
import { validatorFolder } from "@/extras/devnet/cli/folder";
import { PROCESSES } from "@/lib/base/files/processes";
import { programArgs } from "@/lib/cli/tools";
import type { Started } from "@/tools/harness/process";

interface Devnet extends Started {
  /** Resolves to the standard output once the devnet is ready. */
  ready(): Promise<string>;
}

/** The workspace is the working directory of the devnets and their folder for temporary files. */
const test = base.extend<{ start: (args: readonly string[], env?: object) => Devnet }>({
  start: ({ workspace: { start, folder } }, use) =>
    use((args, env = {}) => {
      const devnet = start(process.execPath, [...programArgs("extras/devnet/commands/devnet.ts"), ...args], {
        cwd: folder,
        env: { PORT: "0", TMPDIR: folder, ...env },
        stderr: "keep",
      });
      return {
        ...devnet,
        ready: () => devnet.line(/\/control=/).then(() => devnet.out.join("\n")),
        /** Also waits for both children of the devnet. */
        async end(signal) {
          // Native WebRTC can crash when a tab closes its links, and the devnet then restarts that child.
          let children: number[] = [];
          function look(): number[] {
            children = childrenOf(devnet.pid);
            return children;
          }
          await expect.poll(look, devnet.err.join("\n")).toHaveLength(2);
          const ended = devnet.end(signal);
          await expect.poll(() => children.filter(PROCESSES.isRunning)).toEqual([]);
          return ended;
        },
      };
    }),
});

const childrenOf = (pid: number): number[] =>
  execFileSync("ps", ["-A", "-o", "pid=,ppid=,comm="], { encoding: "utf8" })
    .split("\n")
    .map((line) => line.trim().split(/\s+/))
    // The first run from changed sources also has the bundler as a child.
    .flatMap(([child, parent, command]) =>
      Number(parent) === pid && !command?.endsWith("esbuild") ? [Number(child)] : [],
    );

test("a devnet's printed curl command works, a tab pauses a validator, and Ctrl+C cleans up", async ({
  start,
  workspace: { folder: home },
  network,
  page,
}) => {
  const devnet = start([], { API_WRITE: "keys", DATABASE_URL: "not a database", METRICS_PORT: "1" });
  const printed = await devnet.ready();
  const [curl = "", link = "", secret = ""] = [/curl .*/, /http\S+control=\w+/, /(?<=control=)\w+/].map(
    (part) => part.exec(printed)?.[0],
  );
  expect(JSON.parse(execSync(curl, { encoding: "utf8" }))).toMatchObject({ type: "final", index: 0 });

  const tab = network.adopt(page);
  const requested: string[] = [];
  page.on("request", (request) => requested.push(request.url()));
  await page.goto(link);
  await expectGuest(tab);
  await page
    .getByRole("group", { name: "Validators" })
    .getByRole("button", { name: /Bravo/ })
    .click({ button: "right" });
  await page.getByRole("menuitem", { name: "paused" }).click();
  const chips = page.getByRole("region", { name: "Active faults" });
  await expect(chips).toContainText("seat 1: paused");
  await expect
    .poll(() => page.evaluate(() => window.roundtable?.view().failed.length), { timeout: JOIN_MS })
    .toBeGreaterThan(0);
  await tab.reload();
  await chips.getByRole("button", { name: "End: seat 1 paused" }).click();
  await expect(chips).toBeHidden();
  await expectBlocks(tab, 2);
  await openView(page, "Lab");
  await page.getByRole("button", { name: "Run: Fails to commit" }).click();
  await expect(page.getByRole("status").filter({ hasText: "PASS" })).toBeVisible({ timeout: JOIN_MS });
  expect(JSON.stringify([page.url(), requested, await page.evaluate(() => window.roundtable?.trace())])).not.toContain(
    secret,
  );

  const order = { type: "inject", seat: 0, fault: { type: "pause" }, forMs: 1_000 };
  const guessed = await page.request.post(new URL("/api/devnet", link).href, {
    data: { secret: "0".repeat(32), order },
  });
  const ordinary = await page.request.post("/api/devnet", { data: { secret, order } });
  expect([guessed.status(), ordinary.status()]).toEqual([403, 404]);

  await page.close();
  expect(await devnet.end("SIGINT")).toBe(0);
  expect(readdirSync(home)).toEqual([]);
});

test("--data resumes the same table after a kill, and rejects a second devnet or changed options", {
  tag: "@long",
}, async ({ start, workspace: { folder: home } }) => {
  const submit = async ({ api }: Announcement, text: string): Promise<unknown> =>
    (await fetch(`${api}/transactions?wait=final`, { method: "POST", body: JSON.stringify({ text }) })).json();
  const refusalOf = async ({ ended, out, err }: Devnet) => [await ended, out, err.join("\n")];
  const options = ["--json", "--data", "kept"];

  const first = start([...options, "--seats", "2", "--preset", "fast"]);
  const before: Announcement = JSON.parse(await first.ready());
  expect(await submit(before, "one")).toMatchObject({ index: 0, duplicate: false });
  expect(await refusalOf(start(options))).toEqual([1, [], expect.stringContaining("in use by another devnet")]);
  expect(await refusalOf(start([], { PORT: new URL(before.url).port }))).toEqual([
    1,
    [],
    expect.stringContaining("already in use"),
  ]);
  await first.end("SIGKILL");
  expect(await refusalOf(start([...options, "--seats", "4"]))).toEqual([
    1,
    [],
    expect.stringContaining("made with --seats 2"),
  ]);

  mkdirSync(join(home, "tmp"));
  const [second, beside] = [start(options), start(["--json", "--seats", "1"], { TMPDIR: join(home, "tmp") })];
  const after: Announcement = JSON.parse(await second.ready());
  expect(after.link.replace(after.url, "")).toBe(before.link.replace(before.url, ""));
  expect(await submit(after, "one")).toMatchObject({ index: 0, duplicate: true });
  expect(await submit(after, "two")).toMatchObject({ index: 1, duplicate: false });
  await beside.ready();
  await beside.end("SIGKILL");
  expect(readdirSync(join(home, "tmp"))).toEqual([]);
  expect(await second.end("SIGTERM")).toBe(0);
  expect(second.out).toEqual([JSON.stringify(after)]);
});

test("a tab and a test end a devnet's faults while its validators restart after a crash", async ({
  roundtable,
  workspace: { folder },
}) => {
  const data = join(folder, "devnet");
  const net = await roundtable.devnet({ data });
  const [, , , delta] = net.validators;
  const { page } = await roundtable.watch(net);
  for (const heal of [() => page.evaluate(() => window.roundtable?.faults.healAll()), delta.resume]) {
    await delta.pause();
    await expect(page.getByRole("region", { name: "Active faults" })).toContainText("seat 3: paused");
    const refused = page
      .waitForResponse((response) => response.url().endsWith("/api/devnet") && !response.ok())
      .catch(() => null);
    // The lock of a folder starts with the ID of its process.
    process.kill(Number.parseInt(readFileSync(join(validatorFolder(data, 0), "lock"), "utf8"), 10), "SIGKILL");
    await Promise.race([refused, delta.view()]);
    await heal();
    await expect.poll(delta.view, { timeout: JOIN_MS }).toMatchObject({ faults: [], mode: { type: "validating" } });
  }
});
