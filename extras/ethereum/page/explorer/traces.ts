/** Reads the calls that a transaction has made, from the result of geth's `callTracer`. */
import type { Hex } from "ox/Hex";
import { safeLine } from "./decode";
import { ask, type CallFrame, type Provider, requireResponse } from "./rpc";

export interface Trace {
  /** In the order in which they began. The first is the transaction itself. */
  readonly calls: readonly Call[];
  /** The number of all calls, which can be more than are listed. */
  readonly count: number;
}

export interface Call {
  /** 0 for the transaction itself. */
  readonly depth: number;
  /** The opcode in lower case, such as `delegatecall` or `create2`. */
  readonly type: string;
  /** Null for a creation that has failed. */
  readonly to: Hex | null;
  /** The wei that the call has moved. */
  readonly value: bigint;
  /** Empty for a creation, whose input is code. */
  readonly input: Hex;
  readonly output: Hex;
  readonly gasUsed: number;
  /** Such as `execution reverted` or `out of gas`; null if the call has returned. */
  readonly error: string | null;
}

/** A loop can make 100,000 calls in one transaction. */
const CALLS_MAX = 1000;
const ERROR_CHARS_MAX = 120;

/** Null if the node cannot trace the transaction, for example because it has pruned the state. */
export async function readTrace(provider: Provider, hash: Hex): Promise<Trace | null> {
  const root = await ask(provider, "debug_traceTransaction", hash, { tracer: "callTracer" }).catch(requireResponse);
  if (!root) return null;
  const calls: Call[] = [];
  let count = 0;
  const stack = [{ frame: root, depth: 0 }];
  for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
    if (count++ < CALLS_MAX) calls.push(callOf(next.frame, next.depth));
    for (const frame of next.frame.calls?.toReversed() ?? []) stack.push({ frame, depth: next.depth + 1 });
  }
  return { calls, count };
}

const callOf = ({ type, to, value, input, output, gasUsed, error }: CallFrame, depth: number): Call => ({
  depth,
  type: type.toLowerCase(),
  to: to ?? null,
  // A delegated call reports the value of its parent.
  value: type === "DELEGATECALL" ? 0n : BigInt(value ?? 0),
  input: type.startsWith("CREATE") ? "0x" : input,
  output: output ?? "0x",
  gasUsed: Number(gasUsed),
  error: error === undefined ? null : safeLine(error, ERROR_CHARS_MAX),
});
