/** The loop of a chain's worker: gives the executor its clock, its key and the client's messages, and serves JSON-RPC. */

import { createStateSigner, createVoteCheck } from "@/extras/ethereum/certificates/signatures";
import type { LoadedGenesis } from "@/extras/ethereum/chain/types";
import { engineRecover } from "@/extras/ethereum/executor/engineRecover";
import { createExecutor } from "@/extras/ethereum/executor/executor";
import { type ExecutorDeps, TICK_MS } from "@/extras/ethereum/executor/types";
import { serveWithoutChain } from "@/extras/ethereum/rpc/withoutChain";
import { PEER_MESSAGES_PER_RECEIPT, type ToWorker } from "./messages";
import { createRequests, type RequestDeps } from "./requests";
import { createSlices } from "./slices";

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
