/** The situations that people meet at a table, each with the limits that the product must keep in it. */
import { put } from "@/extras/simulator/world/heap";
import { randomStream, shuffled } from "@/extras/simulator/world/random";
import type { Preset } from "@/lib/protocol/chain/params";
import { apart, bringBack, healEverywhere, inject, injectEverywhere, loadForBlocks, pause, takeAway } from "./actions";
import type { Setup, Table } from "./table";

export interface Situation {
  readonly name: string;
  readonly setup: Setup;
  /** Leads up to the situation, and is not measured. */
  prepare?(table: Table): void;
  play(table: Table): void;
  readonly limits: Limits;
}

export interface Limits {
  readonly p50Ms?: number;
  readonly p99Ms?: number;
  /** The longest wait for a block. */
  readonly waitMs?: number;
  /** The duration of a script that waits for a number of blocks. */
  readonly playMs?: number;
  /** The least percentage of the blocks that each seat proposes. */
  readonly share?: number;
}

const FOUR_SITES = apart(4);
const LARGE = 60_000;

/** A load of `seconds`, which enters at the first `hosts` hosts. */
const stream =
  (seconds: number, perSecond: number, hosts: number, bytes?: number) =>
  (table: Table): void =>
    table.load(seconds * 1_000, perSecond, () => table.submit(table.any(hosts), bytes));

/** Most blocks are empty, as in a demo. The few transactions keep the table out of idle mode. */
const oneAway = (pace: Preset, seconds: number, waitMs: number): Situation => ({
  name: `one of four away, ${pace}`,
  setup: { pace },
  prepare: (table) => takeAway(table, 3),
  play: stream(seconds, 15 / seconds, 3),
  limits: { waitMs },
});

/** The burst arrives half a second before the round's clearing phase ends. */
const burst = (seats: number, p99Ms: number, isSecond = false): Situation => ({
  name: `960 kB at once${isSecond ? " after 300 kB" : ""}, ${seats} seats, steady`,
  setup: { seats, pace: "steady" },
  prepare(table) {
    if (isSecond) {
      table.submit(0, LARGE, 5);
      table.pass(6_000);
    }
    for (const height = table.blocks.length; table.blocks.length === height; ) table.pass(10);
    table.pass(1_000);
  },
  play: (table) => table.submit(0, LARGE, 16),
  limits: { p99Ms },
});

/** Seat 3 is paused for a while, and then has five seconds to return. */
const afterPause = (load: (seconds: number) => Situation["play"]) => (table: Table) => {
  pause(table, 3);
  load(2.5)(table);
  bringBack(table, 3);
  load(5)(table);
};

