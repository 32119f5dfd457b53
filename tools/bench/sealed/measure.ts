/** Measures sealed and unsealed traffic on devnets, from the SDK's call to the verified payload in `watchNamespace`. */
import { setImmediate as nextTurn, setTimeout as pause } from "node:timers/promises";
import type { Client } from "@/extras/sdk/api";
import { present } from "@/lib/base/assert";
import { percentile } from "@/tools/bench/statistics";
import { NAMESPACE, startReader, withDevnet } from "./devnet";
import type { SealedFigures } from "./results";

/** Transactions that are submitted in one turn of the event loop, and that are in flight at most. */
interface Flow {
  readonly batch: number;
  readonly window: number;
}

/** The work for a transaction grows with the seats, so these windows take about the same time to drain at every size. */
const sealedFlow = (seats: number): Flow => ({ batch: 8, window: Math.round(2_048 / seats) });
const unsealedFlow = (seats: number): Flow => ({ batch: 250, window: Math.round(8_000 / seats) });
/** The length of the comparison, in multiples of `--seconds`. At four seats it must resolve a difference of 5 %. */
const comparedLength = (seats: number): number => (seats === 4 ? 10 : 1);
/** The tables take turns this often, because the speed of a machine drifts. */
const TURN_MS = 500;

export async function measureSeats(seats: number, seconds: number): Promise<SealedFigures> {
  const ms = 1_000 * seconds;
  const sealed = await withDevnet(seats, [], async (client) => {
    // Latency comes first, because proposers keep their batching delay (P7) for many heights after a load has ended.
    await latency(client, ms / 2);
    const times = await latency(client, ms);
    const send: Send = (payloads) => Promise.all(payloads.map((each) => client.submitSealed(each, NAMESPACE)));
    await load(client, send, sealedFlow(seats), ms / 4);
    const { count, tookMs } = await load(client, send, sealedFlow(seats), ms);
    return { ...times, openedTps: Math.round((1_000 * count) / tookMs) };
  });
  // Both devnets are new, so that they have the same history.
  const unsealedTps = await withDevnet(seats, [], (sealing) =>
    withDevnet(seats, ["--no-sealing"], async (plain) => {
      await compare(sealing, plain, unsealedFlow(seats), ms);
      return compare(sealing, plain, unsealedFlow(seats), comparedLength(seats) * ms);
    }),
  );
  return { seats, ...sealed, unsealedTps };
}

async function compare(sealing: Client, plain: Client, flow: Flow, ms: number): Promise<SealedFigures["unsealedTps"]> {
  const clients = { sealing, plain };
  const turn = (client: Client, forMs: number) =>
    load(client, (list) => client.submitBatch(list.map((payload) => ({ payload, namespace: NAMESPACE }))), flow, forMs);
  const sums = { sealing: { count: 0, tookMs: 0 }, plain: { count: 0, tookMs: 0 } };
  for (const untilMs = performance.now() + ms; performance.now() < untilMs; )
    for (const name of ["sealing", "plain", "plain", "sealing"] as const) {
      const { count, tookMs } = await turn(clients[name], TURN_MS);
      sums[name].count += count;
      sums[name].tookMs += tookMs;
    }
  const tps = ({ count, tookMs }: typeof sums.plain): number => Math.round((1_000 * count) / tookMs);
  return { sealing: tps(sums.sealing), plain: tps(sums.plain) };
}

type Send = (payloads: readonly Uint8Array[]) => Promise<unknown>;

/** Keeps a window of transactions in flight for `ms`. The time ends when the last one has been read. */
async function load(client: Client, send: Send, { batch, window }: Flow, ms: number) {
  const reader = await startReader(client);
  const startMs = performance.now();
  let count = 0;
  try {
    for (; performance.now() - startMs < ms; count += batch) {
      await reader.untilAtMost(window - batch);
      // Waiting for the gateway's response here would keep the window from filling.
      send(Array.from({ length: batch }, reader.expect)).catch(reader.fail);
      await nextTurn();
    }
    await reader.untilAtMost(0);
    return { count, tookMs: performance.now() - startMs };
  } finally {
    reader.stop();
  }
}

/** Submits one transaction at a time, at random moments of a round. */
async function latency(client: Client, ms: number): Promise<Pick<SealedFigures, "finalMs" | "readableMs">> {
  const reader = await startReader(client);
  const finalAt = new Map<string, number>();
  const stop = client.watchBlocks({
    from: reader.from,
    onBlock({ txIds }) {
      for (const id of txIds) finalAt.set(id, performance.now());
    },
  });
  const samples: { readonly id: string; readonly startMs: number; readonly readMs: number }[] = [];
  try {
    for (const untilMs = performance.now() + ms; performance.now() < untilMs; await pause(100 * Math.random())) {
      const startMs = performance.now();
      const { id } = await client.submitSealed(reader.expect(), NAMESPACE);
      await reader.untilAtMost(0);
      samples.push({ id, startMs, readMs: performance.now() });
    }
  } finally {
    stop();
    reader.stop();
  }
  const median = (of: (sample: (typeof samples)[number]) => number) => percentile(samples.map(of), 50) ?? Number.NaN;
  return {
    finalMs: median(({ id, startMs }) => present(finalAt.get(id), "a final envelope") - startMs),
    readableMs: median(({ startMs, readMs }) => readMs - startMs),
  };
}
