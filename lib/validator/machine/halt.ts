/**
 * P24: halts a validator whose consensus core has detected a fork. The validator broadcasts both conflicting
 * certificates, then stores them and halts. It ignores every input except the result of that write, so that it signs
 * nothing while it waits.
 */
import type { Fork } from "@/lib/protocol/chain/certificate";
import type { NodeEffect, NodeInput } from "@/lib/validator/machine/state/effect";

export const forkWrite = (fork: Fork): NodeEffect => ({
  type: "write",
  batch: { fork },
  vote: null,
  purpose: { type: "fork" },
});

/** Takes the effects of the input that revealed a fork, and drops all effects after the write that stores the fork. */
export const untilFork = (effects: readonly NodeEffect[]): NodeEffect[] =>
  effects.slice(0, effects.findIndex((it) => it.type === "write" && it.purpose.type === "fork") + 1);

export const handleHalted = (fork: Fork, input: NodeInput): NodeEffect[] =>
  input.type === "written" && input.purpose.type === "fork" ? [{ type: "halt", certificates: fork }] : [];
