/**
 * P24: what a validator does once its consensus core has seen a fork. It broadcasts both certificates, then stores them and
 * halts. It ignores every other input, so that it signs nothing while it waits for the write.
 */
import type { Fork } from "@/lib/protocol/chain/certificate";
import type { NodeEffect, NodeInput } from "@/lib/validator/machine/state/effect";

export const forkWrite = (fork: Fork): NodeEffect => ({
  type: "write",
  batch: { fork },
  vote: null,
  purpose: { type: "fork" },
});

/** The effects of the input that has revealed the fork, without those that follow its write. */
export const untilFork = (effects: readonly NodeEffect[]): NodeEffect[] =>
  effects.slice(0, effects.findIndex((it) => it.type === "write" && it.purpose.type === "fork") + 1);

export const handleHalted = (fork: Fork, input: NodeInput): NodeEffect[] =>
  input.type === "written" && input.purpose.type === "fork" ? [{ type: "halt", certificates: fork }] : [];
