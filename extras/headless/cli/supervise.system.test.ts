/** `validator` and `gateway` as processes, behind a password: a crash of the child is invisible but for a warning. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, describe, expect, test, vi } from "vitest";
import { PROCESSES } from "@/lib/base/files/processes";
import { createRestarts } from "@/lib/cli/restarts";
import { serveSignaling } from "@/lib/cli/testing/signalingServer";
import { startPeer } from "@/tools/harness/peers";
import { openWorkspace } from "@/tools/harness/workspace";

/** Starting a process takes a second, or many where others do the same. */
const PATIENCE = { timeout: 60_000 };

const workspace = openWorkspace("supervise");
const server = await serveSignaling(`Basic ${btoa("ada:lem@ns")}`);
afterEach(() => workspace.endAll());
afterAll(() => {
  server.stop();
  return workspace.close();
});

function run(command: "validator" | "gateway", code: string, flags: readonly string[] = [], password = "lem%40ns") {
  const link = `${server.url.replace("//", `//ada:${password}@`)}/r/${code}`;
  const peer = startPeer(workspace, command, `${command}-${code}`, ["--room", link, ...flags], { stderr: "keep" });
  return {
    ...peer,
    /** The process that has the store. */
    worker: () =>
      Number.parseInt(readFileSync(join(peer.folder, command === "gateway" ? code : "", "lock"), "utf8"), 10),
  };
}

