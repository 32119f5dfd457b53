/** Makes the events of a validator that was restarted after a crash look like those of a single run. */

import type { Emit, HeadlessEvent } from "@/extras/headless/events";
import { createSerialQueue } from "@/lib/base/serialQueue";
import { roundInEra } from "@/lib/protocol/chain/era";
import type { Height } from "@/lib/protocol/chain/ids";
import type { BlockDetail } from "@/lib/protocol/chain/proof";
import { SUMMARY_TX_IDS_MAX } from "@/lib/trace/trace";
import type { SessionApi } from "@/lib/validator/session/api";

export interface Continuity {
  /** The last block that was reported; null if there was none. */
  readonly height: Height | null;
  /** Passes an event on, unless an earlier run has reported it. */
  readonly take: Emit;
  /** Reports that the crashed run's links are down. */
  crashed(): void;
}

/** The events that a run reports once, at its start. */
const ONCE: readonly HeadlessEvent["event"][] = ["joined", "sealed", "table"];

/** The supervisor's part. */
export function createContinuity(emit: Emit): Continuity {
  const reported = new Set<HeadlessEvent["event"]>();
  let earlier: ReadonlySet<HeadlessEvent["event"]> = new Set();
  const links = new Map<string, Extract<HeadlessEvent, { event: "peer-up" }>>();
  let height: Height | null = null;
  return {
    get height() {
      return height;
    },
    take(event) {
      if (earlier.has(event.event)) return;
      if (ONCE.includes(event.event)) reported.add(event.event);
      if (event.event === "block") {
        // A block is reported before it is stored, so after a crash it may be reported again.
        if (height !== null && event.height <= height) return;
        height = event.height;
      } else if (event.event === "peer-up") links.set(event.peer, event);
      else if (event.event === "peer-down") links.delete(event.peer);
      emit(event);
    },
    crashed() {
      earlier = new Set(reported);
      for (const link of links.values())
        emit({ ...link, event: "peer-down", code: "closed", detail: "this validator has crashed" });
      links.clear();
    },
  };
}

/**
 * A longer gap was not caused by the crash: the validator skipped those blocks to catch up, and does not report them.
 */
const GAP_MAX = 1_024;

/**
 * The restarted validator's part: reports the blocks that the crashed run had stored but not yet reported. The returned
 * function resolves once it has passed the event on.
 * @param reported the last block that was reported; null if there is no gap to fill
 */
export function fillingGap(
  reported: Height | null,
  api: () => Pick<SessionApi, "block" | "view"> | undefined,
  emit: Emit,
): (event: HeadlessEvent) => Promise<void> {
  if (reported === null) return async (event) => emit(event);
  const inTurn = createSerialQueue();
  let next = reported + 1;
  let isFilled = false;
  return (event) => {
    const until = event.event === "block" ? event.height : (api()?.view().tip.height ?? 0) + 1;
    return inTurn(async () => {
      for (; !isFilled && next < until && until - next <= GAP_MAX; next++) {
        // The validator may not have started yet. The next event tries again.
        const block = await api()
          ?.block(next)
          .catch(() => null);
        if (!block) break;
        emit(eventOf(block));
      }
      isFilled ||= event.event === "block";
      emit(event);
    });
  };
}

const eventOf = ({ header, blockId, txIds, certificate }: BlockDetail): HeadlessEvent => ({
  event: "block",
  height: header.height,
  id: blockId,
  round: certificate && roundInEra(certificate.round),
  proposer: header.proposer,
  txCount: header.txCount,
  logSize: header.logSize,
  txIds: txIds.slice(0, SUMMARY_TX_IDS_MAX),
  // The store does not say whether the votes were verified here.
  signers: null,
});
