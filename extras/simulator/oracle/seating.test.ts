/** S14: the vouches that the oracle credits to two tabs on one store. */
import { expect, test } from "vitest";
import { play } from "@/extras/simulator/run";
import { createWorld } from "@/extras/simulator/world/build";
import { calmConfig } from "@/extras/simulator/world/config";
import { signerOf } from "@/extras/simulator/world/keys";
import { present } from "@/lib/base/assert";
import { PRESETS } from "@/lib/protocol/chain/params";
import { noteDecision, noteSharedVouches, scopesOf } from "./seating";

const NEWCOMER = 4;

test("if two tabs share storage, the invariant checker counts one tab's approval of a new validator for the other only after a restart", () => {
  const world = createWorld(1, calmConfig(2, PRESETS.fast));
  play(world);
  const [first, second] = [present(world.hosts[0], "a host"), present(world.hosts[1], "a host")];
  const key = signerOf(NEWCOMER).publicKey;
  const isCredited = (): boolean => scopesOf(world, first, NEWCOMER).includes("any");

  noteDecision(world, second, { type: "vouch", key, seat: "any" });
  noteSharedVouches(world, first);
  expect(isCredited(), "from a host with another store").toBe(false);

  second.disk = first.disk;
  noteDecision(world, second, { type: "vouch", key, seat: "any" });
  expect(isCredited(), "before a restart").toBe(false);
  noteSharedVouches(world, first);
  expect(isCredited(), "after a restart").toBe(true);

  noteDecision(world, first, { type: "vouch", key, seat: "handover" });
  noteSharedVouches(world, first);
  expect(isCredited(), "after a narrower vouch").toBe(false);
});
