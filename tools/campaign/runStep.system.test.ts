/** Steps as real processes, the files of the progress, and the fingerprint of a real repository. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { originNow } from "@/tools/bench/origin";
import { withWorkspace } from "@/tools/harness/workspace";
import { codeFingerprint, openProgress } from "./progress";
import { runStep } from "./runStep";

const POLL = { timeout: 60_000 };
const textIn = (path: string): string => (existsSync(path) ? readFileSync(path, "utf8") : "");
/** A step whose child reports its start and an interrupt. The child ends by itself after two minutes. */
const CHILD = `process.on("SIGINT", () => { console.log("interrupted"); process.exit() }); console.log("started"); setTimeout(() => {}, 120e3)`;
const PARENT = ["-e", `child_process.spawn(process.execPath, ["-e", ${JSON.stringify(CHILD)}], { stdio: "inherit" })`];

test("runStep records a failing step's exit code, JSON output and log, and runs a background step at the lowest priority", () =>
  withWorkspace("campaign", async ({ folder }) => {
    const args = [
      "-e",
      `console.error("why"); console.log(JSON.stringify({ nice: os.getPriority() })); process.exitCode = 3`,
    ];
    const logs = join(folder, "step");
    const ended = await runStep({ args, logs, isBackground: true, signal: new AbortController().signal });
    expect(ended).toEqual({ exitCode: 3, output: { nice: 19 } });
    expect(textIn(`${logs}.err`)).toContain("why");
  }));

test("aborting a step sends SIGINT to the step's child processes", () =>
  withWorkspace("campaign", async ({ folder }) => {
    const [logs, stopped] = [join(folder, "step"), new AbortController()];
    const ended = runStep({ args: PARENT, logs, isBackground: false, signal: stopped.signal });
    await expect.poll(() => textIn(`${logs}.out`), POLL).toContain("started");
    stopped.abort();
    expect(await ended).toEqual({ exitCode: 130, output: null });
    await expect.poll(() => textIn(`${logs}.out`), POLL).toContain("interrupted");
  }));

test("a step's child processes get SIGINT even if the campaign process is killed", () =>
  withWorkspace("campaign", async (workspace) => {
    const logs = join(workspace.folder, "step");
    const launch = JSON.stringify({ args: PARENT, logs, isBackground: false });
    const program = `import("./tools/campaign/runStep.ts").then((it) => it.runStep({ ...${launch}, signal: new AbortController().signal }))`;
    const campaign = workspace.start(process.execPath, ["--import", "tsx", "-e", program]);
    await campaign.until("the step", () => textIn(`${logs}.out`).includes("started"));
    await campaign.end("SIGKILL");
    await expect.poll(() => textIn(`${logs}.out`), POLL).toContain("interrupted");
  }));

test("a step's saved result is read back from disk, and reads as null if it was deleted or corrupted", () =>
  withWorkspace("campaign", async ({ folder }) => {
    const step = { id: "a-1", command: "a", lane: "alone" } as const;
    const outcome = { exitCode: 0, output: {}, code: "a", origin: originNow(), minutes: 1 };
    openProgress(folder).save(step, outcome);
    const progress = openProgress(folder);
    expect(progress.read(step)).toEqual(outcome);
    progress.forget(step);
    expect(progress.read(step)).toBeNull();
    writeFileSync(join(folder, "a-1.json"), '{"exitCode":0,');
    expect(progress.read(step)).toBeNull();
  }));

test("the test campaign's hash of the checkout changes with the code, but not with docs, results, logs or `git add`", () =>
  withWorkspace("campaign", async ({ folder }) => {
    const git = (...args: string[]) => execFileSync("git", args, { cwd: folder, stdio: "ignore" });
    function changes(path: string, isAdded: boolean): boolean {
      const before = codeFingerprint(folder);
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), "text");
      if (isAdded) git("add", path);
      return codeFingerprint(folder) !== before;
    }
    git("init");
    for (const path of ["lib/a.ts", "tools/a.ts", "e2e/a.spec.ts"]) expect(changes(path, false), path).toBe(true);
    expect(changes("package.json", true)).toBe(true);
    for (const path of [
      "lib/a.ts",
      "docs/a.png",
      "lib/README.md",
      "tools/bench/results/campaign.json",
      "lib/a.test.ts",
    ])
      expect(changes(path, true), path).toBe(false);
    expect(changes("campaign.log", false)).toBe(false);
  }));
