/** The loop of a chain's worker: executes the blocks that its client sends, and serves JSON-RPC from the chain. */
import { unreachable } from "@/lib/base/assert";
import { createCalls } from "@/lib/base/calls";
import { countOf } from "@/lib/base/words";
import { collectAlloc, type Origin } from "@/lib/evm/chain/alloc";
import { needsOrigin, openChain } from "@/lib/evm/chain/chain";
import type { OpenBlocks } from "@/lib/evm/chain/opening";
import type { FedBlock } from "@/lib/evm/chain/tableBlock";
import type { EvmGenesis, EvmHeader, Storage } from "@/lib/evm/chain/types";
import type { Engine } from "@/lib/evm/engine/types";
import { unavailable } from "@/lib/evm/rpc/errors";
import { refuseAll } from "@/lib/evm/rpc/jsonRpc";
import { createRpc, type Rpc, type RpcDeps } from "@/lib/evm/rpc/rpc";
import type { EthereumHead, FromWorker, ToWorker } from "./messages";
import { createSlices } from "./slices";

type Connection = ReturnType<Rpc["connect"]>;

export interface ServeDeps extends Pick<RpcDeps, "onDamage" | "extend"> {
  readonly engine: Engine;
  readonly storage: Storage;
  readonly genesis: EvmGenesis;
  readonly openBlocks: OpenBlocks;
  /** How long a replaced state stays readable. Default: that of `openChain`. */
  readonly stateSeconds?: number | undefined;
  say(message: FromWorker): void;
  /** Called for the first request of each socket. */
  connect(rpc: Rpc, socket: number): Connection;
  /** The chain has stored new blocks. */
  onGrown?(): void;
}

export interface Served {
  /** @throws if a block cannot be executed or stored. After the first slice of a long append, a promise is rejected instead. */
  take(message: ToWorker): void;
  close(): void;
}

/** @throws as `openChain` */
export const serveChain = (deps: ServeDeps): Served =>
  needsOrigin(deps.storage, deps.genesis) ? serveAfterOrigin(deps) : serveOpenChain(deps);

/** E15. The client sends the blocks after the last piece again, because the open chain asks for them. */
function serveAfterOrigin(deps: ServeDeps): Served {
  const { say } = deps;
  const collect = collectAlloc(deps.genesis);
  let served: Served | null = null;
  let missing = deps.genesis.params.rules?.alloc?.length ?? 0;
  const waiting = () =>
    `the Ethereum chain lacks ${countOf(missing, "piece")} of its first accounts, which a validator with the genesis file submits`;
  function search(blocks: readonly FedBlock[]): void {
    for (const block of blocks) {
      const found = collect(block);
      if (typeof found !== "number") {
        served = serveOpenChain(deps, found);
        return;
      }
      missing = found;
    }
    say({ type: "searched", tableHeight: blocks.at(-1)?.height ?? 0, waiting: waiting() });
  }
  search([]);
  return {
    take(message) {
      if (served !== null) served.take(message);
      else if (message.type === "append") search(message.blocks);
      else if (message.type === "request")
        say({ type: "response", id: message.id, text: refuseAll(message.text, unavailable(waiting())) });
    },
    close: () => served?.close(),
  };
}

function serveOpenChain(deps: ServeDeps, origin?: Origin): Served {
  const { engine, storage, genesis, say } = deps;
  const { namespace } = genesis.params;
  const chain = openChain(engine, storage, genesis, deps.stateSeconds, origin);
  const submissions = createCalls<readonly (string | null)[]>();
  const receipts = createCalls<unknown>();
  const sockets = new Map<number, Connection>();
  let tableTip = chain.tableHeight();
  let isCurrent = false;
  let client = "";
  const slices = createSlices();
  /** Ahead of the chain while an envelope waits. */
  let fedHeight = chain.tableHeight();
  const rpc = createRpc({
    chain,
    storage,
    client: () => client,
    submit: (txs, sender) =>
      submissions.ask((id) =>
        say({
          type: "submit",
          id,
          client: sender,
          txs: txs.map(({ payload, salt }) => ({ payload, salt, namespace })),
        }),
      ),
    tableReceipt: (tableId) => receipts.ask((id) => say({ type: "getReceipt", id, tableId })),
    tableTip: () => tableTip,
    isCurrent: () => isCurrent,
    onDamage: deps.onDamage,
    extend: deps.extend,
  });

  function* append(blocks: readonly FedBlock[]): Generator<void, void> {
    for (const block of blocks) {
      // One at a time, because an append holds all of its results in memory.
      for (const opened of deps.openBlocks(block)) {
        const derived = yield* chain.appendInSteps([opened]);
        rpc.onDerived(derived);
        if (derived.blocks.length > 0) deps.onGrown?.();
      }
      fedHeight = block.height;
      yield;
    }
    say({ type: "appended", tableHeight: fedHeight, head: headOf(chain.head()) });
  }

  function take(message: ToWorker): void {
    switch (message.type) {
      case "append":
        tableTip = message.tableTip;
        return slices.run(append(message.blocks));
      case "request": {
        const { id, socket } = message;
        isCurrent = message.isCurrent;
        client = message.client ?? "";
        if (socket !== null && !sockets.has(socket)) sockets.set(socket, deps.connect(rpc, socket));
        const handler = (socket !== null && sockets.get(socket)) || rpc;
        return void handler.handle(message.text).then((text) => say({ type: "response", id, text }));
      }
      case "disconnect":
        sockets.get(message.socket)?.close();
        return void sockets.delete(message.socket);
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
  }

  slices.run(append([]));
  return {
    take,
    close() {
      slices.close();
      rpc.close();
    },
  };
}

const headOf = ({ number, hash, stateRoot, tableHeight }: EvmHeader): EthereumHead => ({
  number,
  hash,
  stateRoot,
  tableHeight,
});
