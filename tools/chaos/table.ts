/** The table of `npm run chaos -- hour`: opens its seats, injects the planned faults and submits transactions. */

import { setTimeout as pause } from "node:timers/promises";
import { pick, type Random, randomStream } from "@/extras/simulator/world/random";
import { PRESETS, withSealing } from "@/lib/protocol/chain/params";
import { quorum } from "@/lib/protocol/chain/quorum";
import { createTable } from "@/tools/harness/tables";
import type { Blow, Plan, Strike } from "./plan";
import type { ChaosRecord } from "./record";
import { type ChaosSeat, openSeat, type Wanted } from "./seat";

export interface Tally {
  readonly struck: Record<Blow, number>;
  /** The IDs of the transactions that a tab has accepted. */
  readonly accepted: Set<string>;
  /** The payloads of the accepted transactions that were sealed, by ID. */
  readonly sealed: Map<string, string>;
  /** The faults after which a tab was not validating again within STUCK_MS, as text. */
  readonly stuck: string[];
}

type Say = (line: string) => void;

/** The timeout for joining and starting the table, with all browsers starting at once. */
const JOIN_MS = 180_000;
/** The timeout for a restored tab to load, connect and catch up. On an idle machine this takes two seconds. */
const STUCK_MS = 120_000;
/** A tab that is at most this many blocks behind the highest one counts as caught up. */
const NEAR_BLOCKS = 5;
const POLL_MS = 500;
/** The maximum number of attempts to submit one transaction, each to a randomly chosen tab. */
const TRIES_MAX = 10;
/** On a table that allows sealing, one in this many transactions is sealed. */
const SEALED_EVERY = 20;

export async function openSeats(url: string, seats: number, preset: string, record: ChaosRecord): Promise<ChaosSeat[]> {
  const { sealedMax } = withSealing(PRESETS.live, seats);
  const code = await createTable(url, { seats, preset, name: "chaos", params: { sealedMax } });
  const table: ChaosSeat[] = [];
  for (let seat = 0; seat < seats; seat++) table.push(await openSeat(seat, `${url}/r/${code}`, record));
  if (await until(() => table.every((seat) => seat.isValidating()), JOIN_MS)) return table;
  throw new Error(`Not all tabs are validating: ${table.map(({ status }) => status?.role ?? "?").join(", ")}`);
}

/** Injects faults until `endMs`. Resolves when every tab has recovered or has exceeded STUCK_MS. */
export async function strikeByPlan(
  table: readonly ChaosSeat[],
  { plan, record, tally, endMs, say }: { plan: Plan; record: ChaosRecord; tally: Tally; endMs: number; say: Say },
): Promise<void> {
  const away = new Set<number>();
  const outages: Promise<void>[] = [];
  for (;;) {
    await pause(plan.pauseMs());
    if (Date.now() >= endMs) break;
    const strike = plan.strike(away);
    if (strike === null) continue;
    away.add(strike.seat);
    tally.struck[strike.blow]++;
    outages.push(
      outage(table[strike.seat] as ChaosSeat, strike, record, tally, say).then(() => void away.delete(strike.seat)),
    );
  }
  await Promise.all(outages);
}

async function outage(seat: ChaosSeat, strike: Strike, record: ChaosRecord, tally: Tally, say: Say): Promise<void> {
  const startMs = Date.now();
  const about = `${strike.blow} of seat ${strike.seat} for ${(strike.forMs / 1_000).toFixed(1)} s`;
  try {
    await seat.suffer(strike);
  } catch (error) {
    // The browser did not start or the page did not load. The record notices that the tab is missing.
    say(`${about}: ${String(error)}`);
  }
  const isBack = (): boolean => seat.isValidating() && (seat.status?.tip.height ?? 0) >= record.height - NEAR_BLOCKS;
  if (await until(isBack, STUCK_MS))
    return say(`${about}, recovered after ${((Date.now() - startMs) / 1_000).toFixed(1)} s`);
  tally.stuck.push(`${about}: ${JSON.stringify(seat.status)}`);
  say(`${about}: did not recover, ${JSON.stringify(seat.status)}`);
}

/**
 * Submits transactions at a constant rate, each to a random tab. If that tab does not accept, another attempt follows
 * (P19).
 */
export async function submitUntil(
  table: readonly ChaosSeat[],
  { seed, rate, tally, endMs }: { seed: number; rate: number; tally: Tally; endMs: number },
): Promise<void> {
  const random: Random = randomStream(seed, "chaos submissions");
  const startMs = Date.now();
  const open: Promise<void>[] = [];
  const maySeal = withSealing(PRESETS.live, table.length).sealedMax !== undefined;
  for (let n = 0; Date.now() < endMs; n++) {
    await pause(Math.max(0, startMs + (n * 1_000) / rate - Date.now()));
    const wanted = { text: `chaos ${seed}, transaction ${n}`, isSealed: maySeal && n % SEALED_EVERY === 0 };
    open.push(submitSomewhere(table, wanted, random, tally));
  }
  await Promise.all(open);
}

/** Identical bytes are the same transaction, so a resubmission must not be finalized twice. */
async function submitSomewhere(
  table: readonly ChaosSeat[],
  wanted: Wanted,
  random: Random,
  tally: Tally,
): Promise<void> {
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const id = await pick(random, table).submit(wanted);
    if (id !== null && wanted.isSealed) tally.sealed.set(id, wanted.text);
    if (id !== null) return void tally.accepted.add(id);
    await pause(POLL_MS);
  }
}

/** Periodically tells the record whether progress is possible. Returns a function that stops the reporting. */
export function lookOut(table: readonly ChaosSeat[], record: ChaosRecord): () => void {
  const needed = quorum(table.length);
  const timer = setInterval(() => {
    const validating = table.filter((seat) => seat.isValidating());
    const isWaiting = validating.some(({ status }) => (status?.pool ?? 0) > 0);
    record.look(validating.length >= needed && isWaiting, Date.now());
  }, POLL_MS);
  return () => clearInterval(timer);
}

/** Waits until all mempools are empty and all tabs have caught up. Resolves to a height that all tabs have reached. */
export async function settle(table: readonly ChaosSeat[], limitMs: number): Promise<number> {
  const statuses = () => table.map(({ status }) => status);
  await until(() => statuses().every((status) => status?.role === "validating" && status.pool === 0), limitMs);
  const height = Math.max(...statuses().map((status) => status?.tip.height ?? 0));
  await until(() => statuses().every((status) => (status?.tip.height ?? 0) >= height), limitMs);
  return Math.min(height, ...statuses().map((status) => status?.tip.height ?? 0));
}

async function until(isSo: () => boolean, limitMs: number): Promise<boolean> {
  for (const endMs = Date.now() + limitMs; Date.now() < endMs; await pause(POLL_MS)) if (isSo()) return true;
  return isSo();
}
