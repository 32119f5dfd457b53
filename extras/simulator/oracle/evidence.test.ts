import { expect, test } from "vitest";
import { play } from "@/extras/simulator/run";
import { createWorld } from "@/extras/simulator/world/build";
import { calmConfig } from "@/extras/simulator/world/config";
import { signerOf } from "@/extras/simulator/world/keys";
import { present } from "@/lib/base/assert";
import { PRESETS } from "@/lib/protocol/chain/params";
import { judgeKnowledge } from "./evidence";

test("S9: the invariant checker requires double-signing evidence to reach every node, unless its only holder has left", () => {
  const world = createWorld(1, calmConfig(4, PRESETS.fast));
  play(world);
  const accuser = present(world.hosts[0], "a host");
  const node = present(accuser.node, "a running node");
  node.accused.set(signerOf(2).publicKey, { heights: new Set([1]), countedAt: 0 });
  world.oracle.accusations.set("2/1", -1_000);
  expect(() => judgeKnowledge(world)).toThrow("host 1 has never heard of the accusation 2/1");
  accuser.node = null;
  expect(() => judgeKnowledge(world)).not.toThrow();
});

test.each([
  { verdict: "reports", when: "next", set: "fixed", ahead: 1, isExcused: false },
  { verdict: "reports", when: "current", set: "changing", ahead: 0, isExcused: false },
  { verdict: "tolerates", when: "next", set: "changing", ahead: 1, isExcused: true },
])(
  "S9: the invariant checker $verdict nodes that lack double-signing evidence for the $when height of a $set validator set",
  ({ set, ahead, isExcused }) => {
    const { awayMs: _, dedupWindow: __, ...fixed } = PRESETS.fast;
    const world = createWorld(1, calmConfig(4, set === "fixed" ? fixed : { ...fixed, awayMs: 0 }));
    play(world);
    const [accuser, ...others] = world.hosts.map(({ node }) => present(node, "a running node"));
    const height = Math.max(...others.map(({ core }) => core.current.height)) + ahead;
    accuser?.accused.set(signerOf(2).publicKey, { heights: new Set([height]), countedAt: 0 });
    world.oracle.accusations.set(`2/${height}`, -1_000);
    if (isExcused) expect(() => judgeKnowledge(world)).not.toThrow();
    else expect(() => judgeKnowledge(world)).toThrow("has never heard of the accusation");
  },
);
