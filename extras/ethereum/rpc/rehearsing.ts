/** What traces, access lists and simulations share: their limits, and states that exist only in memory. */

import type {
  BlockContext,
  Engine,
  Execution,
  Rehearsal,
  Rehearsed,
  SkipReason,
  State,
  Trace,
} from "@/extras/ethereum/engine/types";
import { type Bytes, toHex } from "@/lib/base/bytes";
import { CODES, overLimit, RpcError } from "./errors";
import { RECORDED_BYTES_MAX, REHEARSAL_MS_MAX } from "./limits";

/** @throws RpcError */
export type Rehearse = (state: State, block: BlockContext, rehearsal: Omit<Rehearsal, "watch">) => Rehearsed;

/** All rehearsals of one request share its time and its bytes. */
export function startRehearsals(engine: Engine): Rehearse {
  const deadline = performance.now() + REHEARSAL_MS_MAX;
  let bytesLeft = RECORDED_BYTES_MAX;
  return (state, block, rehearsal) => {
    let recorded = 0;
    function watch(bytes: number): void {
      recorded = Math.max(recorded, bytes);
      if (recorded > bytesLeft) throw traceTooLarge();
      if (performance.now() > deadline) throw overLimit(`execution timeout: the limit is ${REHEARSAL_MS_MAX} ms`);
    }
    // Replayed transactions run without the tracer, and reading the state is the slowest thing that they can do.
    function get(key: Bytes): Bytes | undefined {
      watch(0);
      return state.reader.get(key);
    }
    const rehearsed = engine.rehearse({ root: state.root, reader: { get } }, block, { ...rehearsal, watch });
    bytesLeft -= recorded;
    return rehearsed;
  };
}

export const traceTooLarge = () =>
  new RpcError(CODES.responseTooLarge, "response too large: ask for less, for example with callTracer and onlyTopCall");

/** The trace of a rehearsal's only call. @throws the result of `errorOf` if the call is invalid */
export function onlyTrace({ traces: [trace] }: Rehearsed, errorOf: (reason: SkipReason) => RpcError): Trace {
  if (trace?.type !== "executed") throw errorOf(trace?.reason ?? "invalid");
  return trace;
}

/** Returns a function that adds changes in memory, and returns the state after them. Earlier states stay readable. */
export function createOverlay(base: State): (next: Pick<Execution, "stateRoot" | "changes">) => State {
  const written = new Map<string, Bytes>();
  const reader = { get: (key: Bytes) => written.get(toHex(key)) ?? base.reader.get(key) };
  return ({ stateRoot, changes }) => {
    for (const [key, value] of changes.written) written.set(toHex(key), value);
    return { root: stateRoot, reader };
  };
}
