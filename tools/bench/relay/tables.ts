/** Measures tables of real headless validators whose only path to each other is the server's relay. */
import { setTimeout as pause } from "node:timers/promises";
import type { Preset } from "@/lib/protocol/chain/params";
import { type House, type Links, lookAtAll, openHouse } from "@/tools/bench/seats/house";
import { compare, until } from "@/tools/bench/seats/real";
import { percentile } from "@/tools/bench/statistics";
import { createTable } from "@/tools/harness/tables";
import type { HallFigures, LatencyFigures } from "./results";
import type { RelayServer } from "./server";

const TX_BYTES = 250;
const BEGUN_MS = 300_000;
const SETTLED_MS = 180_000;
/** The tables take turns, so that a change of the machine's speed affects all of them. */
const ROUNDS = 3;
const LATENCY = { seats: 4, perHouse: 1, preset: "fast", rate: 50 } as const;
const WARM_UP_SECONDS = 4;
const HALL = { seats: 30, perHouse: 10, preset: "lecture", rate: 2, links: "server" } as const;

export async function measureLatency(server: RelayServer, seconds: number): Promise<LatencyFigures> {
  const tables: Table[] = [];
  const samples = { webrtc: [] as number[], tcp: [] as number[], server: [] as number[] };
  try {
    for (const links of ["webrtc", "tcp", "server"] as const) {
      const table = createHouses(server, { ...LATENCY, links });
      tables.push(table);
      await table.open();
      await table.load(WARM_UP_SECONDS);
    }
    for (let round = 0; round < ROUNDS; round++)
      for (const table of tables) samples[table.links].push(...(await table.load(seconds / ROUNDS)));
    for (const table of tables) await table.check();
  } finally {
    for (const table of tables) table.end();
  }
  const p50 = (links: Links): number => percentile(samples[links], 50) ?? Number.NaN;
  return { webrtc: p50("webrtc"), tcp: p50("tcp"), server: p50("server") };
}

export async function measureHall(server: RelayServer, seconds: number): Promise<HallFigures> {
  const table = createHouses(server, HALL);
  const poll = async () => ({ ...(await lookAtAll(table.houses)), relay: await server.look() });
  try {
    await table.open();
    await table.load(WARM_UP_SECONDS);
    const before = await poll();
    await table.load(seconds);
    const after = await poll();
    await table.check();
    const used = (key: "packets" | "bytes" | "processorMs" | "atMs"): number => after.relay[key] - before.relay[key];
    const blocks = after.highest - before.highest;
    return {
      seats: HALL.seats,
      cores: Number((used("processorMs") / used("atMs")).toFixed(3)),
      packetsPerBlock: Math.round(used("packets") / blocks),
      kbPerBlock: Math.round(used("bytes") / blocks / 1_000),
      mbPerHour: Math.round((3.6 * used("bytes")) / used("atMs")),
      failedRounds: after.failedRounds - before.failedRounds,
    };
  } finally {
    table.end();
  }
}

interface Plan {
  readonly seats: number;
  /** Validators per process. */
  readonly perHouse: number;
  readonly preset: Preset;
  /** Transactions per second, over all validators. */
  readonly rate: number;
  readonly links: Links;
}

type Table = ReturnType<typeof createHouses>;

function createHouses({ origin, workspace }: RelayServer, { seats, perHouse, preset, rate, links }: Plan) {
  const houses = Array.from({ length: seats / perHouse }, openHouse);
  const accepted: string[] = [];
  const latencies = () => Promise.all(houses.map(async (house) => (await house.ask({ type: "look" })).finalityMs));

  /** The processes submit in turn, at even intervals. */
  async function submit(house: House, at: number, seconds: number): Promise<void> {
    await pause((1_000 * at) / rate);
    accepted.push(...(await house.ask({ type: "load", perSecond: rate / houses.length, seconds, bytes: TX_BYTES })));
  }

  return {
    houses,
    links,
    async open(): Promise<void> {
      const room = await createTable(origin, { seats, preset });
      for (const [at, house] of houses.entries()) {
        const others = at * perHouse;
        const names = Array.from({ length: perHouse }, (_, seat) => `seat-${others + seat}`);
        await house.ask({
          type: "open",
          wanted: { origin, room, folder: `${workspace.folder}/${room}`, names, others, links },
        });
      }
      await until(houses, BEGUN_MS, ({ validating, height }) => validating === seats && height > 0);
    },
    /** Resolves to the latencies of this load's transactions, once all of them are final. */
    async load(seconds: number): Promise<readonly number[]> {
      const before = await latencies();
      await Promise.all(houses.map((house, at) => submit(house, at, seconds)));
      await until(houses, SETTLED_MS, ({ finalityMs }) => finalityMs.length >= accepted.length);
      return (await latencies()).flatMap((all, at) => all.slice(before[at]?.length));
    },
    /** @throws Error unless every validator has each accepted transaction once */
    async check(): Promise<void> {
      const { highest } = await lookAtAll(houses);
      await until(houses, SETTLED_MS, ({ height }) => height >= highest);
      const chains = await Promise.all(houses.map((house) => house.ask({ type: "chains", height: highest })));
      const { lost, doubled } = compare(chains.flat(), accepted);
      if (lost + doubled > 0) throw new Error(`Over ${links}, ${lost} transactions were lost and ${doubled} doubled.`);
    },
    end(): void {
      for (const house of houses) house.end();
    },
  };
}
