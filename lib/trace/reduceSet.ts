/** P28: another set of validators takes over. What is known of a seat stays with its owner, not with its number. */
import { validateParams } from "@/lib/protocol/chain/params";
import type { ActiveFault } from "./fault";
import { movedSeat, tableAfter } from "./seating";
import type { TraceEvent } from "./trace";
import { EMPTY_SEAT, type View } from "./view";

export function changeSeats(view: View, event: Extract<TraceEvent, { type: "seated" }>): Partial<View> {
  const { from, seat, validators, peers, params } = event;
  const { table, seats, past, seatedFrom } = view;
  const n = validators.length;
  // An event from a file may name a set that no table can have.
  if (table === null || n < 1 || validateParams(params ?? table.params, n) !== undefined) return {};
  // P44: a new set has no silent leaders.
  const heard = seats.map(({ silence: _, ...rest }) => rest);
  const before = new Map(table.validators.map(({ signingKey }, i) => [signingKey, heard[i]]));
  const seatOf = new Map(peers.map((it) => [it.peer, it.seat]));
  return {
    table: tableAfter(table, event),
    seat,
    seats: validators.map(({ signingKey }) => before.get(signingKey) ?? EMPTY_SEAT),
    past: [...past, { from: seatedFrom, validators: table.validators }],
    seatedFrom: from,
    ...(params?.sealedMax && !table.params.sealedMax && { sealedFrom: from }),
    faults: view.faults.flatMap((fault) => {
      const moved = movedSeat(table, fault.seat, event);
      return moved === null ? [] : [{ ...fault, seat: moved }];
    }),
    standIns: [],
    away: [],
    peers: view.peers.map((it) => ({ ...it, seat: seatOf.get(it.peer) ?? null })),
  };
}

/** The stored blocks were counted before their sets were known, so the counts for earlier sets are dropped. */
export function learnSets(view: View, { past, from }: Extract<TraceEvent, { type: "sets" }>): Partial<View> {
  if (from === view.seatedFrom) return { past };
  const kept = view.blocks.filter(({ height }) => height >= from).length;
  const seats = view.seats.map((it) => ({ ...it, recent: kept === 0 ? [] : it.recent.slice(-kept) }));
  return { past, seatedFrom: from, seats };
}

/** The end of a fault names the seat at which it began, and its validator may have moved since. */
export function withoutHealed(
  { faults, past, table }: View,
  { id, seat }: Pick<ActiveFault, "id" | "seat">,
): View["faults"] {
  const seats = [seat, ...past.map((set) => movedSeat(set, seat, table)).reverse()];
  const [healed] = seats.flatMap((at) => faults.filter((it) => it.id === id && it.seat === at));
  return faults.filter((it) => it !== healed);
}
