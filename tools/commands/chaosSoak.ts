/**
 * `npm run chaos:soak`: runs a gateway and headless validators under light load for hours, while other members join and
 * leave. Prints each long-lived process's resource use every minute. Fails if memory, threads or open files grow, if a
 * process exits, or if an accepted transaction is not finalized exactly once.
 */

import { mkdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { build } from "esbuild";
import { countOf } from "@/lib/base/words";
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { ROOT } from "@/lib/cli/tools";
import { SEALED_MAX_DEFAULT } from "@/lib/protocol/chain/params";
import { createClient } from "@/lib/sdk/client";
import { serveBundle } from "@/tools/browser/served";
import { onServer } from "@/tools/browser/stage";
import { openResidents, type Place, type Residents } from "@/tools/chaos/residents";
import { judgeSamples, type Sample, sampleLine } from "@/tools/chaos/soak";
import { startTraffic, type Traffic } from "@/tools/chaos/traffic";
import type { ValidatorWanted } from "@/tools/chaos/validatorProcess";
import { comeAndGo } from "@/tools/chaos/visitors";
import { freePort } from "@/tools/harness/ports";
import { createTable } from "@/tools/harness/tables";
import { type Workspace, withWorkspace } from "@/tools/harness/workspace";
import { runWith } from "@/tools/help";

const OPTIONS = {
  minutes: { type: "integer", what: "duration of the test, in minutes", min: 1, max: 7 * 24 * 60, default: 120 },
  seats: {
    type: "integer",
    what: "number of validators; one of them is restarted repeatedly",
    min: 4,
    max: 16,
    default: 4,
  },
  // The transaction ID index is flushed to disk every 16,384 IDs, which shrinks the heap by 4 MB. At the default rate
  // this happens every 7 minutes, often enough to distinguish the pattern from a leak.
  rate: { type: "integer", what: "transactions per second", min: 1, max: 100, default: 40 },
  // Off-heap memory rises for about 13,000 blocks, while the trace buffer, the archive's page cache and the allocator's
  // arenas fill. With the default preset and rate, that ends in the first half of a two-hour run.
  preset: { type: "choice", what: "preset for the round timing", of: ["fast", "live", "lecture"], default: "fast" },
} as const satisfies Record<string, OptionSpec>;

const MINUTE_MS = 60_000;
/** The timeout for all seats to be taken, generous enough for a busy machine. */
const BEGIN_MS = 180_000;
const SETTLE_MS = 60_000;

process.exitCode = await runWith("chaos:soak", OPTIONS, (options) =>
  withWorkspace("soak", (workspace) => chaosSoak(options, workspace)),
);

async function chaosSoak(options: Options<typeof OPTIONS>, workspace: Workspace): Promise<number> {
  const { folder } = workspace;
  const probes = join(folder, "probes");
  mkdirSync(probes);
  const gatewayPort = await freePort();
  const env = { NODE_OPTIONS: `--import ${await buildProbe(folder)}`, ROUNDTABLE_PROBE: probes };
  const serve = () => serveBundle(undefined, { ...env, GATEWAY_PORT: String(gatewayPort) });
  return onServer(
    ({ url: origin, process: { pid: serverPid = 0 } }) =>
      live({ ...options, origin, serverPid, gatewayPort, probes, workspace, env }),
    serve,
  );
}

/**
 * Compiles the probe to JavaScript, because worker threads also load it and not all of them support TypeScript.
 * Resolves to its URL.
 */
async function buildProbe(folder: string): Promise<URL> {
  const outfile = join(folder, "probe.mjs");
  await build({ entryPoints: [resolve(ROOT, "tools/chaos/probe.ts")], outfile, format: "esm", platform: "node" });
  return pathToFileURL(outfile);
}

interface Soak extends Options<typeof OPTIONS>, Place {
  readonly workspace: Workspace;
  readonly env: Readonly<Record<string, string>>;
}

async function live({ minutes, seats, rate, preset, workspace, env, ...place }: Soak): Promise<number> {
  const { origin } = place;
  const room = await createTable(origin, { seats, preset, api: true, params: { sealedMax: SEALED_MAX_DEFAULT } });
  const validators = Array.from({ length: seats }, (_, seat) => ({
    origin,
    room,
    env,
    workspace,
    name: `seat ${seat}`,
  }));
  const residents = openResidents(place, validators.slice(1));
  const over = new AbortController();
  const visits = comeAndGo(validators[0] as ValidatorWanted, over.signal);
  const client = createClient({ url: origin, table: room, timeoutMs: BEGIN_MS });
  await client.getTable();
  const traffic = startTraffic(client, rate);
  const record = await watchFor(minutes, residents, traffic);
  await traffic.settle(SETTLE_MS);
  over.abort();
  await Promise.all([visits, residents.close()]);

  const verdicts = Array.from(record.samples, ([name, samples]) => judgeSamples(name, samples, MINUTE_MS));
  console.log(["", stateOf(traffic), ...verdicts.flatMap(({ lines }) => lines)].join("\n"));
  if (traffic.strange > 0)
    console.log(`${countOf(traffic.strange, "transaction")} finalized twice or without being accepted`);
  for (const [fault, times] of traffic.faults) console.log(`${times} times: ${fault}`);
  const isWell = traffic.accepted > 0 && traffic.waiting + traffic.strange + record.ended.size === 0;
  return isWell && !verdicts.some(({ rises }) => rises) ? 0 : 1;
}

interface SoakRecord {
  /** One sample per minute, by process name. */
  readonly samples: ReadonlyMap<string, readonly Sample[]>;
  readonly ended: ReadonlySet<string>;
}

/**
 * Samples and prints each process's resource use every minute. An interrupt ends the run early, and the samples so far
 * are evaluated.
 */
async function watchFor(minutes: number, { all }: Residents, traffic: Traffic): Promise<SoakRecord> {
  const interrupted = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => interrupted.abort());
  const samples = new Map<string, Sample[]>(all.map(({ name }) => [name, []]));
  const ended = new Set<string>();
  const startMs = Date.now();
  for (let minute = 1; minute <= minutes; minute++) {
    const untilMs = startMs + minute * MINUTE_MS;
    await pause(untilMs - Date.now(), undefined, { signal: interrupted.signal }).catch(() => undefined);
    if (interrupted.signal.aborted) break;
    console.log(`${new Date().toISOString()} ${countOf(minute, "minute")}: ${stateOf(traffic)}`);
    for (const { name, read } of all) {
      const sample = await read();
      if (sample === null) ended.add(name);
      else samples.get(name)?.push(sample);
      console.log(sample === null ? `${name} has exited` : sampleLine(name, sample));
    }
  }
  return { samples, ended };
}

function stateOf({ accepted, waiting }: Traffic): string {
  return `${countOf(accepted, "transaction")} accepted, ${waiting} not final yet`;
}
