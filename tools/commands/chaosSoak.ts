/**
 * `npm run chaos -- soak`: runs a gateway and headless validators under light load for hours, while other members join and
 * leave. Prints each long-lived process's resource use every minute. Fails if memory, threads or open files keep growing,
 * if a process exits, or if an accepted transaction is not finalized exactly once.
 */

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { createClient } from "@/extras/sdk/client";
import { countOf } from "@/lib/base/format";
import type { OptionSpec, Options } from "@/lib/cli/arguments";
import { SEALED_MAX_DEFAULT } from "@/lib/protocol/chain/params";
import { serveBundle } from "@/tools/browser/served";
import { onServer } from "@/tools/browser/stage";
import { buildProbe } from "@/tools/chaos/buildProbe";
import { findLeaks } from "@/tools/chaos/leaks";
import { CHAOS_PRESETS } from "@/tools/chaos/presets";
import { openResidents, type Place, type Residents } from "@/tools/chaos/residents";
import { judgeSamples, judgeShortRun, type Sample, sampleLine } from "@/tools/chaos/soak";
import { startTraffic, type Traffic } from "@/tools/chaos/traffic";
import type { ValidatorWanted } from "@/tools/chaos/validatorProcess";
import { comeAndGo } from "@/tools/chaos/visitors";
import { freePort } from "@/tools/harness/ports";
import { createTable } from "@/tools/harness/tables";
import { type Workspace, withWorkspace } from "@/tools/harness/workspace";
import { runWith } from "@/tools/help";

const OPTIONS = {
  minutes: {
    type: "integer",
    what: "duration in minutes, if no value rises; caches fill for about an hour, and look like leaks in a shorter run",
    min: 1,
    max: 7 * 24 * 60,
    default: 120,
  },
  doublings: {
    type: "integer",
    what: "how often the duration may double while a value rises; with 0, every rise counts as a leak",
    min: 0,
    max: 4,
    default: 2,
  },
  seats: {
    type: "integer",
    what: "number of validators; one of them is restarted repeatedly",
    min: 4,
    max: 16,
    default: 4,
  },
  // The transaction ID index is flushed to disk every 16,384 IDs, which shrinks the heap by 4 MB. At the default rate
  // this happens every 3 minutes, often enough to distinguish the pattern from a leak. The index's merges of 262,144 IDs
  // raise off-heap memory in steps, up to about 25 MB. At a lower rate, that rise needs a longer run to end.
  rate: { type: "integer", what: "transactions per second", min: 1, max: 100, default: 100 },
  // Off-heap memory rises for about 13,000 blocks, while the trace buffer, the archive's page cache and the allocator's
  // arenas fill. With the default preset and rate, that ends in the first half of a two-hour run.
  preset: { type: "choice", what: "preset for the round timing", of: CHAOS_PRESETS, default: "fast" },
  "sample-seconds": { type: "integer", what: "time between two samples", min: 1, max: 600, default: 60 },
  short: { type: "flag", what: "find only fast leaks, in a run that ends before all caches are full; never doubles" },
  json: { type: "flag", what: "end the output with the results, as one line of JSON" },
} as const satisfies Record<string, OptionSpec>;

/** The output of `--json`. */
export interface SoakJson extends Pick<Traffic, "accepted" | "waiting" | "strange"> {
  readonly minutes: number;
  /** The processes that have exited. */
  readonly exited: readonly string[];
  /** Null if the run has too few samples to find a leak. */
  readonly leaks: readonly string[] | null;
}

const MINUTE_MS = 60_000;
/** The timeout for all seats to be taken, generous enough for a busy machine. */
const BEGIN_MS = 180_000;
const SETTLE_MS = 60_000;
/**
 * At the default rate, these payloads fill the archive's page cache of 32 MiB in four minutes. The smallest payloads take
 * fifteen, and a short run cannot tell that rise from a leak.
 */
const SHORT_RUN_PAYLOAD_BYTES = 1_024;

process.exitCode = await runWith("chaos soak", OPTIONS, (options) =>
  withWorkspace("soak", (workspace) => chaosSoak(options, workspace)),
);

