/**
 * P24: what a validator does once its consensus core has seen a fork. It stores both certificates, then broadcasts them and
 * halts. It ignores every other input, so that it signs nothing while it waits for the write.
 */
import type { Fork } from "@/lib/protocol/chain/certificate";
import { livePeers } from "@/lib/validator/machine/state/context";
import type { NodeEffect, NodeInput } from "@/lib/validator/machine/state/effect";
import { withheld } from "@/lib/validator/machine/state/readers";
import type { NodeState } from "@/lib/validator/machine/state/state";

export const forkWrite = (fork: Fork): NodeEffect => ({
  type: "write",
  batch: { fork },
  vote: null,
  purpose: { type: "fork" },
});

/** The effects of the input that has revealed the fork, without those that follow its write. */
export const untilFork = (effects: readonly NodeEffect[]): NodeEffect[] =>
  effects.slice(0, effects.findIndex((it) => it.type === "write" && it.purpose.type === "fork") + 1);

/** Leaves the state unchanged. */
export function handleHalted(node: NodeState, fork: Fork, input: NodeInput): NodeEffect[] {
  if (input.type !== "written" || input.purpose.type !== "fork") return [];
  const to = livePeers({ node });
  const sends = fork.map(
    (certificate): NodeEffect => ({ type: "send", to, message: { type: "certificate", certificate } }),
  );
  return withheld(node, [...(to.length > 0 ? sends : []), { type: "halt", certificates: fork }]);
}
