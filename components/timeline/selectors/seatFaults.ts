/**
 * Follows, event by event, which seats this tab has no link to and which have an injected fault. A new link may come up
 * before the old one closes, so a seat is out of reach only when its last link is down. A seat may have several faults,
 * and each ends separately.
 */
import type { TraceEvent } from "@/lib/trace/trace";

type Of<T extends TraceEvent["type"]> = Extract<TraceEvent, { type: T }>;

export interface SeatFaults {
  readonly take: (event: TraceEvent) => void;
  /** The event that closed the last link to that seat; undefined while there is a link, or if nothing is known. */
  readonly lost: (seat: number) => Of<"peerDown"> | undefined;
  /** Its active faults, in the order in which they began. */
  readonly faults: (seat: number) => readonly Of<"fault">[];
}

/** The events may start in the middle of a session: links and faults from before are known only from their end. */
export function createSeatFaults(): SeatFaults {
  /** The seat at the other end of each link that is up. */
  const linked = new Map<string, number>();
  const lost = new Map<number, Of<"peerDown">>();
  const faults = new Map<string, Of<"fault">>();

  function onDown(event: Of<"peerDown">, seat: number): void {
    linked.delete(event.peer);
    // The link that replaced it is up, even if that was before these events.
    if (event.code !== "replaced" && ![...linked.values()].includes(seat)) lost.set(seat, event);
  }

  /** P28: the seats may have other owners from now on. */
  function onSeated({ peers }: Of<"seated">): void {
    for (const known of [linked, lost, faults]) known.clear();
    for (const { peer, seat } of peers) if (seat !== null) linked.set(peer, seat);
  }

  return {
    take(event) {
      if (event.type === "fault") faults.set(`${event.seat}/${event.id}`, event);
      else if (event.type === "healed") faults.delete(`${event.seat}/${event.id}`);
      else if (event.type === "seated") onSeated(event);
      // A new session of the validator reports its links again.
      else if (event.type === "began") linked.clear();
      else if (event.type === "peerDown" && event.seat !== null) onDown(event, event.seat);
      else if (event.type === "peerUp" && event.seat !== null) {
        linked.set(event.peer, event.seat);
        lost.delete(event.seat);
      }
    },
    lost: (seat) => lost.get(seat),
    faults: (seat) => [...faults.values()].filter((fault) => fault.seat === seat),
  };
}
