/**
 * Runs a fully connected table of real headless validators on this machine, and measures latency, and traffic and CPU
 * time per block. Each process runs several validators, because a process per validator would need too much memory.
 */

import { cpus } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import type { Preset } from "@/lib/protocol/chain/params";
import { percentiles } from "@/tools/bench/statistics";
import { serveApi } from "@/tools/harness/apiServer";
import { createTable } from "@/tools/harness/tables";
import { openWorkspace } from "@/tools/harness/workspace";
import { type Chain, type House, type Links, type Look, lookAtAll, openHouse } from "./house";

export interface RealWanted {
  readonly seats: number;
  readonly preset: Preset;
  /** Transactions per second, over all validators. */
  readonly rate: number;
  readonly seconds: number;
  readonly links: Links;
}

export interface RealRun extends RealWanted {
  /** CPU milliseconds per second for one end of an idle link. */
  readonly idleLinkMs: number;
  readonly finalityMs: Readonly<Record<"p50" | "p99", number | null>>;
  readonly blocksPerSecond: number;
  /** This and the next two values are per validator. */
  readonly messagesPerBlock: number;
  readonly sentKbPerBlock: number;
  readonly processorMsPerBlock: number;
  readonly failedRounds: number;
  readonly lost: number;
  readonly doubled: number;
  /** The average number of busy CPUs during the load. */
  readonly processors: { readonly validators: number; readonly others: number };
}

/** The preset and the load that two CPUs can sustain for this number of validators. */
export const paceOf = (seats: number): Pick<RealWanted, "preset" | "rate"> => {
  if (seats <= 16) return { preset: "live", rate: 4 };
  return seats <= 32 ? { preset: "lecture", rate: 2 } : { preset: "whitepaper", rate: 1 };
};

/** Validators per process. In Node.js, each end of a WebRTC link needs 16 open files. */
const RESIDENTS = 8;
const TX_BYTES = 250;
/** The timeout from the start of the last validator until every validator has a block. */
const BEGUN_MS = 300_000;
/** How long the table may settle after its first block. Idle links are measured for the same time. */
const CALM_MS = 15_000;
/** The timeout from the end of the load until all transactions are final at all validators. */
const SETTLED_MS = 180_000;
const POLL_MS = 1_000;

type Say = (line: string) => void;

export async function measureReal(wanted: RealWanted, say: Say): Promise<RealRun> {
  const workspace = openWorkspace("seats");
  const origin = await serveApi(workspace);
  const houses = Array.from({ length: Math.ceil(wanted.seats / RESIDENTS) }, openHouse);
  try {
    const idleLinkMs = await moveIn(houses, { ...wanted, origin, folder: workspace.folder }, say);
    return { ...(await measure(houses, wanted, say)), idleLinkMs };
  } finally {
    for (const house of houses) house.end();
    await workspace.close();
  }
}

interface Place extends RealWanted {
  readonly origin: string;
  readonly folder: string;
}

/**
 * Starts the validators one after another, and waits until all have a block. Resolves to the CPU cost of an idle link,
 * which is measured while the table waits for its last validator.
 */
async function moveIn(houses: readonly House[], place: Place, say: Say): Promise<number> {
  const { seats, preset, origin, folder, links } = place;
  const room = await createTable(origin, { name: "seats", seats, preset });
  const startMs = performance.now();
  let idleLinkMs = 0;
  for (const [at, house] of houses.entries()) {
    const others = at * RESIDENTS;
    const length = Math.min(RESIDENTS, seats - others);
    const names = Array.from({ length }, (_, seat) => `seat-${others + seat}`);
    const last = others + length === seats ? names.splice(-1) : [];
    await house.ask({ type: "open", wanted: { origin, room, folder, names, others, links } });
    say(`${others + names.length} validators after ${secondsSince(startMs)} s`);
    if (last.length === 0) continue;
    idleLinkMs = await costOfLinks(houses);
    await house.ask({ type: "open", wanted: { origin, room, folder, names: last, others, links } });
  }
  await until(houses, BEGUN_MS, ({ validating, height }) => validating === seats && height > 0);
  say(`the first block after ${secondsSince(startMs)} s`);
  await pause(CALM_MS);
  return idleLinkMs;
}

