/** Measures what a flood in one namespace costs the other clients of the same gateway, and consensus. */
import { randomBytes } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import type { Client } from "@/extras/sdk/api";
import type { NetworkId, SetHash } from "@/lib/protocol/chain/ids";
import { TRANSACTION_VERSION } from "@/lib/protocol/chain/transaction";
import type { Validator } from "@/lib/protocol/chain/validatorSet";
import { seal } from "@/lib/protocol/envelope/envelope";
import { loadPrimitives } from "@/lib/protocol/envelope/primitives";
import { percentile } from "@/tools/bench/statistics";
import { NAMESPACE, startReader, withDevnet } from "./devnet";
import type { FloodFigures, FloodPhase } from "./results";

const FLOODED = 9;
const BATCH = 256;
/** More envelopes than a table of four orders in a second. They are made in advance, because sealing is slow. */
const ENVELOPES_PER_SECOND = 1_500;
/** A rate that leaves the devnet's thread some idle time, so that the result shows waiting and not competition for CPU time. */
const PACED = { perSecond: 100, batch: 10 };

export const measureFlood = (seconds: number): Promise<FloodFigures> =>
  withDevnet(4, [], async (client, connect) => {
    const ms = 1_000 * seconds;
    const envelopes = await garbledEnvelopes(client, ENVELOPES_PER_SECOND * seconds);
    const bytes = envelopes[0]?.length ?? 0;
    await probe(client, ms / 2, async () => 0);
    const quiet = await probe(client, ms, async () => 0);
    const paced = await probe(client, ms, (untilMs) =>
      flood(connect(), untilMs, () => envelopes.splice(0, PACED.batch), PACED.perSecond),
    );
    const malformed = await probe(client, ms, (untilMs) => flood(connect(), untilMs, () => envelopes.splice(0, BATCH)));
    const ordinary = await probe(client, ms, (untilMs) =>
      flood(connect(), untilMs, () => Array.from({ length: BATCH }, () => randomBytes(bytes))),
    );
    return { quiet, paced, malformed, ordinary };
  });

/** The most expensive kind: the signature is valid, but each slot is encrypted to the next seat's key. */
async function garbledEnvelopes(client: Client, count: number): Promise<Uint8Array[]> {
  const { networkId, validators } = await client.getTable();
  const setHash = (await client.getHead()).header.seatsAfter;
  const rotated = [...validators.slice(1), ...validators.slice(0, 1)] as Validator[];
  const table = { networkId: networkId as NetworkId, setHash: setHash as SetHash, validators: rotated };
  const primitives = await loadPrimitives();
  const plain = { version: TRANSACTION_VERSION, namespace: FLOODED, salt: new Uint8Array(), payload: randomBytes(250) };
  return Array.from({ length: count }, () => seal(primitives, table, plain, randomBytes(32)).payload);
}

/** Submits as fast as the gateway accepts, up to `perSecond`. Resolves to the number of accepted transactions. */
async function flood(
  client: Client,
  untilMs: number,
  next: () => readonly Uint8Array[],
  perSecond = Number.POSITIVE_INFINITY,
): Promise<number> {
  const startMs = performance.now();
  let count = 0;
  while (performance.now() < untilMs) {
    const batch = next();
    if (batch.length === 0) throw new Error("The flood has run out of envelopes.");
    const outcomes = await client.submitBatch(batch.map((payload) => ({ payload, namespace: FLOODED })));
    count += outcomes.filter((outcome) => "id" in outcome).length;
    await pause(Math.max(0, startMs + (1_000 * count) / perSecond - performance.now()));
  }
  return count;
}

/** Submits an unsealed and a sealed transaction in turn, one at a time, while `load` runs. */
async function probe(client: Client, ms: number, load: (untilMs: number) => Promise<number>): Promise<FloodPhase> {
  const reader = await startReader(client);
  const startMs = performance.now();
  const loading = load(startMs + ms).then((count) => (1_000 * count) / (performance.now() - startMs));
  loading.catch(reader.fail);
  const times = { submit: [] as number[], submitSealed: [] as number[] };
  try {
    while (performance.now() < startMs + ms)
      for (const method of ["submit", "submitSealed"] as const) {
        await pause(100 * Math.random());
        const sentMs = performance.now();
        await client[method](reader.expect(), NAMESPACE);
        await reader.untilAtMost(0);
        times[method].push(performance.now() - sentMs);
      }
  } finally {
    reader.stop();
  }
  const floodTps = Math.round(await loading);
  const rounds = await roundsFrom(client, reader.from);
  return {
    floodTps,
    unsealedMs: Math.round(percentile(times.submit, 50) ?? Number.NaN),
    sealedMs: Math.round(percentile(times.submitSealed, 50) ?? Number.NaN),
    blocks: rounds.length,
    failedRounds: rounds.reduce((sum, round) => sum + round, 0),
  };
}

/** The round that proposed each block from this height to the head. */
async function roundsFrom(client: Client, from: number): Promise<number[]> {
  const count = (await client.getHead()).header.height + 1 - from;
  const rounds: number[] = [];
  while (rounds.length < count) {
    const wanted = { namespace: NAMESPACE, from: from + rounds.length, count: Math.min(256, count - rounds.length) };
    for (const { header } of await client.getNamespaceBlocks(wanted)) rounds.push(header.round);
  }
  return rounds;
}