describe("a supervised command", { timeout: 4 * PATIENCE.timeout }, () => {
  test("validator: a crash does not lose, duplicate or reorder transactions from stdin or blocks printed to stdout", async () => {
    const { code } = await server.room({ seats: 1, preset: "fast" });
    const validator = run("validator", code, ["--stdin", "--json"]);
    const lines = Array.from({ length: 1_500 }, (_, i) => (i % 500 === 499 ? "" : `pay ${i % 600}`));
    validator.child.stdin?.end(`${lines.join("\n")}\n`);
    await vi.waitFor(() => expect(validator.of("block")).not.toEqual([]), { ...PATIENCE, interval: 5 });
    process.kill(validator.worker(), "SIGKILL");
    const final = () => validator.of("block").reduce((sum, { txCount }) => sum + txCount, 0);
    await vi.waitFor(
      () =>
        expect([validator.of("mode").at(-1)?.mode, validator.of("warning")]).toMatchObject([
          "validating",
          [{ code: "crash" }],
        ]),
      PATIENCE,
    );
    // A line that was stored just before the crash can be final before it is submitted again and answered.
    const answered = () => validator.of("accepted").length + validator.of("refused").length;
    await vi.waitFor(() => expect([final(), answered()]).toEqual([1_497, 1_500]), PATIENCE);
    validator.child.kill("SIGTERM");
    expect([await validator.ended, validator.err]).toEqual([0, []]);

    const responses = validator.out.flatMap((line) => /"event":"(accepted|refused)"/.exec(line)?.[1] ?? []);
    expect(responses).toEqual(lines.map((line) => (line === "" ? "refused" : "accepted")));
    const ids = validator.of("accepted").map(({ id }) => id);
    let position = 0;
    for (const [i, { height, txCount, txIds }] of validator.of("block").entries()) {
      expect([height, txIds]).toEqual([i + 1, ids.slice(position, position + txIds.length)]);
      position += txCount;
    }
    for (const type of ["joined", "sealed", "table", "stopped"] as const) expect(validator.of(type)).toHaveLength(1);
  });

  test("validator: --from-line skips lines, but counts them as earlier occurrences", async () => {
    const { code } = await server.room({ seats: 1, preset: "fast" });
    async function submit(input: string, ...args: string[]) {
      const validator = run("validator", code, ["--stdin", "--json", ...args]);
      validator.child.stdin?.end(input);
      await vi.waitFor(() => expect(validator.of("accepted")).toHaveLength(2), PATIENCE);
      validator.child.kill("SIGTERM");
      await validator.ended;
      return validator.of("accepted").map(({ duplicate }) => duplicate);
    }
    expect(await submit("a\na\n")).toEqual([false, false]);
    expect(await submit("a\na\na\n", "--from-line", "2")).toEqual([true, false]);
  });

  test("validator: a known first line ends the input, and --resume submits only the missing lines", async () => {
    const { code } = await server.room({ seats: 1, preset: "fast" });
    async function submit(input: string, events: number, ...args: string[]) {
      const validator = run("validator", code, ["--stdin", "--json", ...args]);
      validator.child.stdin?.end(input);
      const told = () => [
        ...validator.of("accepted"),
        ...validator.of("warning").filter(({ code }) => code === "input"),
      ];
      await vi.waitFor(() => expect(told()).toHaveLength(events), PATIENCE);
      validator.child.kill("SIGTERM");
      return [await validator.ended, ...validator.of("accepted").map(({ duplicate }) => duplicate)];
    }
    expect(await submit("a\nb\n", 2)).toEqual([0, false, false]);
    expect(await submit("a\nb\nc\n", 2)).toEqual([1, true]);
    expect(await submit("a\nb\nc\n", 3, "--resume")).toEqual([0, true, true, false]);
  });

  test("validator: exits with 1 if interrupted while transactions from stdin still wait for the table to start", {
    tags: "long",
  }, async () => {
    const { code } = await server.room({ seats: 2 });
    const validator = run("validator", code, ["--stdin"]);
    validator.say("pay ada 5");
    await vi.waitFor(
      () => expect(validator.out.join("\n")).toMatch(/ waiting for the table to start: 1 of 2 seats are taken$/m),
      PATIENCE,
    );
    validator.child.kill("SIGINT");
    expect([await validator.ended, validator.err]).toEqual([
      1,
      [expect.stringContaining("Stopped before the first line was accepted. Run the same command again.")],
    ]);
  });

  test.each(["validator", "gateway"] as const)(
    "%s: exits with 1 on a wrong server password, and does not print the password",
    async (command) => {
      const refused = run(command, "7QK4MZ2X", [], "oranges");
      expect(await refused.ended).toBe(1);
      const said = [...refused.out, ...refused.err].join("\n");
      expect(said).toContain("got status 401");
      expect(said).not.toMatch(/oranges|restarts|\n\s+at /);
    },
  );

  test("gateway: restarts on the same port after a crash, and exits when its supervisor is killed", async () => {
    const { code } = await server.room({ seats: 2 });
    const gateway = run("gateway", code);
    await vi.waitFor(() => expect(gateway.out.join("\n")).toContain("joined room"), PATIENCE);
    const ready = (): readonly string[] => gateway.out.flatMap((line) => /ready: (\S+)\/tables/.exec(line)?.[1] ?? []);
    const crashed = gateway.worker();
    process.kill(crashed, "SIGKILL");
    await vi.waitFor(() => expect(gateway.worker()).not.toBe(crashed), PATIENCE);
    await vi.waitFor(async () => expect((await fetch(`${ready()[0]}/health`)).status).toBe(200), PATIENCE);
    const worker = gateway.worker();
    gateway.child.kill("SIGKILL");
    await vi.waitFor(() => expect(PROCESSES.isRunning(worker)).toBe(false), PATIENCE);
    expect([ready().length, gateway.err]).toEqual([
      1,
      [expect.stringMatching(/Z WARN +warning: the gateway has crashed \(SIGKILL\) and restarts in 1 s$/)],
    ]);
  });
});

test("the restart backoff doubles with each early exit, and resets after progress or a long run", () => {
  let nowMs = 0;
  const restarts = createRestarts(() => nowMs);
  expect(Array.from({ length: 7 }, () => restarts.ended() / 1_000)).toEqual([1, 2, 4, 8, 16, 30, 30]);
  restarts.progressed();
  expect([restarts.ended(), restarts.ended(), restarts.inRow]).toEqual([1_000, 2_000, 2]);
  restarts.started();
  nowMs += 60_000;
  expect([restarts.ended(), restarts.inRow, restarts.count]).toEqual([1_000, 1, 10]);
});
