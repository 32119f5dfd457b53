/**
 * Simulates a fault-free table with internet-like delays, and measures latency and the traffic per validator.
 * Computation takes no simulated time, so the result is the same on every machine.
 */

import { dispatch } from "@/extras/simulator/hosts/host";
import { createWorld } from "@/extras/simulator/world/build";
import { calmConfig, type SimConfig } from "@/extras/simulator/world/config";
import { happen } from "@/extras/simulator/world/events";
import { peekMs, take } from "@/extras/simulator/world/heap";
import type { SimEvent, World } from "@/extras/simulator/world/world";
import { present } from "@/lib/base/assert";
import { PRESETS } from "@/lib/protocol/chain/params";
import { txIdOf } from "@/lib/protocol/chain/transaction";
import { wireOf } from "@/lib/protocol/wire/codec";
import type { WireMessage } from "@/lib/protocol/wire/message";
import { blockIn } from "@/lib/validator/storage/tables";
import { percentiles } from "@/tools/bench/statistics";

export interface SeatsRun {
  readonly seats: number;
  /** The time from submission until the transaction is final at the validator that received it. */
  readonly finalityMs: Readonly<Record<"p50" | "p99", number | null>>;
  readonly blocksPerSecond: number;
  /** The encoded bytes that one validator sends. */
  readonly sentKbPerSecond: number;
  readonly messagesPerBlock: number;
  /** The share of all sent bytes that are votes. */
  readonly votesPercent: number;
}

const SEATS_LOAD = { delayMs: 50, perSecond: 10, bytes: 250 } as const;
/** Enough time for all links to open and for the first blocks to be finalized. */
export const WARM_MS = 3_000;
const SEED = 1;

export function simulateSeats(seats: number, seconds: number): SeatsRun {
  const calm = calmConfig(seats, PRESETS.fast);
  const network: SimConfig["network"] = { ...calm.network, delay: { kind: "log-normal", meanMs: SEATS_LOAD.delayMs } };
  const world = createWorld(SEED, { ...calm, network, chaosMs: Number.MAX_SAFE_INTEGER }, { judging: false });
  advance(world, WARM_MS, () => undefined);
  const [traffic, watch] = [createTraffic(world), createWatch(world)];
  const blocksBefore = heightOf(world);
  const gapMs = 1_000 / SEATS_LOAD.perSecond;
  for (let number = 0; number < seconds * SEATS_LOAD.perSecond; number++) {
    watch.submit(number);
    advance(world, WARM_MS + (number + 1) * gapMs, (event) => {
      if (event.type === "deliver") traffic.count(event.message);
      if (event.type === "written") watch.look(event.host);
    });
  }
  const blocks = heightOf(world) - blocksBefore;
  const { messages, bytes, voteBytes } = traffic.total;
  return {
    seats,
    finalityMs: percentiles(watch.finalityMs, 50, 99),
    blocksPerSecond: blocks / seconds,
    sentKbPerSecond: bytes / 1_000 / seats / seconds,
    messagesPerBlock: messages / seats / blocks,
    votesPercent: (100 * voteBytes) / Math.max(bytes, 1),
  };
}

/** Processes events up to `untilMs`, and calls `tell` after each event. */
export function advance(world: World, untilMs: number, emit: (event: SimEvent) => void): void {
  while (peekMs(world.heap) <= untilMs) {
    const { atMs, event } = present(take(world.heap), "an event that is due");
    world.nowMs = atMs;
    world.events++;
    happen(world, event);
    emit(event);
  }
  world.nowMs = untilMs;
}

const heightOf = ({ hosts }: World): number => hosts[0]?.disk.blocks.length ?? 0;

/** Counts messages as they are delivered. A broadcast message is encoded only once. */
function createTraffic({ table }: World) {
  const wire = wireOf(table);
  const sizes = new WeakMap<WireMessage, number>();
  const total = { messages: 0, bytes: 0, voteBytes: 0 };
  return {
    total,
    count(message: WireMessage): void {
      const size = sizes.get(message) ?? wire.encode(message).length;
      sizes.set(message, size);
      total.messages++;
      total.bytes += size;
      if (message.type === "vote") total.voteBytes += size;
    },
  };
}

/** Submits transactions to the validators in turn, and looks for each in the blocks that its validator stores. */
export function createWatch(world: World, bytes: number = SEATS_LOAD.bytes) {
  const submittedMs = world.hosts.map(() => new Map<string, number>());
  const seen = world.hosts.map(({ disk }) => disk.blocks.length);
  const finalityMs: number[] = [];
  return {
    finalityMs,
    submit(number: number, host = present(world.hosts[number % world.hosts.length], "a seat")): void {
      const payload = new Uint8Array(bytes);
      new DataView(payload.buffer).setUint32(0, number);
      const tx = { version: 1, namespace: 0, salt: new Uint8Array(0), payload };
      submittedMs[host.index]?.set(txIdOf(world.table.networkId, tx), world.nowMs);
      dispatch(world, host, { type: "submit", request: host.nextRequest++, txs: [tx] });
    },
    look(index: number): void {
      const { disk } = present(world.hosts[index], "the host of an event");
      for (let height = (seen[index] ?? 0) + 1; height <= disk.blocks.length; height++) {
        for (const id of blockIn(disk, height)?.txIds ?? []) {
          const fromMs = submittedMs[index]?.get(id);
          if (fromMs !== undefined) finalityMs.push(world.nowMs - fromMs);
        }
        seen[index] = height;
      }
    },
  };
}
