/** The methods `debug_trace…`. A trace of an included transaction executes its block again, from the parent's state. */
import type { Hex } from "ox/Hex";
import type { EvmBlock, EvmChain } from "@/extras/ethereum/chain/types";
import type { Action, State } from "@/extras/ethereum/engine/types";
import { assert, present } from "@/lib/base/assert";
import { callIn, parseCall } from "./callFields";
import { reasonText } from "./calls";
import { refused } from "./errors";
import { transactionAt } from "./format";
import {
  isAbsent,
  type Methods,
  parseBlock,
  parseBlockNumber,
  parseCount,
  parseHash,
  parseRecord,
  parseState,
  quantity,
} from "./params";
import { createOverlay, onlyTrace, type Rehearse, startRehearsals } from "./rehearsing";
import { parseTracer } from "./tracers";
import { decodeFields } from "./transaction";

export function traceMethods(chain: EvmChain): Methods {
  function traceBlock(id: number | Hex, options: unknown) {
    const block = findBlock(chain, id);
    const results = traceRange(chain, block, 0, block.transactions.length, options);
    return block.transactions.map(({ hash }, index) => ({ txHash: hash, result: results[index] }));
  }
  return {
    debug_traceTransaction([hash, options]) {
      const place = chain.locate(parseHash(hash));
      if (place === null) throw refused("transaction not found");
      return traceRange(chain, findBlock(chain, place.number), place.index, place.index + 1, options)[0];
    },
    debug_traceBlockByNumber: ([number, options]) => traceBlock(parseBlockNumber(chain, number), options),
    debug_traceBlockByHash: ([hash, options]) => traceBlock(parseHash(hash), options),
    debug_traceCall([transaction, id, options]) {
      const { stateOverrides, blockOverrides, txIndex } = parseRecord(options ?? {}, "trace options");
      const { recording, format } = parseTracer(options);
      const request = parseCall(chain, transaction, stateOverrides, blockOverrides);
      const rehearse = startRehearsals(chain.engine);
      const block = findBlock(chain, parseBlock(chain, id ?? "latest"));
      const state = isAbsent(txIndex)
        ? parseState(chain, block.hash).state
        : stateBefore(chain, rehearse, block, parseCount(txIndex, "txIndex"));
      const context = { ...block, ...request.context };
      const call = callIn(chain, request, state, context);
      const rehearsed = rehearse(state, context, { actions: [{ type: "call", call }], recording });
      return format(
        onlyTrace(rehearsed, (reason) => refused(`tracing failed: ${reasonText(reason)}`)),
        call.gas,
        0,
      );
    },
  };
}

function findBlock(chain: EvmChain, id: number | Hex): EvmBlock {
  const block = chain.block(id);
  if (block === null) throw refused(`block ${typeof id === "number" ? "#" : ""}${id} not found`);
  return block;
}

/** Traces the transactions from the index `from` up to but not including `until`. */
function traceRange(chain: EvmChain, block: EvmBlock, from: number, until: number, options: unknown): unknown[] {
  const { recording, format } = parseTracer(options);
  const rehearsal = { actions: replayOf(block, from, until), recording };
  const { traces } = startRehearsals(chain.engine)(parentState(chain, block), block, rehearsal);
  let logCount = block.transactions.slice(0, from).reduce((sum, { logs }) => sum + logs.length, 0);
  return traces.map((trace, i) => {
    const { raw, gasUsed, logs } = transactionAt({ block, index: from + i });
    assert(trace.type === "executed" && trace.gasUsed === gasUsed, "a replay has the result of the block");
    const result = format(trace, Number(decodeFields(raw).gas), logCount);
    logCount += logs.length;
    return result;
  });
}

function stateBefore(chain: EvmChain, rehearse: Rehearse, block: EvmBlock, index: number): State {
  if (index > 0 && index >= block.transactions.length)
    throw refused(`transaction index ${index} out of range for block ${block.hash}`);
  const parent = parentState(chain, block);
  const { state } = rehearse(parent, block, { actions: replayOf(block, index, index), keepsState: true });
  return createOverlay(parent)(present(state, "the kept state"));
}

function parentState(chain: EvmChain, { number }: EvmBlock): State {
  if (number === 0) throw refused("genesis is not traceable");
  return parseState(chain, quantity(number - 1)).state;
}

export const replayOf = ({ transactions }: EvmBlock, firstTraced: number, until: number): Action[] => [
  { type: "system-calls" },
  ...transactions
    .slice(0, until)
    .map((transaction, index): Action => ({ type: "transaction", transaction, isTraced: index >= firstTraced })),
];
