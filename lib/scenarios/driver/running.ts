/** Finds the validators of a table that vote and keep up with it. */

import type { TableView } from "@/lib/trace/trace";
import type { View } from "@/lib/trace/view";
import { sleep } from "./sleep";
import { isOpen, type Validator } from "./validator";

const POLL_MS = 100;
/** A validator that has just returned gets this long to vote again, and one that is behind to get its next block. */
const READY_MS = 5_000;

/** By seat. */
export type Running = ReadonlyMap<number, Validator>;

interface Quorum {
  readonly running: Running;
  /** The validators that vote, but seem to be behind. Their views may only be late. */
  readonly late: Running;
  /** The view with the greatest height. */
  readonly newest: View;
}

/**
 * On a busy machine or under load, the views of healthy validators differ by several blocks at any moment. A validator therefore
 * counts once it has reached the height of the first look, and the call waits while a validator advances towards that height.
 *
 * @returns the reason, if fewer than a quorum are running
 */
export async function runningOf(validators: readonly Validator[]): Promise<Quorum | string> {
  let wanted: number | undefined;
  let place: string | undefined;
  let movedMs = 0;
  for (; ; await sleep(POLL_MS)) {
    const all = await Promise.all(validators.filter(isOpen).map(async (it) => [it, await it.view()] as const));
    const newest = all.map(([, view]) => view).sort((a, b) => b.height - a.height)[0];
    if (!newest?.table) return "No validator of the table is running.";
    wanted ??= newest.height - 1;
    const running = new Map<number, Validator>();
    const late = new Map<number, Validator>();
    const behind: (readonly [name: string, height: number])[] = [];
    for (const [validator, { mode, seat, height }] of all) {
      if (mode.type !== "validating" || seat === null) continue;
      (height >= wanted ? running : late).set(seat, validator);
      if (height < wanted) behind.push([validator.name, height]);
    }
    if (place !== behind.join()) [place, movedMs] = [behind.join(), performance.now()];
    const isOver = performance.now() - movedMs > READY_MS;
    if (running.size >= newest.table.q && (behind.length === 0 || isOver)) return { running, late, newest };
    if (isOver) return describeShortage(running, newest.table, behind);
  }
}

const describeShortage = (
  running: Running,
  { n, q }: TableView,
  behind: readonly (readonly [string, number])[],
): string =>
  [
    `The table has ${running.size} of ${n} running, and needs ${q} to end a round.`,
    ...behind.map(([name, height]) => `${name} is behind, and waits for block ${height}.`),
  ].join(" ");