async function costOfLinks(houses: readonly House[]): Promise<number> {
  const [before, startMs] = [await lookAtAll(houses), performance.now()];
  await pause(CALM_MS);
  const after = await lookAtAll(houses);
  const seconds = (performance.now() - startMs) / 1_000;
  return (after.processorMs - before.processorMs) / seconds / Math.max(after.sends.links, 1);
}

async function measure(houses: readonly House[], wanted: RealWanted, say: Say): Promise<Omit<RealRun, "idleLinkMs">> {
  const { seats, rate, seconds } = wanted;
  const before = await lookAtAll(houses);
  const [busyMs, startMs] = [busyMsNow(), performance.now()];
  const share = { type: "load", perSecond: rate / houses.length, seconds, bytes: TX_BYTES } as const;
  const accepted = (await Promise.all(houses.map((house) => house.ask(share)))).flat();
  const after = await lookAtAll(houses);
  const [passedMs, ownMs, allMs] = [
    performance.now() - startMs,
    after.processorMs - before.processorMs,
    busyMsNow() - busyMs,
  ];
  // Empty mempools are not sufficient: a transaction may be known only to its submitter and the proposer, whose reports
  // lag.
  const isFinal = ({ waiting, finalityMs }: Look) => waiting === 0 && finalityMs.length >= accepted.length;
  const { highest } = await until(houses, SETTLED_MS, isFinal);
  // A validator that is behind also has an empty mempool, so wait until all validators have reached the same height.
  const settled = await until(houses, SETTLED_MS, ({ height }) => height >= highest);
  say(`all final, ${after.failedRounds - before.failedRounds} rounds failed; ${settled.troubles.join(", ")}`);
  const chains = (await Promise.all(houses.map((house) => house.ask({ type: "chains", height: highest })))).flat();
  const blocks = after.height - before.height;
  const perBlock = (value: number): number => value / Math.max(blocks, 1) / seats;
  return {
    ...wanted,
    finalityMs: percentiles(settled.finalityMs, 50, 99),
    blocksPerSecond: blocks / seconds,
    messagesPerBlock: perBlock(after.sends.messages - before.sends.messages),
    sentKbPerBlock: perBlock(after.sends.bytes - before.sends.bytes) / 1_000,
    processorMsPerBlock: perBlock(ownMs),
    failedRounds: after.failedRounds - before.failedRounds,
    ...compare(chains, accepted),
    processors: { validators: ownMs / passedMs, others: Math.max(0, allMs - ownMs) / passedMs },
  };
}

/**
 * A transaction is lost if it was accepted but is missing from any validator's log, and doubled if a log contains it
 * twice.
 */
export function compare(chains: readonly Chain[], accepted: readonly string[]): Pick<RealRun, "lost" | "doubled"> {
  if (new Set(chains.map(({ tip }) => tip)).size !== 1)
    throw new Error("Two validators have different blocks at the same height.");
  const logs = chains.map(({ txIds }) => ({ count: txIds.length, ids: new Set(txIds) }));
  return {
    lost: accepted.filter((id) => logs.some(({ ids }) => !ids.has(id))).length,
    doubled: Math.max(...logs.map(({ count, ids }) => count - ids.size)),
  };
}

export async function until(houses: readonly House[], limitMs: number, isSo: (all: Look) => boolean): Promise<Look> {
  for (const endMs = performance.now() + limitMs; ; await pause(POLL_MS)) {
    const all = await lookAtAll(houses);
    if (isSo(all)) return all;
    if (performance.now() < endMs) continue;
    const { validating, height, waiting, troubles } = all;
    throw new Error(
      `After ${limitMs / 1_000} s, ${validating} validators are active at height ${height} and ${waiting} transactions are pending. ${troubles.join(", ")}`,
    );
  }
}

/** The busy time of all CPUs since the machine started. */
const busyMsNow = (): number =>
  cpus().reduce((sum, { times: { user, nice, sys, irq } }) => sum + user + nice + sys + irq, 0);

const secondsSince = (startMs: number): string => ((performance.now() - startMs) / 1_000).toFixed(0);
