/**
 * Messages that are drawn as they move from seat to seat. However fast a message was, it is drawn for FLIGHT_MS. Only
 * messages on this tab's own links are known. A link with many messages a second gets one mark with a count instead.
 */
import type { TraceEvent } from "@/lib/trace/trace";

export type FlightKind = "commit" | "propose" | "attest" | "finality" | "nullify" | "transactions" | "other";

export interface Flight {
  readonly kind: FlightKind;
  readonly from: number;
  readonly to: number;
  /** Milliseconds on the page's monotonic clock. */
  readonly startMs: number;
  /** Messages that this mark stands for. */
  count: number;
}

/** How long a message is drawn: long enough for the eye to follow. */
export const FLIGHT_MS = 420;
/** Messages a second on one link, above which they are merged. */
const MERGE_ABOVE_PER_S = 30;
/** Messages within this time are merged. */
const MERGE_MS = 250;
/** Messages drawn at once. */
const FLIGHTS_MAX = 120;

/** A message between seats that leaves now. */
export type Departure = Pick<Flight, "kind" | "from" | "to">;

export interface Flights {
  take(departures: readonly Departure[], nowMs: number): void;
  /** Those that still move. */
  current(nowMs: number): readonly Flight[];
  clear(): void;
}

export function createFlights(): Flights {
  let flights: Flight[] = [];
  const edges = new Map<string, { recent: number[]; merged: Flight | null }>();

  function add(kind: FlightKind, from: number, to: number, nowMs: number): void {
    const key = `${from} ${to}`;
    const edge = edges.get(key) ?? { recent: [], merged: null };
    edges.set(key, edge);
    edge.recent = [...edge.recent.filter((ms) => ms > nowMs - 1_000), nowMs].slice(-MERGE_ABOVE_PER_S - 1);
    const isBusy = edge.recent.length > MERGE_ABOVE_PER_S;
    if (isBusy && edge.merged !== null && nowMs < edge.merged.startMs + MERGE_MS) {
      edge.merged.count++;
      return;
    }
    const flight: Flight = { kind: isBusy ? "other" : kind, from, to, startMs: nowMs, count: 1 };
    edge.merged = isBusy ? flight : null;
    flights = [...flights, flight].slice(-FLIGHTS_MAX);
  }

  return {
    take(departures, nowMs) {
      for (const { kind, from, to } of departures) add(kind, from, to, nowMs);
    },
    current(nowMs) {
      flights = flights.filter(({ startMs }) => nowMs < startMs + FLIGHT_MS);
      return flights;
    },
    clear() {
      flights = [];
      edges.clear();
    },
  };
}

/** The messages between seats among these events. */
export const departuresOf = (events: readonly TraceEvent[]): readonly Departure[] =>
  events.flatMap((event) => {
    if (event.type !== "message" || event.from === null || event.to === null) return [];
    const kind = kindOf(event.kind, event.of);
    return kind === null ? [] : [{ kind, from: event.from, to: event.to }];
  });

/** How a message is drawn; null for messages that only keep links and pools in sync. */
function kindOf(kind: string, of: string): FlightKind | null {
  switch (kind) {
    case "commitment":
      return "commit";
    case "proposal":
      return "propose";
    case "vote":
      return of === "attest" || of === "finality" || of === "nullify" ? of : "other";
    case "certificate":
      return "other";
    case "transactions":
      return "transactions";
    default:
      return null;
  }
}
