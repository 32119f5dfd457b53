/** The JSON-RPC server of the derived chain. It knows no transport: a host passes it the text of each request. */

import { keccak256 } from "ox/Hash";
import type { Hex } from "ox/Hex";
import { certificateCodec } from "@/extras/ethereum/certificates/format";
import { encodeHeader, FIXED_HEADER } from "@/extras/ethereum/chain/header";
import type { Derived, EvmBlock, EvmChain } from "@/extras/ethereum/chain/types";
import { Damage } from "@/extras/ethereum/engine/damage";
import type { Executor } from "@/extras/ethereum/executor/types";
import { PIECES_PER_REQUEST_MAX } from "@/extras/ethereum/snapshot/pieces";
import { present } from "@/lib/base/assert";
import { messageOf } from "@/lib/base/messageOf";
import { sleep } from "@/lib/base/sleep";
import { hasEnded } from "./bridgeEnded";
import { callMethods } from "./calls";
import { catchingUp, needsNewestBlock } from "./catchingUp";
import { CODES, RpcError, refused } from "./errors";
import { feeMethods } from "./fees";
import { createFilters } from "./filters";
import { formatReceipt, type Place } from "./format";
import { createFunds } from "./funds";
import { respond } from "./jsonRpc";
import { PENDING_RECEIPT_MS, SYNC_WAIT_MS_DEFAULT, SYNC_WAIT_MS_MAX } from "./limits";
import {
  bytesOf,
  hexOf,
  isAbsent,
  type Methods,
  parseCount,
  parseData,
  parseHash,
  parseList,
  quantity,
} from "./params";
import { openPool, type Pool, type PoolDeps } from "./pool";
import { accountMethods, blockMethods, nodeMethods, type TableReader } from "./reads";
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

type CertifiedStates = Pick<Executor, "certificate" | "pieces">;

/** The methods that give a client the newest certified state (E17) and its snapshot (E18), which the client checks, and the state of the bridge. */
const certifiedMethods = (chain: EvmChain, states: CertifiedStates): Methods => ({
  roundtable_getCertificate() {
    const certificate = states.certificate();
    if (certificate === null) return null;
    const { tableHeight, blockNumber, blockHash, stateRoot } = certificate.state;
    return {
      certificate: hexOf(certificateCodec.encode(certificate)),
      header: encodeHeader(present(chain.header(blockNumber), "the certified block"), FIXED_HEADER),
      tableHeight: quantity(tableHeight),
      blockNumber: quantity(blockNumber),
      blockHash,
      stateRoot,
      signers: certificate.votes.map(({ signingKey }) => signingKey),
    };
  },
  roundtable_getBridge: () => chain.bridge(),
  roundtable_getPieces([tableHeight, list]) {
    const keys = parseList(list, "keys", PIECES_PER_REQUEST_MAX).map((key) => bytesOf(parseData(key, "keys")));
    return states.pieces(parseCount(tableHeight, "tableHeight"), keys).map(hexOf);
  },
});

/** The methods that send a transaction, and the requests that wait for their receipt (EIP-7966). */
function sendingMethods(pool: Pool, waiters: ReturnType<typeof createWaiters>): Methods {
  const send = (raw: unknown) => pool.add(bytesOf(parseData(raw, "transaction")));
  return {
    eth_sendRawTransaction: ([raw]) => send(raw),
    async eth_sendRawTransactionSync([raw, timeout]) {
      const waitMs = (isAbsent(timeout) ? 0 : parseCount(timeout, "timeout")) || SYNC_WAIT_MS_DEFAULT;
      const stored = send(raw);
      // The wait begins at once, because the pool can drop the transaction before `stored` resolves.
      const hash = keccak256(parseData(raw, "transaction"));
      const outcome = Promise.all([stored, waiters.wait(hash, Math.min(waitMs, SYNC_WAIT_MS_MAX))]);
      stored.catch((error: unknown) => waiters.onDropped(hash, messageOf(error)));
      return formatReceipt((await outcome)[1]);
    },
  };
}

/** Only a request that has added a transaction to the pool waits, so the pool's limits also bound the waiters. */
function createWaiters() {
  const waiters = new Map<Hex, (outcome: Place | RpcError) => void>();
  let closed = false;
  /** The pool keeps the transaction, so the client gets the same code as after a timeout. */
  const closing = (hash: Hex) =>
    new RpcError(CODES.notExecutedYet, "the server is closing before the transaction was processed", hash);
  return {
    wait: (hash: Hex, waitMs: number) =>
      new Promise<Place>((resolve, reject) => {
        if (closed) return reject(refused("the server is closing"));
        waiters.get(hash)?.(refused("the transaction was replaced"));
        const message = `The transaction was added to the transaction pool but wasn't processed in ${waitMs}ms`;
        const timer = setTimeout(() => settle(new RpcError(CODES.notExecutedYet, message, hash)), waitMs);
        function settle(outcome: Place | RpcError): void {
          clearTimeout(timer);
          waiters.delete(hash);
          if (outcome instanceof RpcError) reject(outcome);
          else resolve(outcome);
        }
        waiters.set(hash, settle);
      }),
    onBlock(block: EvmBlock): void {
      for (const [index, { hash }] of block.transactions.entries()) waiters.get(hash)?.({ block, index });
    },
    onDropped: (hash: Hex, reason: string) => waiters.get(hash)?.(refused(reason)),
    close(): void {
      closed = true;
      for (const [hash, settle] of waiters) settle(closing(hash));
    },
  };
}
