/** The JSON-RPC server of the derived chain. It knows no transport: a host passes it the text of each request. */

import type { Derived } from "@/extras/ethereum/chain/types";
import { Damage } from "@/extras/ethereum/engine/damage";
import { sleep } from "@/lib/base/sleep";
import { callMethods } from "./calls";
import { catchingUp, needsNewestBlock } from "./catchingUp";
import { type CertifiedStates, certifiedMethods } from "./certified";
import { hasEnded } from "./ended";
import { CODES, RpcError, refused } from "./errors";
import { feeMethods } from "./fees";
import { createFilters } from "./filters";
import { createFunds } from "./funds";
import { respond } from "./jsonRpc";
import { PENDING_RECEIPT_MS } from "./limits";
import { type Methods, parseHash } from "./params";
import { openPool, type Pool, type PoolDeps } from "./pool";
import { accountMethods, blockMethods, nodeMethods, type TableReader } from "./reads";
import { createWaiters, sendingMethods } from "./sending";
import { createSubscriptions } from "./subscriptions";
import { toolMethods } from "./tools";
import { witnessMethods } from "./witness";

export interface RpcDeps extends PoolDeps, TableReader {
  /** A request has found the storage damaged. The client gets an internal error. */
  onDamage(damage: Damage): void;
  /** Absent where no executor runs the chain. */
  readonly certified?: CertifiedStates;
  /** Adds and replaces methods, as a devnet does. */
  readonly extend?: ((server: Extended) => Extension) | undefined;
}

export interface Extended extends PoolDeps {
  readonly pool: Pool;
  readonly methods: Methods;
}

export interface Extension {
  readonly methods: Methods;
  /** Called after the pool has taken the same result. */
  onDerived(derived: Derived): void;
  close(): void;
}

export interface Rpc {
  /** One HTTP body: a request or a batch. Never rejects; "" if there is nothing to answer. */
  handle(text: string): Promise<string>;
  /** A WebSocket, or a tab's provider: `send` gets the notifications of its subscriptions. */
  connect(
    send: (text: string) => void,
    options?: { readonly delaysReceipts: boolean },
  ): { handle(text: string): Promise<string>; close(): void };
  /** The host calls this after each `chain.append`. */
  onDerived(derived: Derived): void;
  close(): void;
}

/** Resubmits the transactions that an earlier server left in the storage. */
export function createRpc(deps: RpcDeps): Rpc {
  const { chain } = deps;
  const filters = createFilters(chain);
  const subscriptions = createSubscriptions(chain);
  const waiters = createWaiters();
  const funds = createFunds(deps);
  const pool = openPool(deps, {
    accepted(transaction) {
      filters.onAccepted(transaction.hash);
      subscriptions.onAccepted(transaction);
    },
    dropped: waiters.onDropped,
  });
  const shared: Methods = {
    ...nodeMethods(chain, deps),
    ...blockMethods(chain, pool),
    ...accountMethods(chain, pool),
    ...feeMethods(chain),
    ...callMethods(chain, pool),
    ...toolMethods(chain, pool),
    ...sendingMethods(pool, waiters),
    ...(deps.certified && certifiedMethods(chain, deps.certified)),
    ...witnessMethods(chain),
    ...filters.methods,
    ...funds.methods,
  };
  const extension = deps.extend?.({ ...deps, pool, methods: shared });
  let closed = false;

  function lookup(own: Methods, name: string) {
    if (closed) throw refused("the server is closing");
    const method = [own, extension?.methods ?? {}, shared].find((methods) => Object.hasOwn(methods, name))?.[name];
    // A chain that has ended has its last block, even if no validator is left to catch up with.
    if (method === undefined || deps.isCurrent() || hasEnded(chain)) return method;
    return (params: readonly unknown[]) => {
      if (needsNewestBlock({ method: name, params }, chain.head().number)) throw catchingUp();
      return method(params);
    };
  }

  const handler = (own: Methods) => (text: string) =>
    respond(
      text,
      (name) => lookup(own, name),
      (error) => error instanceof Damage && deps.onDamage(error),
    );

  /**
   * ethers caches a missing receipt for 250 ms, and asks again only when it is told of a block. If the transaction's block
   * comes within that time, and the chain is then idle, ethers waits forever. A late response outlasts the cache.
   */
  function eth_getTransactionReceipt(params: readonly unknown[]): unknown {
    const read = () => lookup({}, "eth_getTransactionReceipt")?.(params);
    if (pool.get(parseHash(params[0])) === undefined) return read();
    return sleep(PENDING_RECEIPT_MS).then(read);
  }

  return {
    handle: handler({ eth_subscribe: needsConnection, eth_unsubscribe: needsConnection }),
    connect(send, options) {
      const { methods, close } = subscriptions.connect(send);
      return { handle: handler({ ...methods, ...(options?.delaysReceipts && { eth_getTransactionReceipt }) }), close };
    },
    onDerived(derived) {
      if (closed) return;
      for (const block of derived.blocks) {
        waiters.onBlock(block);
        subscriptions.onBlock(block);
      }
      pool.onDerived(derived);
      funds.onDerived(derived);
      extension?.onDerived(derived);
    },
    close() {
      closed = true;
      pool.close();
      waiters.close();
      funds.close();
      subscriptions.close();
      extension?.close();
    },
  };
}

function needsConnection(): never {
  throw new RpcError(CODES.unknownMethod, "notifications not supported");
}
