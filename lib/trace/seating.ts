/** P28: a seat's number means something only within one validator set. These functions follow a validator across sets. */

import type { Seat } from "@/lib/protocol/chain/ids";
import { faultyMax, quorum } from "@/lib/protocol/chain/quorum";
import type { TableView, TraceEvent } from "./trace";
import type { View } from "./view";

type Seating = Pick<TableView, "validators"> | null;

/** The seat in `to` of the validator that has `seat` in `from`, or null if it has none. An unknown set moves nobody. */
export function movedSeat(from: Seating, seat: Seat, to: Seating): Seat | null {
  if (from === null || to === null || from.validators === to.validators) return seat;
  return seatOfKey(to, from.validators[seat]?.signingKey);
}

export function seatOfKey(seating: Seating, signingKey: string | undefined): Seat | null {
  const seat = seating?.validators.findIndex((it) => it.signingKey === signingKey) ?? -1;
  return seat < 0 ? null : seat;
}

/** The table to which the seats of this event and of the following ones refer. */
export function tableAfter(table: TableView | null, event: TraceEvent): TableView | null {
  if (event.type === "began") return event.table;
  if (event.type !== "seated" || table === null || event.validators.length === 0) return table;
  const { validators, params } = event;
  const n = validators.length;
  return { ...table, params: params ?? table.params, n, f: faultyMax(n), q: quorum(n), validators };
}

/** P28: a paused validator misses changes of the set, so the seat in its `own` view may be another validator's by now. */
export const seatSeenBy = (host: View, own: View): Seat | null =>
  own.seat === null || own.seatedFrom === host.seatedFrom ? own.seat : movedSeat(own.table, own.seat, host.table);
