/**
 * The public surface of every release still exists: anything that was renamed keeps its old name as an alias.
 * Names may be added to these lists, but never removed.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { ROOT } from "@/lib/cli/tools";
import { testFolder } from "@/lib/files/testing/folders";
import { askedFor } from "@/lib/page/state/joining/invite";
import { parseInstant } from "@/lib/port/sandboxLink";
import { viewOf } from "@/lib/trace/testing/samples";
import { createApi } from "@/lib/validator/session/api";
import type { Session } from "@/lib/validator/session/session";
import { initialState } from "@/lib/validator/session/state";
import { createTabStore } from "@/lib/validator/session/store";
import { mergeSurface, readSurface, SURFACE_FILE } from "@/tools/docs/surface";
import type { CommandName } from "@/tools/help";
import { parseSimArgs } from "@/tools/sim/args";
import { flagsIn, readHelp, SCRIPTS } from "@/tools/testing/help";
import { environmentIn, readSources } from "@/tools/testing/sources";

const words = (text: string): readonly string[] => text.split(/\s+/).filter((word) => word !== "");
const sources = readSources();

// surface.txt holds what `readSurface` returned in each release since 1.0.0. CONTRIBUTING.md says how the list grows.
test("everything in the public surface of earlier releases still exists", async () => {
  const current = new Set(await readSurface());
  const released = readFileSync(resolve(ROOT, SURFACE_FILE), "utf8");
  expect(released.split(/\r?\n/).filter((line) => line !== "" && !current.has(line))).toEqual([]);
});

test("npm run docs -- --surface adds each new name once, in order, and keeps names that the code has lost", () => {
  const path = resolve(testFolder(), "surface.txt");
  writeFileSync(path, "env PORT\r\nsdk lost\r\n");
  const current = ["sdk added", "sdk Added", "env PORT"];
  expect([mergeSurface(path, current), mergeSurface(path, current)]).toEqual([2, 0]);
  expect(readFileSync(path, "utf8")).toBe("env PORT\nsdk Added\nsdk added\nsdk lost\n");
});

// The lists below cover release 0.1.0, and the operands, addresses and links that `readSurface` does not list.
const NPM_RUN =
  words(`dev build start test check demo validator chaos chaos:hour shots bench bench:ui bench:surface fuzz
  sim scenarios sim:mutants sim:model types layers format`);

const FLAGS: Readonly<Partial<Record<CommandName, string>>> = {
  bench: "only repetitions json save",
  "bench:surface": "seconds json",
  "bench:ui": "validators seconds rate minutes sandbox json",
  "chaos:hour": "minutes seats rate seed preset json",
  demo: "validators seconds rate bytes preset hidden json",
  fuzz: "count seed json",
  layers: "check",
  scenarios: "times json",
  shots: "out seats blocks only",
  sim: "seeds from twins forks sealings effects effect nodes json replay",
  "sim:model": "json",
  "sim:mutants": "json",
  validator: "room server data name watch stdin json",
};

/** Words that a command takes without dashes, or as the value of an option. */
const OPERANDS: Readonly<Partial<Record<CommandName, string>>> = {
  "chaos:hour": "fast live lecture",
  demo: "fast live lecture whitepaper",
  scenarios: `happy committer-silent proposer-silent short-of-quorum carried partition late-joiner equivocation forged-vrf
    duplicate reload bad-network load succession whitepaper`,
  shots: "all start views failure",
  test: "browser style layers types dead unit sim build e2e package",
};

const ENVIRONMENT = words(`PORT HOSTNAME ICE_SERVERS TRUST_PROXY PLAYWRIGHT_DOWNLOAD_HOST ROUNDTABLE_E2E_PORT
  ROUNDTABLE_SCENARIOS ROUNDTABLE_SCENARIO_TIMES ROUNDTABLE_VECTORS UPDATE_LOOKS`);

describe("the command line stays backward compatible:", () => {
  let help: Awaited<ReturnType<typeof readHelp>>;
  beforeAll(async () => {
    help = await readHelp();
  });

  test.each(NPM_RUN)("npm run %s still exists", (name) => expect(SCRIPTS).toHaveProperty([name]));

  test.each(Object.entries(FLAGS))("the help of npm run %s still lists the flags: %s", (name, flags) => {
    expect(flagsIn(help.get(name as CommandName) ?? "")).toEqual(expect.arrayContaining([...words(flags)]));
  });

  test.each(Object.entries(OPERANDS))("the help of npm run %s still lists the arguments: %s", (name, operands) => {
    const known = (help.get(name as CommandName) ?? "").split(/[^\w-]+/);
    expect(known).toEqual(expect.arrayContaining([...words(operands)]));
  });

  // Its help is written by hand.
  test("npm run sim still parses all its options of release 0.1.0", () => {
    const args = words(FLAGS.sim ?? "").flatMap((flag) => (flag === "json" ? ["--json"] : [`--${flag}`, "1"]));
    expect(parseSimArgs(args)).toMatchObject({ ok: true, value: { seeds: 1, seats: 1, json: true, replay: "1" } });
  });

  test("every environment variable of release 0.1.0 is still read", () => {
    expect([...environmentIn(sources)]).toEqual(expect.arrayContaining([...ENVIRONMENT]));
  });
});

