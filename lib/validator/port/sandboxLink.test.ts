/** Links to a sandbox: what goes in comes out, and what is wrong is said and replaced by what works. */
import { expect, test } from "vitest";
import { type Command, type Instant, SETTINGS } from "./sandbox";
import {
  COMMANDS_IN_LINK_MAX,
  EVENTS_IN_LINK_MAX,
  formatChanged,
  formatInstant,
  parseInstant,
  whyNoLink,
} from "./sandboxLink";

const instant: Instant = {
  settings: { ...SETTINGS, seats: 7, seed: 42, delegation: "whitepaper", delayKind: "pareto", lossPercent: 5 },
  commands: [
    { afterEvents: 10, atMs: 120, command: { type: "submit", seat: 6, text: "ä & =" } },
    { afterEvents: 20, atMs: 130, command: { type: "inject", seat: 0, fault: { type: "cut", seats: [1, 2] } } },
    { afterEvents: 25, atMs: 135, command: { type: "network", delayMs: 250, lossPercent: 7 } },
    { afterEvents: 30, atMs: 140, command: { type: "heal", seat: null, fault: null } },
  ],
  events: 1_234,
};

test("a sandbox's settings, actions and position survive a round trip through its URL", () => {
  expect(parseInstant(new URLSearchParams(formatInstant(instant) ?? ""))).toEqual({ instant, warnings: [] });
});

test("a sandbox URL without parameters opens the default table at its start, with sealed transactions enabled", () => {
  expect(parseInstant(new URLSearchParams())).toEqual({
    instant: {
      settings: { ...SETTINGS, preset: "steady", sealing: true, named: true, payments: true },
      commands: [],
      events: 0,
    },
    warnings: [],
  });
});

test.each(["x=2", "events=40", "deeds=[]", "sealing=0&seed=1", "sealing=0&delayMs=30"])(
  "the sandbox URL ?%s uses the 'live' preset, without sealing, validator names or sample payments",
  (query) => {
    expect(parseInstant(new URLSearchParams(query)).instant.settings).toEqual(SETTINGS);
  },
);

test.each([
  ["x=2&rules=1&events=9", "another release"],
  ["x=2&events=9", "another release"],
  ["ethereum=1&seats=3&sealing=1&events=9", "no Ethereum chain"],
  ["ethereum=1&events=9", "no Ethereum chain"],
])("the sandbox URL ?%s opens with a notice that mentions '%s'", (query, words) => {
  const opened = parseInstant(new URLSearchParams(query));
  expect(opened).toMatchObject({ instant: { events: 9 }, warnings: [expect.stringContaining(words)] });
});

test("a sandbox URL preserves sealed submissions, and invalid sealed submissions are skipped", () => {
  const command = { type: "submit", seat: 0, text: "bid", namespace: 7, sealed: true } as const;
  const sealed: Instant = { settings: { ...SETTINGS, sealing: true }, commands: done(command), events: 9 };
  expect(parseInstant(new URLSearchParams(formatInstant(sealed) ?? ""))).toEqual({ instant: sealed, warnings: [] });
  for (const change of [{ text: "" }, { namespace: 2 ** 32 - 2 }, { namespace: -1 }, { sealed: "yes" }]) {
    const deeds = JSON.stringify([[1, 2, { ...command, ...change }]]);
    expect(parseInstant(new URLSearchParams({ deeds })).instant.commands).toEqual([]);
  }
});

const done = (command: Command, times = 1) =>
  Array.from({ length: times }, (_, i) => ({ afterEvents: i, atMs: i, command }));

