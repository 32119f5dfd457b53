import { expect, test } from "vitest";
import { advance, createSandbox, perform } from "@/extras/sandbox/table";
import { present } from "@/lib/base/assert";
import { votingOf } from "@/lib/page/selectors/quorum";
import { SETTINGS } from "@/lib/validator/port/sandbox";

const WATCHER = 7;

/** Seven near validators, which vote through the proposer (P35), and a watcher that hears three of them. */
function nearTable() {
  const sandbox = createSandbox({ ...SETTINGS, seats: 7, newcomers: 1, delayMs: 2, preset: "steady" });
  const { world } = sandbox;
  world.config = { ...world.config, network: { ...world.config.network, near: true } };
  advance(sandbox, 100);
  for (const seat of [3, 4, 5, 6]) world.cut.add(`${seat}>${WATCHER}`);
  return sandbox;
}

test("a watcher without a link to the proposer sees a quorum of attestations for every block", () => {
  const sandbox = nearTable();
  advance(sandbox, 90_000);
  const { decided, seat } = present(sandbox.views[WATCHER], "the watcher's view");
  expect(seat).toBeNull();
  expect(decided.length).toBeGreaterThan(10);
  expect(decided.map(({ attested }) => attested.length).filter((count) => count < 5)).toEqual([]);
});

test("a validator counts all healthy peers as voting, and a paused peer no longer once it has missed a turn", () => {
  const sandbox = nearTable();
  const countsDuring = (seconds: number) =>
    Array.from({ length: seconds }, () => {
      advance(sandbox, sandbox.world.nowMs + 1_000);
      return votingOf({ view: present(sandbox.views[0], "a view"), members: [], online: true }).seats.length;
    });
  countsDuring(5);
  expect(new Set(countsDuring(60))).toEqual(new Set([7]));
  perform(sandbox, { type: "inject", seat: 4, fault: { type: "pause" } });
  countsDuring(40);
  expect(new Set(countsDuring(20))).toEqual(new Set([6]));
});
