/**
 * The types of the trace: what happened, event by event, as one validator saw it. Every view is computed from these events
 * alone: the live view is the newest state, and an earlier one is a replay up to `seq`. The events themselves are declared
 * in traceEvents.ts. This file has no code of that table, so that a worker that only reports events does not load it.
 */
import type { TraceEvent, TraceFact } from "./traceEvents";

export type { AgendaView, RequestView, StuckView } from "./agenda";
export type { RoundFact, TraceEvent, TraceFact } from "./traceEvents";
export type {
  AwayView,
  BlockSummary,
  Mode,
  ObserverReason,
  PastSetView,
  StandInView,
  TableView,
  TxStatus,
  ValidatorView,
} from "./traceParts";

/** The event of that type. */
export type EventOf<T extends TraceFact["type"]> = Extract<TraceEvent, { readonly type: T }>;
export type MessageFact = Extract<TraceFact, { readonly type: "message" }>;

/** Transaction ids listed in one event or block summary. */
export const SUMMARY_TX_IDS_MAX = 64;