test.each<readonly [string, string | null, Partial<Instant>]>([
  ["at the event limit is restored from its URL", null, { events: EVENTS_IN_LINK_MAX }],
  [
    "beyond the event limit gets no URL",
    "it is more than 500000 events from the beginning",
    { events: EVENTS_IN_LINK_MAX + 1 },
  ],
  [
    "with 100 actions is restored from its URL",
    null,
    { commands: done({ type: "restart", seat: 0 }, COMMANDS_IN_LINK_MAX) },
  ],
  [
    "with 101 actions gets no URL",
    "more than 100 actions were applied to the table",
    { commands: done({ type: "restart", seat: 0 }, COMMANDS_IN_LINK_MAX + 1) },
  ],
  [
    "with a transaction of 1000 characters is restored from its URL",
    null,
    { commands: done({ type: "submit", seat: 0, text: "x".repeat(1_000) }) },
  ],
  [
    "with a transaction of 1001 characters gets no URL",
    "a text of more than 1000 characters was submitted",
    { commands: done({ type: "submit", seat: 0, text: "x".repeat(1_001) }) },
  ],
  [
    "with an action that cannot be encoded gets no URL",
    "one of the actions cannot be encoded in a link",
    { commands: done({ type: "inject", seat: 0, fault: { type: "loss", percent: 0 } }) },
  ],
  [
    "whose encoded actions are too long gets no URL",
    "the list of actions is too long for a URL",
    { commands: done({ type: "submit", seat: 0, text: "ä".repeat(900) }, 2) },
  ],
])("a sandbox state %s", (_, why, about) => {
  const moment = { ...instant, ...about };
  expect(whyNoLink(moment)).toBe(why);
  const link = formatInstant(moment);
  if (link === null) expect(why).not.toBeNull();
  else expect(parseInstant(new URLSearchParams(link))).toEqual({ instant: moment, warnings: [] });
});

const BAD: readonly (readonly [string, string, Partial<Instant["settings"]>])[] = [
  ["seats=65", "got seats 65, want 1 to 64: using 64", { seats: 64 }],
  ["seats=many", "got seats many, want 1 to 64: using 4", {}],
  ["preset=slow", "got preset slow, want fast, live, steady, lecture, whitepaper: using live", {}],
  ["lossPercent=-3", "got lossPercent -3, want 0 to 90: using 0", {}],
  ["x=9&events=50", "got a link of version 9, want 2: the table starts from the beginning", {}],
  ["deeds=[", "got actions that are not a list of at most 100: none was applied", {}],
  [
    'deeds=[[1,2,{"type":"inject","seat":9}]]',
    'got an invalid action [1,2,{"type":"inject","seat":9}]: it was skipped',
    {},
  ],
];

test.each(BAD)("the invalid sandbox URL ?%s opens with the notice '%s'", (query, problem, settings) => {
  expect(parseInstant(new URLSearchParams(`${query}&events=0`))).toEqual({
    instant: { settings: { ...SETTINGS, ...settings }, commands: [], events: 0 },
    warnings: [problem],
  });
});

test("an action in a sandbox URL is skipped if its network delay or packet loss is invalid", () => {
  for (const network of ['"delayMs":-1,"lossPercent":0', '"delayMs":0,"lossPercent":91', '"delayMs":0.5'])
    expect(parseInstant(new URLSearchParams(`deeds=[[1,2,{"type":"network",${network}}]]`)).instant.commands).toEqual(
      [],
    );
});

test("a sandbox URL with one validator and the whitepaper's proposer selection opens with two validators and a notice", () => {
  const { instant: opened, warnings } = parseInstant(new URLSearchParams("seats=1&delegation=whitepaper"));
  expect(opened.settings.seats).toBe(2);
  expect(warnings).toHaveLength(1);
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
  expect(parseInstant(query)).toEqual({ instant, warnings: [expect.stringContaining("another release")] });
});

test.each(["ethereum=1", "sealing=0", "newcomers=2", "named=0&payments=1", "seed=3&named=1"])(
  "a new table keeps the settings of ?%s that were not changed",
  (query) => {
    const { settings } = parseInstant(new URLSearchParams(query)).instant;
    const changed = new URLSearchParams(formatChanged(settings, [["seats", "7"]]));
    expect(parseInstant(changed).instant).toEqual({ settings: { ...settings, seats: 7 }, commands: [], events: 0 });
  },
);