async function chaosSoak(options: Options<typeof OPTIONS>, workspace: Workspace): Promise<number> {
  const { folder } = workspace;
  const probes = join(folder, "probes");
  mkdirSync(probes);
  const gatewayPort = await freePort();
  const env = {
    NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ""} --import ${await buildProbe(folder)}`,
    ROUNDTABLE_PROBE: probes,
    ROUNDTABLE_PROBE_MS: String(1_000 * options["sample-seconds"]),
  };
  const serve = () => serveBundle(undefined, { ...env, GATEWAY_PORT: String(gatewayPort) });
  return onServer(
    ({ url: origin, process: { pid: serverPid = 0 } }) =>
      live({ ...options, origin, serverPid, gatewayPort, probes, workspace, env }),
    serve,
  );
}

interface Soak extends Options<typeof OPTIONS>, Place {
  readonly workspace: Workspace;
  readonly env: Readonly<Record<string, string>>;
}

async function live({ seats, rate, preset, workspace, env, ...place }: Soak): Promise<number> {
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
  const client = createClient({ url: origin, table: room, allowUnknownNetwork: true, timeoutMs: BEGIN_MS });
  await client.getTable();
  const traffic = startTraffic(client, rate, place.short ? SHORT_RUN_PAYLOAD_BYTES : 0);
  const record = await watch(place, residents, traffic);
  await traffic.settle(SETTLE_MS);
  over.abort();
  await Promise.all([visits, residents.close()]);

  console.log(["", stateOf(traffic), ...record.lines].join("\n"));
  if (record.lines.length === 0) console.log("The run has too few samples to find a leak.");
  if (record.leaks.length > 0) console.log(`These rises have not ended: ${record.leaks.join(", ")}.`);
  if (traffic.strange > 0)
    console.log(`${countOf(traffic.strange, "transaction")} finalized twice or without being accepted`);
  for (const [error, times] of traffic.faults) console.log(`${times} times: ${error}`);
  const { accepted, waiting, strange } = traffic;
  const leaks = record.lines.length === 0 ? null : record.leaks;
  const json: SoakJson = { minutes: record.minutes, accepted, waiting, strange, exited: [...record.ended], leaks };
  if (place.json) console.log(JSON.stringify(json));
  const isWell = accepted > 0 && waiting + strange + record.ended.size === 0;
  return isWell && record.leaks.length === 0 ? 0 : 1;
}

/** Samples and prints each process's resource use. An interrupt ends the run early, and the samples so far are judged. */
async function watch(
  {
    minutes,
    doublings,
    short,
    "sample-seconds": seconds,
  }: Pick<Soak, "minutes" | "doublings" | "short" | "sample-seconds">,
  { all }: Residents,
  traffic: Traffic,
) {
  const everyMs = 1_000 * seconds;
  const interrupted = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => interrupted.abort());
  const ended = new Set<string>();
  const planned = Math.ceil((minutes * MINUTE_MS) / everyMs);
  const startMs = Date.now();
  async function take(count: number): Promise<ReadonlyMap<string, Sample> | null> {
    // The run has failed, so it need not be extended.
    if (count > planned && ended.size > 0) return null;
    await pause(startMs + count * everyMs - Date.now(), undefined, { signal: interrupted.signal }).catch(
      () => undefined,
    );
    if (interrupted.signal.aborted) return null;
    console.log(`${new Date().toISOString()} sample ${count}: ${stateOf(traffic)}`);
    const samples = new Map<string, Sample>();
    for (const { name, read } of all) {
      const sample = await read();
      if (sample === null) ended.add(name);
      else samples.set(name, sample);
      console.log(sample === null ? `${name} has exited` : sampleLine(name, sample));
    }
    return samples;
  }
  const onExtended = (rising: readonly string[]) =>
    console.log(`The run takes twice as long, to see whether these rises end: ${rising.join(", ")}.`);
  const [judge, doublingsMax] = short ? [judgeShortRun, 0] : [judgeSamples, doublings];
  const found = await findLeaks({ planned, doublingsMax, everyMs, judge, take, onExtended });
  return { ...found, ended, minutes: Math.round((Date.now() - startMs) / MINUTE_MS) };
}

function stateOf({ accepted, waiting }: Traffic): string {
  return `${countOf(accepted, "transaction")} accepted, ${waiting} not final yet`;
}
