/** A sole validator gives its table to a newcomer that has skipped the old blocks, at the product's own threshold. */
import { expect, test } from "vitest";
import { dispatch } from "@/extras/simulator/hosts/host";
import { connectAll, kill } from "@/extras/simulator/network/links";
import { createWorld } from "@/extras/simulator/world/build";
import { calmConfig } from "@/extras/simulator/world/config";
import { happen } from "@/extras/simulator/world/events";
import { take } from "@/extras/simulator/world/heap";
import { signerOf } from "@/extras/simulator/world/keys";
import { present } from "@/lib/base/assert";
import { PRESETS } from "@/lib/protocol/chain/params";
import { FAR_BEHIND } from "@/lib/protocol/sync/gaps";
import { SEAT_REQUESTS } from "@/lib/validator/machine/requests/feature";
import { obstacleOf } from "@/lib/validator/machine/requests/motions";

const SUCCESSOR = signerOf(1).publicKey;
const NO_USERS = { clickEveryMs: 0, departEveryMs: 0, absenceEveryMs: 0, absenceMs: 0, silent: 0 };

test("P32: a seat is handed over only when the successor has the old blocks", () => {
  const { world, founder, newcomer, until } = joinedTable();
  dispatch(world, founder, { type: "vouch", key: SUCCESSOR, seat: 0 });
  until(() => founder.node?.core.seat === null);
  expect(newcomer.disk.missing).toBeNull();
});

test("P32: an additional seat does not wait for the old blocks, nor does a motion, but their holder's own departure does", () => {
  const { world, founder, newcomer, until } = joinedTable();
  dispatch(world, founder, { type: "vouch", key: SUCCESSOR, seat: 1 });
  until(() => newcomer.node?.core.seat === 1);
  expect(newcomer.disk.missing).not.toBeNull();
  dispatch(world, founder, { type: "leave", successor: null });
  const node = present(newcomer.node, "the newcomer's node");
  until(() => SEAT_REQUESTS.obstacleTo?.(node, 0) !== undefined);
  expect(
    obstacleOf({ node, features: [SEAT_REQUESTS] }, { type: "remove", key: signerOf(0).publicKey }) ?? "",
  ).not.toContain("old blocks");
  until(() => founder.node?.core.seat === null);
  expect(newcomer.disk.missing).toBeNull();
});

test("P32: a handover does not wait for a block that the leaving validator has lost", () => {
  const { world, founder, newcomer, until } = joinedTable();
  founder.unreadable.add(100);
  dispatch(world, founder, { type: "vouch", key: SUCCESSOR, seat: 0 });
  until(() => founder.node?.core.seat === null);
  expect(newcomer.disk.missing).toEqual({ from: 1, until: 101 });
});

function joinedTable() {
  const calm = calmConfig(1, { ...PRESETS.fast, idleMs: 200, awayMs: 0 });
  const seating = { ...NO_USERS, newcomers: 1, seatsMax: 2 };
  const world = createWorld(1, { ...calm, seating, chaosMs: Number.MAX_SAFE_INTEGER }, { judging: false });
  const [founder, newcomer] = [present(world.hosts[0], "the founder"), present(world.hosts[1], "the newcomer")];
  function until(isDone: () => boolean, withinMs = 120_000): void {
    for (const endMs = world.nowMs + withinMs; !isDone() && world.nowMs < endMs; ) {
      const { atMs, event } = present(take(world.heap), "an event");
      world.nowMs = atMs;
      happen(world, event);
    }
    expect(isDone()).toBe(true);
  }
  until(() => founder.links.has(1));
  newcomer.offlineUntilMs = Number.MAX_SAFE_INTEGER;
  kill(world, founder, newcomer);
  until(() => founder.disk.blocks.length > FAR_BEHIND + 10, 2 * FAR_BEHIND * 60_000);
  newcomer.offlineUntilMs = 0;
  connectAll(world, newcomer);
  until(() => newcomer.disk.missing !== null);
  return { world, founder, newcomer, until };
}