export const SITUATIONS: readonly Situation[] = [
  { name: "healthy", setup: {}, play: stream(1.5, 30, 4), limits: { p99Ms: 100, share: 12 } },
  {
    name: "far: 150 ms, uneven",
    setup: { sites: FOUR_SITES, farMs: 150, delay: "log-normal" },
    play: stream(40, 3, 4),
    limits: { p50Ms: 1_700, share: 12 },
  },
  {
    name: "far: 400 ms, uneven",
    setup: { sites: FOUR_SITES, farMs: 400, delay: "uniform" },
    play: stream(60, 1.5, 4),
    limits: { p50Ms: 3_300, share: 12 },
  },
  {
    name: "far: 1,200 ms",
    setup: { sites: FOUR_SITES, farMs: 1_200 },
    prepare: (table) => table.pass(10_000),
    play: stream(100, 0.5, 4),
    limits: { p50Ms: 8_000, share: 12 },
  },
  {
    name: "far: 2,000 ms, uneven, one away, live",
    setup: { sites: FOUR_SITES, farMs: 2_000, delay: "uniform", pace: "live" },
    prepare: (table) => takeAway(table, 3),
    play: stream(400, 0.1, 3),
    limits: { p50Ms: 40_000 },
  },
  {
    name: "far: 150 ms, 1,000 tx/s",
    setup: { sites: [...FOUR_SITES, 0], farMs: 150 },
    play: (table) => table.load(4_000, 10, () => table.submit(4, 16, 100)),
    limits: { p50Ms: 1_100 },
  },
  {
    name: "far: 50 ms, 1.9 MB/s",
    setup: { sites: [...FOUR_SITES, 0], farMs: 50 },
    play: (table) => table.load(2_000, 60, () => table.submit(4, 32_000)),
    limits: { p50Ms: 480 },
  },
  {
    name: "far: 200 ms, mixed sizes through a gateway",
    setup: { sites: apart(5), farMs: 200 },
    prepare: (table) => table.pass(6_000),
    play: (table) => table.load(12_000, 2, () => table.submit(4, table.any(2) === 0 ? 32_000 : 100)),
    limits: { p50Ms: 1_500 },
  },
  {
    name: "far: one validator at 400 ms",
    setup: { sites: [0, 0, 0, 1], farMs: 400 },
    play: (table) => table.load(15_000, 2, () => table.submit(3)),
    limits: { share: 6 },
  },
  {
    name: "the lab's 200 ms and 10 % loss",
    setup: {},
    prepare: (table) => injectEverywhere(table, { type: "delay", delayMs: 200 }, { type: "loss", percent: 10 }),
    play: stream(120, 1, 4),
    limits: { p50Ms: 2_500, waitMs: 6_000 },
  },
  {
    name: "8 blocks after a sudden 1 s delay, 10 seats",
    setup: { seats: 10 },
    prepare(table) {
      table.pass(8_000);
      injectEverywhere(table, { type: "delay", delayMs: 1_000 });
    },
    play: (table) => loadForBlocks(table, 8, 0.5, () => table.submit(table.any(10))),
    limits: { playMs: 50_000 },
  },
  {
    name: "thin: 3 Mbit/s, 300 kB/s",
    setup: { sites: FOUR_SITES, megabits: 3 },
    play: stream(25, 5, 4, LARGE),
    limits: { p50Ms: 2_500, share: 12 },
  },
  {
    name: "thin: 1 Mbit/s, 96 kB/s",
    setup: { sites: FOUR_SITES, megabits: 1 },
    play: stream(50, 1.6, 4, LARGE),
    limits: { p50Ms: 8_000, share: 10 },
  },
  {
    name: "thin: 5 Mbit/s, 420 kB/s, 7 seats",
    setup: { seats: 7, sites: apart(7), megabits: 5 },
    play: stream(12, 7, 7, LARGE),
    limits: { p50Ms: 3_000 },
  },
  {
    name: "overloaded uplink: 10 Mbit/s, 450 kB/s",
    setup: { sites: apart(5), megabits: 10 },
    play: (table) => table.load(15_000, 14, () => table.submit(4, 32_000)),
    limits: { p50Ms: 2_700 },
  },
  {
    name: "overloaded uplink that a validator shares",
    setup: { sites: [...FOUR_SITES, 0], megabits: 10 },
    play: (table) => table.load(5_000, 20, () => table.submit(4, 32_000)),
    limits: { p50Ms: 2_800 },
  },
  {
    name: "overloaded CPUs, 7 seats",
    setup: { seats: 7 },
    prepare({ world }) {
      for (const host of world.hosts) Object.assign(host, { cpuMs: 25 });
    },
    play: stream(25, 2, 7),
    limits: { p50Ms: 2_200 },
  },
  {
    name: "heavily overloaded CPUs, 7 seats",
    setup: { seats: 7 },
    prepare({ world }) {
      for (const host of world.hosts) Object.assign(host, { cpuMs: 60 });
    },
    play: stream(60, 1, 7),
    limits: { p50Ms: 6_500 },
  },
  {
    name: "one of four away, fast",
    setup: { sites: FOUR_SITES },
    prepare: (table) => takeAway(table, 3),
    play: stream(5, 15, 3),
    limits: { p50Ms: 200, waitMs: 2_000 },
  },
  oneAway("live", 100, 6_000),
  oneAway("steady", 300, 15_000),
  oneAway("lecture", 400, 20_000),
  {
    ...oneAway("steady", 60, 15_000),
    name: "one of four away after a slow minute, steady",
    prepare(table) {
      injectEverywhere(table, { type: "delay", delayMs: 2_000 });
      stream(60, 0.1, 4)(table);
      healEverywhere(table);
      stream(20, 0.1, 4)(table);
      takeAway(table, 3);
    },
  },
  {
    name: "two of seven away, steady",
    setup: { seats: 7, pace: "steady" },
    prepare: (table) => takeAway(table, 1, 2 + (table.world.seed % 5)),
    play: stream(150, 0.05, 1),
    limits: { waitMs: 20_000 },
  },
  {
    name: "nine of 30 paused, lecture",
    setup: { seats: 30, sites: apart(30), farMs: 15, pace: "lecture" },
    prepare(table) {
      const [{ seed }, others] = [table.world, apart(30).slice(1)];
      table.pass(4_000);
      // Even seeds pause nine neighbours, whose turns follow each other.
      const order = seed % 2 === 0 ? others.slice(table.any(21)) : shuffled(randomStream(seed, "paused"), others);
      for (const index of order.slice(0, 9)) pause(table, index);
    },
    play: stream(60, 0.1, 1),
    limits: { waitMs: 20_000 },
  },
  {
    name: "two of four away, one returns, steady",
    setup: { pace: "steady" },
    prepare(table) {
      for (const index of [2, 3]) {
        table.pass(2_000 + table.any(20_000));
        takeAway(table, index);
      }
      table.pass(120_000);
      bringBack(table, 2 + table.any(2));
    },
    play: stream(20, 0.1, 2),
    limits: { waitMs: 20_000 },
  },
  {
    name: "late proposer",
    setup: { sites: FOUR_SITES, late: [3] },
    play: stream(20, 5, 3),
    limits: { p50Ms: 400 },
  },
  {
    name: "two late proposers of seven",
    setup: { seats: 7, sites: apart(7), late: [5, 6] },
    play: stream(12, 3, 5),
    limits: { p50Ms: 450 },
  },
  {
    name: "straggler with a slow CPU, 5 seats",
    setup: { seats: 5, sites: apart(5), farMs: 8 },
    prepare(table) {
      Object.assign(table.host(3), { cpuMs: 10 });
      afterPause((seconds) => stream(seconds, 10, 1))(table);
    },
    play: stream(5, 15, 1),
    limits: { p50Ms: 200 },
  },
  {
    name: "slow CPU beside one away, 7 seats, live",
    setup: { seats: 7, pace: "live" },
    prepare(table) {
      Object.assign(table.host(6), { cpuMs: 30 });
      takeAway(table, 5);
    },
    play: stream(40, 2, 1, 16),
    limits: {},
  },
  {
    name: "distant validator that returns",
    setup: { sites: [0, 0, 0, 1], farMs: 150 },
    prepare: afterPause((seconds) => stream(seconds, 25, 1, 16)),
    play: stream(5, 25, 1, 16),
    limits: { p50Ms: 300, share: 12 },
  },
  burst(4, 1_000),
  burst(10, 2_500),
  burst(4, 1_000, true),
  {
    name: "1.9 MB at once, one away, steady",
    setup: { pace: "steady" },
    prepare: (table) => takeAway(table, 3),
    play: (table) => table.submit(0, LARGE, 32),
    limits: { p99Ms: 20_000 },
  },
  {
    name: "backlog of 15 MB after a lost quorum",
    setup: { sites: FOUR_SITES },
    prepare(table) {
      takeAway(table, 2, 3);
      stream(30, 8.3, 1 + table.any(2), LARGE)(table);
      for (const index of [2, 3]) bringBack(table, index);
    },
    play: () => undefined,
    limits: { p50Ms: 1_600, p99Ms: 6_000 },
  },
  {
    name: "healing after 6 s of total loss",
    setup: {},
    prepare(table) {
      const host = table.host(3);
      inject(host, { type: "loss", percent: 100 });
      table.pass(6_000);
      host.tampering = null;
      put(table.world.heap, table.world.nowMs, { type: "input", host: 3, incarnation: 1, input: { type: "woke" } });
    },
    // The healed validator sees its transaction final only after it has caught up.
    play: (table) => table.submit(3),
    limits: { p99Ms: 3_000 },
  },
];
