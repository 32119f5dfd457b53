/**
 * Chooses a moment in each of several traces, so that no trace shows a message that its sender's trace has not yet sent. It uses
 * only the order of events, and no clock (Chandy and Lamport's consistent cut).
 */
import type { TraceEvent } from "@/lib/trace/trace";

/** For each trace, the last event that it shows; null if the trace is not displayed. */
export type Cut = readonly (number | null)[];

export interface SeatTrace {
  readonly seat: number | null;
  readonly events: readonly TraceEvent[];
}

interface Place {
  /** The index of a trace. */
  readonly trace: number;
  readonly seq: number;
}

export interface Delivery {
  readonly sent: Place;
  readonly shown: Place;
}

/** The messages whose sending and arrival are both among these events. */
export function deliveriesIn(traces: readonly SeatTrace[]): readonly Delivery[] {
  const origins = new Map<string, Place>();
  for (const [trace, { seat, events }] of traces.entries()) {
    // A transaction may be submitted again at a validator that has already received it.
    const known = new Set<string>();
    for (const event of events) {
      for (const key of sentBy(seat, event))
        if (!known.has(key) && !origins.has(key)) origins.set(key, { trace, seq: event.seq });
      for (const { key } of shownBy(event)) known.add(key);
    }
  }
  return traces.flatMap(({ events }, trace) =>
    events.flatMap((event) =>
      shownBy(event).flatMap(({ key }) => {
        const sent = origins.get(key);
        return sent === undefined || sent.trace === trace ? [] : [{ sent, shown: { trace, seq: event.seq } }];
      }),
    ),
  );
}

/** The earliest consistent cut from this one on: senders move forward. */
export const withSenders = (cut: Cut, deliveries: readonly Delivery[]): Cut =>
  repair(cut, deliveries, ({ sent }) => sent);

/** The latest consistent cut up to this one: receivers move back. */
export const withoutUnsent = (cut: Cut, deliveries: readonly Delivery[]): Cut =>
  repair(cut, deliveries, ({ shown }) => ({ trace: shown.trace, seq: shown.seq - 1 }));

/** The later moment of each trace. The result is consistent if both cuts are. */
export const laterOf = (one: Cut, other: Cut): Cut =>
  one.map((seq, trace) => (seq === null ? null : Math.max(seq, other[trace] ?? seq)));

/** It ends, because `move` moves every trace in the same direction. */
function repair(given: Cut, deliveries: readonly Delivery[], move: (broken: Delivery) => Place): Cut {
  const cut = [...given];
  const isBroken = ({ sent, shown }: Delivery): boolean =>
    shown.seq <= (cut[shown.trace] ?? 0) && sent.seq > (cut[sent.trace] ?? sent.seq);
  for (let broken = deliveries.find(isBroken); broken !== undefined; broken = deliveries.find(isBroken)) {
    const { trace, seq } = move(broken);
    cut[trace] = seq;
  }
  return cut;
}

interface Message {
  readonly key: string;
  /** Null for a transaction, which does not name the validator at which it entered. */
  readonly seat: number | null;
}

const signed = (kind: string, height: number | null, round: number | null, seat: number | null): Message => ({
  key: `${kind} ${height}/${round} ${seat}`,
  seat,
});

/** The messages that a page displays after this event. */
function shownBy(event: TraceEvent): readonly Message[] {
  switch (event.type) {
    case "drawn":
      return [signed("commitment", event.height, event.round, event.committer)];
    case "proposed":
      return [signed("proposal", event.height, event.round, event.proposer)];
    case "counted":
      return [signed(event.kind, event.height, event.round, event.seat)];
    case "certified": {
      const { type, height, round, signers } = event.certificate;
      return signers.map((seat) => signed(type, height, round, seat));
    }
    case "final": {
      const { height, finalRound, signers } = event.block;
      return (signers ?? []).map((seat) => signed("finality", height, finalRound, seat));
    }
    case "pooled":
      return event.own ? [] : event.ids.map((key) => ({ key, seat: null }));
    default:
      return [];
  }
}

/** A validator records its own message when it sends it, except an early commitment, which it records in its round (P5). */
function sentBy(seat: number | null, event: TraceEvent): readonly string[] {
  if (event.type === "pooled") return event.own ? event.ids : [];
  if (event.type === "message" && event.direction === "out" && event.of === "commitment")
    return [signed("commitment", event.height, event.round, seat).key];
  return shownBy(event).flatMap((it) => (it.seat === seat ? [it.key] : []));
}
