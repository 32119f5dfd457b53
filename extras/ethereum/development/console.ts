/**
 * Finds the calls of Solidity's `console.log`, which go to an address without code. The devnet runs each transaction and
 * call a second time with the tracer, so the log cannot influence a result, and it also has the lines of reverted calls.
 */
import type { EvmBlock, EvmChain } from "@/extras/ethereum/chain/types";
import type { Action, BlockContext, Engine, Frame, State } from "@/extras/ethereum/engine/types";
import { callMethods } from "@/extras/ethereum/rpc/calls";
import { RpcError } from "@/extras/ethereum/rpc/errors";
import type { Methods } from "@/extras/ethereum/rpc/params";
import { startRehearsals } from "@/extras/ethereum/rpc/rehearsing";
import type { Extended } from "@/extras/ethereum/rpc/rpc";
import { replayOf } from "@/extras/ethereum/rpc/traces";
import { consoleText } from "./consoleText";

/** "console.log" in ASCII. */
const CONSOLE = "0x000000000000000000636f6e736f6c652e6c6f67";
/** A transaction that uses no more than this has run no code. */
const TRANSFER_GAS = 21_000;

/** The lines of each transaction of the block. */
export function consoleOfBlock(chain: EvmChain, block: EvmBlock): string[][] {
  const count = block.transactions.findLastIndex(({ gasUsed }) => gasUsed > TRANSFER_GAS) + 1;
  const parent = count === 0 ? null : chain.stateAt(block.number - 1);
  return parent === null ? [] : linesOf(chain.engine, parent, block, replayOf(block, 0, count));
}

/**
 * `eth_call` prints its lines. `eth_estimateGas` prints them only if it fails, because the client then sends no
 * transaction that would print them.
 */
export function printingCallMethods({ chain, pool }: Extended, print: (lines: readonly string[]) => void): Methods {
  function run(name: "eth_call" | "eth_estimateGas", params: readonly unknown[]): unknown {
    let last: Parameters<Engine["call"]> | undefined;
    const call: Engine["call"] = (...args) => {
      last = args;
      return chain.engine.call(...args);
    };
    try {
      const result = callMethods({ ...chain, engine: { ...chain.engine, call } }, pool)[name]?.(params);
      if (name === "eth_estimateGas") last = undefined;
      return result;
    } finally {
      if (last) print(linesOf(chain.engine, last[0], last[1], [{ type: "call", call: last[2] }]).flat());
    }
  }
  return { eth_call: (params) => run("eth_call", params), eth_estimateGas: (params) => run("eth_estimateGas", params) };
}

function linesOf(engine: Engine, state: State, block: BlockContext, actions: readonly Action[]): string[][] {
  try {
    const recording = { innerCalls: true, innerData: true };
    const { traces } = startRehearsals(engine)(state, block, { actions, recording });
    return traces.map((trace) => (trace.type === "executed" ? linesBelow(trace.frame) : []));
  } catch (error) {
    // Only the limits of a trace throw an RpcError.
    if (!(error instanceof RpcError)) throw error;
    return [["  The execution exceeds the limits of a trace, so any output of console.log is missing."]];
  }
}

const linesBelow = ({ children }: Frame): string[] =>
  children.flatMap((child) => {
    if (!("kind" in child)) return [];
    return child.to === CONSOLE ? [`  console.log: ${consoleText(child.input)}`] : linesBelow(child);
  });
