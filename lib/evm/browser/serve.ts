/** Answers a page's messages from the chain and its JSON-RPC server. The whole page is one connection. */
import { present, unreachable } from "@/lib/base/assert";
import { createCalls } from "@/lib/base/calls";
import { openChain } from "@/lib/evm/chain/chain";
import type { OpenBlocks } from "@/lib/evm/chain/opening";
import { tableBlockOf } from "@/lib/evm/chain/tableBlock";
import type { EvmGenesis, EvmHeader, Storage } from "@/lib/evm/chain/types";
import type { Engine } from "@/lib/evm/engine/types";
import { createRpc } from "@/lib/evm/rpc/rpc";
import type { EthereumHead, FromEthereum, ToEthereum } from "@/lib/port/ethereum";

export interface ServeDeps {
  readonly engine: Engine;
  readonly storage: Storage;
  readonly genesis: EvmGenesis;
  readonly openBlocks: OpenBlocks;
  say(message: FromEthereum): void;
}

export interface Served {
  /** @throws if a block cannot be executed or stored */
  take(message: Exclude<ToEthereum, { type: "open" }>): void;
}

/** @throws as `openChain` */
export function serveChain({ engine, storage, genesis, openBlocks, say }: ServeDeps): Served {
  const { namespace } = genesis.params;
  const chain = openChain(engine, storage, genesis);
  const submissions = createCalls<readonly (string | null)[]>();
  const receipts = createCalls<unknown>();
  let tableTip = chain.tableHeight();
  let isCurrent = false;
  /** Ahead of the chain while an envelope waits. */
  let fedHeight = chain.tableHeight();
  const rpc = createRpc({
    chain,
    storage,
    submit: (txs) =>
      submissions.ask((id) =>
        say({ type: "submit", id, txs: txs.map(({ payload, salt }) => ({ payload, salt, namespace })) }),
      ),
    tableReceipt: (tableId) => receipts.ask((id) => say({ type: "getReceipt", id, tableId })),
    tableTip: () => tableTip,
    isCurrent: () => isCurrent,
    onDamage: ({ message }) => say({ type: "failed", cause: "store", detail: message }),
  });
  const connection = rpc.connect((text) => say({ type: "notification", text }));
  const sayAppended = () => say({ type: "appended", tableHeight: fedHeight, head: headOf(chain.head()) });
  sayAppended();
  return {
    take(message) {
      switch (message.type) {
        case "append":
          tableTip = message.tableTip;
          for (const block of message.blocks) {
            const fed = tableBlockOf(block, genesis, () => present(block.set, "the set of a block with an envelope"));
            // One at a time, because an append holds all of its results in memory.
            for (const opened of openBlocks(fed)) rpc.onDerived(chain.append([opened]));
            fedHeight = fed.height;
          }
          return sayAppended();
        case "request":
          isCurrent = message.isCurrent;
          return void connection.handle(message.text).then((text) => say({ type: "response", id: message.id, text }));
        case "getHeads": {
          const heads = message.numbers.flatMap((number) => chain.header(number) ?? []).map(headOf);
          return say({ type: "heads", id: message.id, heads });
        }
        case "submitted":
          return submissions.settle(message.id, message.reasons);
        case "receipt":
          return receipts.settle(message.id, message.receipt);
        default:
          return unreachable(message);
      }
    },
  };
}

const headOf = ({ number, hash, stateRoot, tableHeight }: EvmHeader): EthereumHead => ({
  number,
  hash,
  stateRoot,
  tableHeight,
});