describe("window.roundtable stays backward compatible:", () => {
  const store = createTabStore({ ...initialState("7QK4MZ2X", "Ada", null), view: viewOf([]) });
  // The members are looked at; of those that are called, none asks the session for more.
  const api = createApi({ store, onEvent: () => () => undefined } as Partial<Session> as Session);

  test.each([
    [
      "the object itself",
      api,
      "status view submit transaction block proof pause resume rouse leave rejoin faults trace on",
    ],
    ["status()", api.status(), "networkId room seat role why height round phase tip final pool peers online trouble"],
    [
      "view()",
      api.view(),
      `seq at beganAt mode table seat height rounds failed blocks tip final pool seats peers transactions checked behindBy
       unserved storageFull faults halt`,
    ],
    ["faults", api.faults, "list seats practiceSeats inject heal healAll"],
  ])("%s still has every member of release 0.1.0", (_what, object, members) => {
    for (const member of words(members)) expect(object).toHaveProperty(member);
  });

  test.each(
    words(`accused began behind blamed certified counted drawn entered fault final halted healed limited links message mode
      peerDown peerUp pool pooled proposed refused storage tx unserved`),
  )("on() still accepts the event type %j", (type) => {
    // A program gives any text; an unknown one is a TypeError.
    expect(() => api.on(type as Parameters<typeof api.on>[0], () => undefined)).not.toThrow();
  });
});

describe("URLs stay backward compatible:", () => {
  test.each(
    words(`page.tsx r/[code]/page.tsx replay/page.tsx sandbox/page.tsx icon.svg api/events/route.ts api/health/route.ts
      api/rooms/route.ts api/rooms/[code]/route.ts api/rooms/[code]/join/route.ts api/rooms/[code]/signal/route.ts`),
  )("the route app/%s still exists", (path) => expect(existsSync(resolve(ROOT, "app", path))).toBe(true));

  test("/r/<code> still accepts ?watch and ?new", () => {
    expect([askedFor("?watch"), askedFor("?new")]).toMatchObject([{ watch: true }, { another: true }]);
  });

  // What they may say is tested where they are read.
  test.each(["v", "sel", "at", "q"])("/r/<code> still reads the query parameter '%s'", (name) => {
    expect(sources.some(({ text }) => text.includes(`useQueryState("${name}"`))).toBe(true);
  });

  test("/api/events still reads the query parameters 'stream' and 'after'", () => {
    for (const name of ["stream", "after"])
      expect(sources.some(({ text }) => text.includes(`query.get("${name}")`))).toBe(true);
  });

  test("a sandbox URL of an older release still parses to the same settings and commands, with a warning", () => {
    const settings = { seats: 5, seed: 3, preset: "fast", delegation: "whitepaper", delayMs: 9, lossPercent: 2 };
    const commands = [
      { type: "network", delayMs: 5, lossPercent: 1 },
      { type: "submit", seat: 0, text: "pay ada 5" },
      { type: "inject", seat: 1, fault: { type: "pause" } },
      { type: "inject", seat: 1, fault: { type: "withhold", what: "proposal", rounds: 2 } },
      { type: "inject", seat: 1, fault: { type: "delay", delayMs: 50 } },
      { type: "inject", seat: 1, fault: { type: "loss", percent: 50 } },
      { type: "inject", seat: 1, fault: { type: "cut", seats: [2] } },
      { type: "inject", seat: 1, fault: { type: "lie", how: "forged VRF" } },
      { type: "heal", seat: null, fault: null },
      { type: "restart", seat: 2 },
      { type: "rouse" },
    ].map((command, i) => ({ afterEvents: i, atMs: 10 * i, command }));
    const query = new URLSearchParams({ x: "2", delayKind: "pareto", events: "40" });
    for (const [name, value] of Object.entries(settings)) query.set(name, String(value));
    query.set("deeds", JSON.stringify(commands.map(({ afterEvents, atMs, command }) => [afterEvents, atMs, command])));
    // A link that says nothing of newcomers has none.
    const instant = { settings: { ...settings, delayKind: "pareto", newcomers: 0 }, commands, events: 40 };
    expect(parseInstant(query)).toEqual({ instant, problems: [expect.stringContaining("another release")] });
  });
});
