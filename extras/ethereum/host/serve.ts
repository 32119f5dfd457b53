/** The loop of a chain's worker: gives the executor its clock, its key and the client's messages, and serves JSON-RPC. */

import { createStateSigner, createVoteCheck } from "@/extras/ethereum/certificates/signatures";
import type { EvmChain, EvmHeader, LoadedGenesis } from "@/extras/ethereum/chain/types";
import { engineRecover } from "@/extras/ethereum/executor/engineRecover";
import { createExecutor } from "@/extras/ethereum/executor/executor";
import { type ExecutorDeps, TICK_MS } from "@/extras/ethereum/executor/types";
import { createRpc, type Rpc, type RpcDeps } from "@/extras/ethereum/rpc/rpc";
import { serveWithoutChain } from "@/extras/ethereum/rpc/withoutChain";
import { unreachable } from "@/lib/base/assert";
import { createCalls } from "@/lib/base/calls";
import { sleep } from "@/lib/base/sleep";
import type { EthereumHead, FromWorker } from "./messages";
import { PEER_MESSAGES_PER_RECEIPT, type ToWorker } from "./messages";

export interface ServeDeps extends RequestDeps, Pick<ExecutorDeps, "engine" | "policy" | "newOpening"> {
  readonly genesis: LoadedGenesis;
  /** The chain has stored new blocks. */
  onGrown?(): void;
}

export interface Served {
  /** @throws if a block cannot be executed or stored. After the first slice of a long job, a promise is rejected instead. */
  take(message: ToWorker): void;
  close(): void;
}

/** @throws as `openChain` */
export function serveChain(deps: ServeDeps): Served {
  const { say } = deps;
  const signer = createStateSigner();
  let tableTip = 0;
  let peerMessages = 0;
  let toldStatus = "";
  const executor = createExecutor({
    ...deps,
    signer,
    checkVote: createVoteCheck(deps.genesis.networkId, engineRecover(deps.engine)),
    nowMs: () => performance.now(),
    send: (peers, bytes) => say({ type: "toPeers", peers, bytes }),
    onChain(chain) {
      requests.setChain(chain);
      reportStatus();
      if (chain === null) say({ type: "closed" });
    },
    onDerived(derived) {
      requests.onDerived(derived);
      if (derived.blocks.length > 0) deps.onGrown?.();
    },
    onHungry(tableHeight) {
      const head = requests.head();
      if (head === null) reportStatus();
      say(head === null ? { type: "searched", tableHeight } : { type: "appended", tableHeight, head });
    },
  });
  const withoutChain = (text: string) => serveWithoutChain(text, deps.genesis, executor.status());
  const requests = createRequests({ ...deps, tableTip: () => tableTip, certified: executor }, withoutChain);
  const slices = createSlices(executor.step, reportStatus);

  function reportStatus(): void {
    const status = executor.status();
    const text = JSON.stringify(status);
    if (text !== toldStatus) say({ type: "status", status });
    toldStatus = text;
  }

  function take(message: ToWorker): void {
    if (message.type === "append") {
      tableTip = message.tableTip;
      executor.feed(message.blocks);
    } else if (message.type === "facts") executor.setFacts(message.facts);
    else if (message.type === "bindings") executor.setBindings(message.bindings);
    else if (message.type === "fromPeer") {
      executor.receive(message.peer, message.bytes);
      if (++peerMessages % PEER_MESSAGES_PER_RECEIPT === 0) say({ type: "taken" });
    } else return requests.take(message);
    slices.run();
  }

  say({ type: "started", address: signer.address });
  slices.run();
  const ticks = setInterval(() => void Promise.resolve().then(slices.run), TICK_MS);
  return {
    take,
    close() {
      clearInterval(ticks);
      slices.close();
      requests.setChain(null);
    },
  };
}

// Runs the steps of a worker's job in slices, so that the worker answers requests in between.

const SLICE_MS = 50;

/** @param step returns true if more work is left */
function createSlices(step: () => boolean, afterSlice: () => void) {
  let isPaused = false;
  let isClosed = false;
  /** An exception of the first slice is thrown. One of a later slice is an unhandled rejection, which ends the worker too. */
  function run(): void {
    if (isPaused || isClosed) return;
    // After an exception the flag stays set, so no step follows a failed one.
    isPaused = true;
    const untilMs = performance.now() + SLICE_MS;
    let hasMore = true;
    while (hasMore && !isClosed && performance.now() < untilMs) hasMore = step();
    isPaused = hasMore;
    afterSlice();
    if (hasMore)
      void sleep(0).then(() => {
        isPaused = false;
        run();
      });
  }
  return {
    run,
    close(): void {
      isClosed = true;
    },
  };
}

// The JSON-RPC server of a worker, for as long as one chain is open.

type Connection = ReturnType<Rpc["connect"]>;

interface RequestDeps extends Pick<RpcDeps, "storage" | "onDamage" | "extend"> {
  say(message: FromWorker): void;
  /** Called for the first request of each socket. */
  connect(rpc: Rpc, socket: number): Connection;
}

type Message = Extract<ToWorker, { type: "request" | "disconnect" | "getHeads" | "submitted" | "receipt" }>;

/** @param withoutChain answers while no chain is open */
function createRequests(deps: RequestDeps & Pick<RpcDeps, "tableTip" | "certified">, withoutChain: Rpc["handle"]) {
  const { say } = deps;
  const submissions = createCalls<readonly (string | null)[]>();
  const receipts = createCalls<unknown>();
  const sockets = new Map<number, Connection>();
  let open: { readonly chain: EvmChain; readonly rpc: Rpc } | null = null;
  let isCurrent = false;
  let client = "";
  let refusal: string | undefined;

  const rpcOf = (chain: EvmChain): Rpc =>
    createRpc({
      ...deps,
      chain,
      client: () => client,
      refusal: () => refusal,
      submit(list, sender) {
        const txs = list.map(({ payload, salt }) => ({ payload, salt, namespace: chain.genesis.params.namespace }));
        return submissions.ask((id) => say({ type: "submit", id, client: sender, txs }));
      },
      tableReceipt: (tableId) => receipts.ask((id) => say({ type: "getReceipt", id, tableId })),
      isCurrent: () => isCurrent,
    });

  function take(message: Message): void {
    switch (message.type) {
      case "request": {
        const { id, socket } = message;
        const respond = (text: string) => say({ type: "response", id, text });
        if (open === null) return void withoutChain(message.text).then(respond);
        isCurrent = message.isCurrent;
        client = message.client ?? "";
        refusal = message.refusal;
        if (socket !== null && !sockets.has(socket)) sockets.set(socket, deps.connect(open.rpc, socket));
        const handler = (socket !== null && sockets.get(socket)) || open.rpc;
        return void handler.handle(message.text).then(respond);
      }
      case "disconnect":
        sockets.get(message.socket)?.close();
        return void sockets.delete(message.socket);
      case "getHeads": {
        const heads = message.numbers.flatMap((number) => open?.chain.header(number) ?? []).map(headOf);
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

  return {
    take,
    head: () => open && headOf(open.chain.head()),
    onDerived: ((derived) => open?.rpc.onDerived(derived)) satisfies Rpc["onDerived"],
    setChain(chain: EvmChain | null): void {
      open?.rpc.close();
      sockets.clear();
      open = chain && { chain, rpc: rpcOf(chain) };
    },
  };
}

const headOf = ({ number, hash, stateRoot, tableHeight }: EvmHeader): EthereumHead => ({
  number,
  hash,
  stateRoot,
  tableHeight,
});
