/** E17: what one run of a validator passes to the executor of its Ethereum chain: facts, and the messages of peers. */
import type { Bytes } from "@/lib/base/bytes";
import type { PeerId } from "@/lib/base/peer";
import { fullBucket, spend, type TokenBucket, type TokenRate, tokensAt } from "@/lib/base/tokenBucket";
import type { Neighbour, NodeState } from "@/lib/validator/machine/state/state";
import type { ToExecutor } from "@/lib/validator/port/port";
import { tableFactsOf } from "./tableFacts";
import type { Clock } from "./timers";

export interface ExecutorPort {
  /** Call after every input, and when the validator pauses or stops. */
  update(isRunning: boolean): void;
  /** Drops the message if the peer is on another network, or exceeds its rate. */
  receive(from: PeerId, bytes: Bytes): void;
}

/** The delay of facts that change often, such as the tip. */
const FACTS_MS = 250;
/** P23: an honest peer sends at most 128 votes at once, and about 24 requests or responses for pieces in a second. */
const MESSAGE_RATE: TokenRate = { burst: 256, perSecond: 128 };
/** 25 of the largest messages. */
const BYTE_RATE: TokenRate = { burst: 8 * 1024 * 1024, perSecond: 8 * 1024 * 1024 };

export function createExecutorPort(node: NodeState, clock: Clock, post: (report: ToExecutor) => void): ExecutorPort {
  const buckets = new WeakMap<Neighbour, Readonly<Record<"messages" | "bytes", TokenBucket>>>();
  /** The values whose change is reported at once. Comparing them is cheaper than computing the facts. */
  let urgent: readonly unknown[] = [];
  let told = "";
  let cancel: (() => void) | null = null;

  function emit(isRunning: boolean): void {
    cancel?.();
    cancel = null;
    const facts = { ...tableFactsOf(node), ...(!isRunning && { signingKey: null, peers: [] }) };
    const before = told;
    told = JSON.stringify(facts);
    if (told !== before) post({ type: "tableFacts", facts });
  }

  return {
    update(isRunning) {
      // P40: a chain with the first rules has no state certificates until it is amended.
      if (node.execution === undefined) return;
      const before = urgent;
      urgent = [isRunning, node.table, node.kept, node.core.seat, node.core.peers.size, node.execution?.hasCaughtUp];
      if (urgent.some((value, i) => value !== before[i])) emit(isRunning);
      else if (isRunning) cancel ??= clock.schedule(FACTS_MS, () => emit(true));
    },
    receive(from, bytes) {
      const peer = node.peers.get(from);
      if (peer?.network !== "ours" || node.execution === undefined) return;
      const nowMs = clock.now().monotonicMs;
      const left = buckets.get(peer) ?? { messages: fullBucket(), bytes: fullBucket() };
      buckets.set(peer, left);
      if (tokensAt(left.messages, MESSAGE_RATE, nowMs) < 1 || tokensAt(left.bytes, BYTE_RATE, nowMs) < bytes.length)
        return;
      spend(left.messages, MESSAGE_RATE, 1, nowMs);
      spend(left.bytes, BYTE_RATE, bytes.length, nowMs);
      post({ type: "fromExecutor", peer: peer.session ?? from, bytes });
    },
  };
}
