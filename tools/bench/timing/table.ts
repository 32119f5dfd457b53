/** A simulated table that a script disturbs and submits to. It records the latency of each transaction, and every block. */

import { dispatch } from "@/extras/simulator/hosts/host";
import { createWorld } from "@/extras/simulator/world/build";
import { calmConfig, type DelayKind, type SimConfig } from "@/extras/simulator/world/config";
import { happen } from "@/extras/simulator/world/events";
import { peekMs, take } from "@/extras/simulator/world/heap";
import { integer, randomStream } from "@/extras/simulator/world/random";
import type { Host } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import type { Seat, TxId } from "@/lib/protocol/chain/ids";
import { PRESETS, type Preset, unboundedParams } from "@/lib/protocol/chain/params";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import { blockIn } from "@/lib/validator/storage/tables";

export interface Setup {
  /** Default: 4. */
  readonly seats?: number;
  /** The site of each validator, and then of each gateway. Default: all validators are at one site. */
  readonly sites?: readonly number[];
  /** The mean delay between two sites, one way. Default: 25. */
  readonly farMs?: number;
  /** Default: constant. */
  readonly delay?: DelayKind;
  /** The uplink of each site, in Mbit/s. Default: no limit. */
  readonly megabits?: number;
  /** Default: fast. */
  readonly pace?: Preset;
  /** These seats propose just inside the deadline. */
  readonly late?: readonly Seat[];
}

export interface FinalBlock {
  /** When the first host stored it. */
  readonly atMs: number;
  readonly proposer: Seat;
  /** The round that finalized it, and so the number of rounds that failed at its height. */
  readonly round: number;
}

export type Table = ReturnType<typeof createTable>;

const NEAR_MS = 3;
const BYTES_PER_MS_OF_MEGABIT = 125;

/** The validators behave as tabs do. Computation takes no simulated time. */
export function createTable(setup: Setup, seed: number) {
  const world = createWorld(seed, configOf(setup, seed), { judging: false });
  const random = randomStream(seed, "script");
  const blocks: FinalBlock[] = [];
  /** From the submission until the submitting host has stored the block. */
  const latenciesMs: number[] = [];
  const pending = new Map<TxId, { readonly host: number; readonly atMs: number }>();
  const seen = world.hosts.map(() => 0);
  let submitted = 0;
  const host = (index: number): Host => present(world.hosts[index], "a host of the table");

  function look({ disk, index }: Host): void {
    for (let height = (seen[index] ?? 0) + 1; height <= disk.blocks.length; seen[index] = height++) {
      const block = blockIn(disk, height);
      if (block === null) continue;
      const { proposer, round } = block.header;
      if (height > blocks.length)
        blocks.push({ atMs: world.nowMs, proposer, round: block.certificate?.round ?? round });
      for (const id of block.txIds) {
        const entry = pending.get(id);
        if (entry?.host === index && pending.delete(id)) latenciesMs.push(world.nowMs - entry.atMs);
      }
    }
  }

  function pass(ms: number, isDone?: () => boolean): void {
    const endMs = world.nowMs + ms;
    while (peekMs(world.heap) <= endMs) {
      const { atMs, event } = present(take(world.heap), "an event that is due");
      world.nowMs = atMs;
      happen(world, event);
      if (event.type === "written" || event.type === "work") look(host(event.host));
      if (isDone?.()) return;
    }
    world.nowMs = endMs;
  }

  /** Submits new transactions in one request. */
  function submit(index: number, bytes = 250, count = 1): void {
    const txs = Array.from({ length: count }, () => {
      const payload = new Uint8Array(bytes);
      new DataView(payload.buffer).setUint32(0, submitted++);
      return { version: 1, namespace: 0, salt: new Uint8Array(0), payload };
    });
    for (const tx of txs) pending.set(txIdOf(world.table.networkId, tx), { host: index, atMs: world.nowMs });
    dispatch(world, host(index), { type: "submit", request: host(index).nextRequest++, txs });
  }

  /** Calls `each` at random moments, for `ms` or until `isDone`. Equal gaps would fall into step with the rounds. */
  function load(ms: number, perSecond: number, each: () => void, isDone?: () => boolean): void {
    for (const endMs = world.nowMs + ms; world.nowMs < endMs && !isDone?.(); ) {
      each();
      pass(Math.min(endMs - world.nowMs, integer(random, 0, Math.round(2_000 / perSecond))), isDone);
    }
  }

  /** A random integer below `count`. */
  const any = (count: number): number => integer(random, 0, count - 1);
  return { world, blocks, latenciesMs, pending, host, pass, submit, load, any };
}

function configOf(setup: Setup, seed: number): SimConfig {
  const { seats = 4, farMs = 25, delay = "constant", megabits, pace = "fast", late = [] } = setup;
  const ofHosts = setup.sites ?? Array<number>(seats).fill(0);
  const calm = calmConfig(seats, unboundedParams(PRESETS[pace]));
  const delaysMs = ofHosts.map((_, from) => ofHosts.map((_, to) => (from === to ? NEAR_MS : farMs)));
  const uplink = megabits === undefined ? {} : { uplink: megabits * BYTES_PER_MS_OF_MEGABIT };
  return {
    ...calm,
    variant: seed,
    observers: ofHosts.length - seats,
    chaosMs: Number.MAX_SAFE_INTEGER,
    network: { ...calm.network, delay: { kind: delay, meanMs: farMs }, sites: { ofHosts, delaysMs }, ...uplink },
    weak: late.map((seat) => ({ seat, kind: "liar", behaviours: ["propose late"] })),
  };
}
