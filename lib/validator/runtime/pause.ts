/**
 * Pauses a validator, as if its tab were suspended. Received messages wait in inbound.ts, timers in timers.ts, and all
 * other inputs here, including results from the store. A write in progress completes, but its vote is sent, and the
 * next vote is signed, only after the pause (P14, P16).
 */
import type { NodeInput } from "@/lib/validator/machine/state/effect";
import { dispatch } from "./perform";
import type { ValidatorRuntime } from "./validatorRuntime";

/** Pauses the validator. Its links stay open, but it sends nothing. */
export function pause(runtime: ValidatorRuntime): void {
  if (runtime.pause !== null) return;
  dispatch(runtime, { type: "rouse" }); // Leaves idle mode, so that the other validators notice the silence.
  runtime.readers.settleAll([]);
  const letTimersGo = runtime.timers.hold();
  let open = () => {};
  const over = new Promise<void>((resolve) => {
    open = resolve;
  });
  const waiting: NodeInput[] = [];
  runtime.pause = {
    over,
    waiting,
    hold: (input) => wait(waiting, input),
    end() {
      open();
      letTimersGo();
    },
  };
  runtime.deps.executor?.update(false);
}

/**
 * P14: handles the held inputs, sends a Status, and then processes received messages. Each late timer reports its
 * delay.
 */
export function resume(runtime: ValidatorRuntime): void {
  const { pause: paused } = runtime;
  if (paused === null) return;
  runtime.pause = null;
  for (const input of paused.waiting) dispatch(runtime, input);
  dispatch(runtime, { type: "woke" });
  paused.end();
}

/**
 * P23: holds an input until the pause ends. The list is bounded: a paused validator starts no I/O, so the only inputs
 * are results of earlier effects, one message per peer that was being verified, and changes of links, disk and
 * executor. Of those changes only the latest is kept.
 */
function wait(waiting: NodeInput[], input: NodeInput): void {
  const stale = waiting.findIndex((it) => isOvertaken(it, input));
  if (stale >= 0) waiting.splice(stale, 1);
  // A peer that connected and disconnected during the pause leaves no input at all.
  if (stale < 0 || input.type !== "peerDown") waiting.push(input);
}

const isOvertaken = (earlier: NodeInput, input: NodeInput): boolean =>
  (earlier.type === "peerUp" && input.type === "peerDown" && earlier.peer === input.peer) ||
  (earlier.type === input.type && (input.type === "storageFull" || input.type === "executed"));
