/**
 * P24: halts a validator whose consensus core has detected a fork. The validator broadcasts both conflicting
 * certificates, then writes them to its store and halts. While it waits for that write, it ignores all other inputs, so
 * that it signs nothing.
 */
import type { Fork } from "@/lib/protocol/chain/certificate";
import type { NodeEffect, NodeInput } from "@/lib/validator/machine/state/effect";

export const forkWrite = (fork: Fork): NodeEffect => ({
  type: "write",
  batch: { fork },
  vote: null,
  purpose: { type: "fork" },
});

/** Returns the effects up to and including the write that stores the fork, and drops all later effects. */
export const untilFork = (effects: readonly NodeEffect[]): NodeEffect[] =>
  effects.slice(0, effects.findIndex((it) => it.type === "write" && it.purpose.type === "fork") + 1);

export const handleHalted = (fork: Fork, input: NodeInput): NodeEffect[] =>
  input.type === "written" && input.purpose.type === "fork" ? [{ type: "halt", certificates: fork }] : [];
