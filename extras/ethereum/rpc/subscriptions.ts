/** `eth_subscribe`, for transports that can send notifications. */
import type { EvmBlock, EvmChain } from "@/extras/ethereum/chain/types";
import type { SignedTransaction } from "@/extras/ethereum/engine/types";
import { CODES, overLimit, RpcError, refused } from "./errors";
import { randomId } from "./filters";
import { formatHeader, formatTransaction } from "./format";
import { CONNECTION_SUBSCRIPTIONS_MAX, SUBSCRIPTIONS_MAX } from "./limits";
import { logsIn, parseLogQuery } from "./logs";
import { type Methods, parseFlag } from "./params";

/** The results that a subscription sends for each event. */
interface Topic {
  ofBlock?(block: EvmBlock): readonly unknown[];
  ofAccepted?(transaction: SignedTransaction): readonly unknown[];
}

interface Subscription {
  readonly topic: Topic;
  readonly send: (text: string) => void;
}

export function createSubscriptions(chain: EvmChain) {
  const all = new Map<unknown, Subscription>();

  function publish(resultsOf: (topic: Topic) => readonly unknown[] | undefined): void {
    for (const [subscription, { topic, send }] of all) {
      for (const result of resultsOf(topic) ?? []) {
        try {
          send(JSON.stringify({ jsonrpc: "2.0", method: "eth_subscription", params: { subscription, result } }));
        } catch {
          // A broken connection must not stop the derivation, or the notifications of other connections.
          all.delete(subscription);
          break;
        }
      }
    }
  }

  function connect(send: (text: string) => void): { readonly methods: Methods; close(): void } {
    const own = new Set<unknown>();
    let closed = false;
    return {
      methods: {
        eth_subscribe([name, options]) {
          if (closed) throw refused("the connection is closed");
          if (own.size >= CONNECTION_SUBSCRIPTIONS_MAX || all.size >= SUBSCRIPTIONS_MAX)
            throw overLimit(
              `too many subscriptions: ${CONNECTION_SUBSCRIPTIONS_MAX} for a connection, ${SUBSCRIPTIONS_MAX} in all`,
            );
          const id = randomId();
          all.set(id, { topic: parseTopic(chain, name, options), send });
          own.add(id);
          return id;
        },
        eth_unsubscribe([id]) {
          if (!own.delete(id)) throw refused("subscription not found");
          all.delete(id);
          return true;
        },
      },
      close() {
        closed = true;
        for (const id of own) all.delete(id);
      },
    };
  }

  return {
    connect,
    onBlock: (block: EvmBlock) => publish((topic) => topic.ofBlock?.(block)),
    onAccepted: (transaction: SignedTransaction) => publish((topic) => topic.ofAccepted?.(transaction)),
    close: () => all.clear(),
  };
}

function parseTopic(chain: EvmChain, name: unknown, options: unknown): Topic {
  switch (name) {
    case "newHeads":
      return { ofBlock: (block) => [formatHeader(block)] };
    case "logs": {
      const query = parseLogQuery(chain, options ?? {});
      const isInRange = ({ number }: EvmBlock) => number >= (query.from ?? 0) && number <= (query.to ?? number);
      return { ofBlock: (block) => (isInRange(block) ? logsIn(block, query) : []) };
    }
    case "newPendingTransactions": {
      const full = parseFlag(options, "fullTransactions");
      return { ofAccepted: (tx) => [full ? formatTransaction(tx, null) : tx.hash] };
    }
    default:
      throw new RpcError(CODES.unknownMethod, "no such subscription: want newHeads, logs or newPendingTransactions");
  }
}
