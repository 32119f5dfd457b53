/**
 * Measures the long-lived processes of `npm run chaos -- soak`. The command's own process is one of them: it acts as a
 * client that submits transactions and follows the chain.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { openUsage, type Usage } from "./probe";
import type { Sample } from "./soak";
import { startValidator, type ValidatorWanted } from "./validatorProcess";

export interface Resident {
  readonly name: string;
  /** Resolves to null if the process has ended. */
  read(): Promise<Sample | null>;
}

export interface Residents {
  readonly all: readonly Resident[];
  /** Ends the validators. */
  close(): Promise<void>;
}

export interface Place {
  /** The web server's origin, without a trailing slash. */
  readonly origin: string;
  readonly serverPid: number;
  readonly gatewayPort: number;
  /** The folder that the probes write to (probe.ts). */
  readonly probes: string;
}

/** Starts the validators. The web server and its gateway must already be running. */
export function openResidents(place: Place, wanted: readonly ValidatorWanted[]): Residents {
  const { probes } = place;
  const validators = wanted.map((each) => ({ name: each.name, process: startValidator(each) }));
  const ownUsage = openUsage();
  let gatewayPid: number | null = null;
  return {
    all: [
      { name: "program", read: async () => sampleOf(ownUsage()) },
      {
        name: "server",
        read: async () => sampleOf(usageOf(probes, place.serverPid), { streams: await streamsOfServer(place) }),
      },
      {
        name: "gateway",
        async read() {
          // The PID is looked up only once, so that a restarted gateway is reported as a process that has exited.
          gatewayPid ??= pidOf(probes, "gateway");
          return sampleOf(gatewayPid === null ? null : usageOf(probes, gatewayPid), await metricsOf(place));
        },
      },
      ...validators.map(({ name, process }) => ({
        name,
        read: async () => sampleOf(usageOf(probes, process.pid), { block: process.height() }),
      })),
    ],
    async close() {
      await Promise.all(validators.map(({ process }) => process.end("SIGTERM")));
    },
  };
}

const MEGABYTE = 1e6;

export function sampleOf(usage: Usage | null, about: Partial<Sample> = {}): Sample | null {
  if (usage === null) return null;
  const { rssBytes, mappedBytes, heapBytes, heldBytes, threads, files } = usage;
  return {
    rssMb: rssBytes / MEGABYTE,
    mappedMb: mappedBytes / MEGABYTE,
    heapMb: heapBytes / MEGABYTE,
    heldMb: heldBytes / MEGABYTE,
    threads,
    files,
    streams: null,
    block: null,
    ...about,
  };
}

/** Reads a process's probe file. Returns null if the process has exited or has not reported yet. */
function usageOf(probes: string, pid: number): Usage | null {
  try {
    process.kill(pid, 0);
    return JSON.parse(readFileSync(join(probes, `${pid}.json`), "utf8")) as Usage;
  } catch {
    return null;
  }
}

/** The PID of the running process that executes this program. */
function pidOf(probes: string, program: string): number | null {
  const pids = readdirSync(probes).flatMap((name) => (name.endsWith(".json") ? [Number.parseInt(name, 10)] : []));
  return pids.find((pid) => usageOf(probes, pid)?.program === program) ?? null;
}

async function streamsOfServer({ origin }: Place): Promise<number | null> {
  const health = await read(`${origin}/api/health`);
  return health === "" ? null : (JSON.parse(health) as { readonly streamsOpen: number }).streamsOpen;
}

async function metricsOf({ gatewayPort }: Place): Promise<Partial<Sample>> {
  const text = await read(`http://127.0.0.1:${gatewayPort}/metrics`);
  const figureOf = (name: string): number | null => {
    const value = new RegExp(`^${name}(?:{.*})? (\\S+)$`, "m").exec(text)?.[1];
    return value === undefined ? null : Number(value);
  };
  return { streams: figureOf("roundtable_streams_open"), block: figureOf("roundtable_head_height") };
}

/** If a process is too busy to respond within this time, its sample is taken without the HTTP metrics. */
const RESPONSE_MS = 10_000;

/**
 * Resolves to the response body, or to an empty string after an error or a timeout. A request that times out is not
 * aborted.
 */
function read(url: string): Promise<string> {
  const reply = fetch(url).then((response) => (response.ok ? response.text() : ""));
  return Promise.race([reply.catch(() => ""), pause(RESPONSE_MS, "", { ref: false })]);
}
