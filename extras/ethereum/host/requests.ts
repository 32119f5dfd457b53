/** The JSON-RPC server of a worker, for as long as one chain is open. */

import type { EvmChain, EvmHeader } from "@/extras/ethereum/chain/types";
import { createRpc, type Rpc, type RpcDeps } from "@/extras/ethereum/rpc/rpc";
import { unreachable } from "@/lib/base/assert";
import { createCalls } from "@/lib/base/calls";
import type { EthereumHead, FromWorker, ToWorker } from "./messages";

type Connection = ReturnType<Rpc["connect"]>;

export interface RequestDeps extends Pick<RpcDeps, "storage" | "onDamage" | "extend"> {
  say(message: FromWorker): void;
  /** Called for the first request of each socket. */
  connect(rpc: Rpc, socket: number): Connection;
}

type Message = Extract<ToWorker, { type: "request" | "disconnect" | "getHeads" | "submitted" | "receipt" }>;

/** @param withoutChain answers while no chain is open */
export function createRequests(
  deps: RequestDeps & Pick<RpcDeps, "tableTip" | "certified">,
  withoutChain: Rpc["handle"],
) {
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
