/** Resuming, failures and changes of the code, with steps that start no process. */
import { expect, test } from "vitest";
import { VERSION } from "@/lib/base/version";
import type { CampaignRun } from "@/tools/bench/runTables";
import { readFigures } from "@/tools/bench/stored";
import { type Ended, type Outcome, runCampaign } from "./campaign";
import { firstSeedOf, KINDS, type Kind, type Lane, minutesOf } from "./plan";
import { lastJsonIn } from "./runStep";

const kind = (name: string, lane: Lane, steps: number): Kind => ({
  ...{ name, what: name, lane, minutes: 1, needsBuild: true },
  commands: Array.from({ length: steps }, () => name),
  lineOf: (outputs) => outputs.join(" "),
});
const PLAN = [kind("back", "background", 1), kind("front", "foreground", 1), kind("first", "alone", 2)];
const ALL = ["build", "first-1", "first-2", "front-1", "back-1"];
const ORIGIN = { machine: "One", node: "20.1.0", commit: "1234567", release: "1.0.0", rulesVersion: 1 };

/** A checkout whose saved outcomes outlast each campaign. */
function createCheckout() {
  const saved = new Map<string, Outcome>();
  const checkout = { code: "a", published: new Map<string, CampaignRun>(), said: new Set<string>(), start };
  /** @param endOf returns how a step ends, if it does not simply pass */
  async function start(endOf: (id: string, interrupt: () => void) => Partial<Ended> | undefined = () => undefined) {
    const ran: string[] = [];
    const stopped = new AbortController();
    const passed = await runCampaign(PLAN, {
      signal: stopped.signal,
      codeNow: () => checkout.code,
      originNow: () => ORIGIN,
      build: async () => ran.push("build"),
      async run({ id }) {
        ran.push(id);
        return { exitCode: 0, output: id, ...endOf(id, () => stopped.abort()) };
      },
      read: ({ id }) => saved.get(id) ?? null,
      save: ({ id }, outcome) => void saved.set(id, outcome),
      publish: (run) => void checkout.published.set(run.name, run),
      say: (line) => void checkout.said.add(line),
    });
    return { passed, ran };
  }
  return checkout;
}

test("restarting a finished test campaign runs no step again, but publishes the saved results again", async () => {
  const { start, published } = createCheckout();
  expect(await start()).toEqual({ passed: true, ran: ALL });
  published.clear();
  expect(await start()).toEqual({ passed: true, ran: [] });
  const { node: _, ...source } = ORIGIN;
  const run = { name: "first", what: "first", passed: true, result: "first-1 first-2" };
  expect(published.get("first")).toEqual({ ...source, ...run, machine: "One, Node 20.1.0" });
});

test("an interrupted step counts as unfinished even with exit code 0, and the test campaign resumes at that step", async () => {
  const { start, published } = createCheckout();
  const interrupted = await start((id, interrupt) => (id === "first-2" ? void interrupt() : undefined));
  expect(interrupted).toEqual({ passed: false, ran: ["build", "first-1", "first-2"] });
  expect(published.size).toBe(0);
  expect(await start()).toEqual({ passed: true, ran: ALL.filter((id) => id !== "first-1") });
});

test.each([
  ["exits with an error code", { exitCode: 2 }, "first-1 first-2"],
  [
    "exits with an error code and no result",
    { exitCode: 1, output: null },
    "1 of 2 steps ended without a result; first-2",
  ],
  ["exits with code 0 but no result", { exitCode: 0, output: null }, "1 of 2 steps ended without a result; first-2"],
])("a step that %s is published as failed, does not stop other steps, and is not retried", async (_, ended, result) => {
  const { start, published } = createCheckout();
  expect(await start((id) => (id === "first-1" ? ended : undefined))).toEqual({ passed: false, ran: ALL });
  expect(published.get("first")).toMatchObject({ passed: false, result });
  expect(await start()).toEqual({ passed: false, ran: [] });
  expect(published.get("first")).toMatchObject({ passed: false, result });
});

test("the test campaign runs every step again after the code has changed", async () => {
  const checkout = createCheckout();
  await checkout.start();
  checkout.code = "b";
  expect(await checkout.start()).toEqual({ passed: true, ran: ALL });
});

test("a code change during a step stops the test campaign, and discards that step's result", async () => {
  const checkout = createCheckout();
  const changed = await checkout.start(() => {
    checkout.code = "b";
    return {};
  });
  expect(changed).toEqual({ passed: false, ran: ["build", "first-1"] });
  checkout.code = "a";
  expect((await checkout.start()).ran).toEqual(ALL);
});

test("each step prints the command that repeats it", async () => {
  const { start, said } = createCheckout();
  await start();
  expect(said).toContain("back-1 started: npm run back");
});

test("the test campaign runs the simulator's coverage check (--situations), and uses seeds that depend only on the release", () => {
  const commands = KINDS.flatMap((each) => each.commands).join("\n");
  expect(commands).toContain("sim --situations ");
  expect(commands).toContain(`--from ${firstSeedOf(VERSION)} `);
  expect(new Set(["1.0.0", "1.0.1", "1.1.0", "1.0.0"].map(firstSeedOf)).size).toBe(3);
});

test("the test campaign is planned for at most 80 minutes, at most 12 minutes per step, and each kind of run has a stored result", () => {
  expect(minutesOf(KINDS)).toBeLessThanOrEqual(80);
  for (const { name, minutes, commands } of KINDS) expect(minutes / commands.length, name).toBeLessThanOrEqual(12);
  expect(readFigures("campaign").runs.map(({ name }) => name)).toEqual(KINDS.map(({ name }) => name));
});

test.each([
  ['round 1\n{"a":1}\n', { a: 1 }],
  [`{"level":30}\n[WebServer] ready\n${JSON.stringify([{ a: [1] }], null, 1)}\ndone\n`, [{ a: [1] }]],
  ['{\n "a": 1,\n', null],
  ["{no JSON}\n", null],
])("the last complete JSON value in the step output %j is %j", (text, value) => {
  expect(lastJsonIn(text)).toEqual(value);
});
