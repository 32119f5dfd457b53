/**
 * Test support: a naive reference implementation of the pool, with one list of all transactions in order of arrival.
 */
import type { LaneId } from "@/lib/protocol/mempool/pool";

export interface Naive {
  entries: { readonly lane: LaneId; readonly name: string; readonly bytes: number }[];
  /** Lanes in the order in which they were first used. */
  lanes: LaneId[];
}

export function naiveAdd(naive: Naive, lane: LaneId, name: string, bytes: number): string {
  const held = naive.entries.find((entry) => entry.name === name);
  if (naive.entries.some((entry) => entry.name === name && entry.lane === lane)) return "duplicate";
  if (!naive.lanes.includes(lane)) naive.lanes.push(lane);
  naive.entries.push({ lane, name, bytes });
  return held === undefined ? "added" : "duplicate";
}

export function naiveTake({ entries, lanes }: Naive, txs: number, room: number, turns: number): string {
  const filled = lanes.filter((lane) => entries.some((entry) => entry.lane === lane));
  const keyOf = (lane: LaneId) => (lane.startsWith("guest") ? "guests" : lane);
  const order = [...new Set(filled.map(keyOf))].map((key) => filled.filter((lane) => keyOf(lane) === key));
  const turnOver = <T>(list: T[]): T[] => {
    for (let i = 0; i < turns; i++) list.push(...list.splice(0, 1));
    return list;
  };
  const queues = turnOver(order).map((group) =>
    turnOver(group).map((lane) => entries.filter((entry) => entry.lane === lane)),
  );
  let out = "";
  let left = room;
  while (queues.some((group) => group.length > 0) && out.length < txs) {
    for (const group of queues) {
      while (group.length > 0 && out.length < txs) {
        const [queue = []] = group.splice(0, 1);
        const next = queue.find(({ name }) => !out.includes(name));
        if (next === undefined || next.bytes > left) continue;
        out += next.name;
        left -= next.bytes;
        group.push(queue);
        break;
      }
    }
  }
  return out;
}
