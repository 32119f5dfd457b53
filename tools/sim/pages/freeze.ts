/** Turns a simulated node's pause into a freeze by the browser, which leaves nothing in the trace but a gap. */
import type { TraceEvent } from "@/lib/trace/trace";
import type { Lag } from "./lag";

/**
 * The events that a frozen tab records instead of this one.
 * @param lag with the event already followed
 */
export function asFrozen(event: TraceEvent, { isPaused, wokeAt }: Lag): readonly TraceEvent[] {
  if (isPaused) return [];
  // The browser holds the messages of a frozen tab, so they seem to arrive when it wakes.
  return [event.type === "message" && (event.recvAt ?? wokeAt) < wokeAt ? { ...event, recvAt: wokeAt } : event];
}
