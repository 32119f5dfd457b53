/** The events of one round, by their part in it. */
import type { TraceEvent } from "@/lib/trace/trace";

type Of<T extends TraceEvent["type"]> = Extract<TraceEvent, { type: T }>;

export interface RoundEvents {
  readonly all: readonly TraceEvent[];
  readonly entered: Of<"entered"> | undefined;
  readonly drawn: Of<"drawn"> | undefined;
  readonly proposed: Of<"proposed"> | undefined;
  /** An event that shows a refused message, a lie, or a leader that was not waited for. */
  readonly fault: TraceEvent | undefined;
  readonly attested: readonly Of<"counted">[];
  readonly votedFinal: readonly Of<"counted">[];
  readonly nullified: readonly Of<"counted">[];
}

export function eventsOf(events: readonly TraceEvent[], height: number, round: number): RoundEvents {
  const all = events.filter((event) => {
    const slot = event.type === "certified" ? event.certificate : event;
    return "round" in slot && slot.height === height && slot.round === round;
  });
  const find = <T extends TraceEvent["type"]>(type: T) => all.find((event): event is Of<T> => event.type === type);
  const counted = all.filter((event): event is Of<"counted"> => event.type === "counted");
  return {
    all,
    // A round that was entered again has a new clock (P14).
    entered: all.findLast((event): event is Of<"entered"> => event.type === "entered"),
    drawn: find("drawn"),
    proposed: find("proposed"),
    fault:
      find("accused") ??
      find("refused") ??
      find("skipped") ??
      all.find((event) => event.type === "message" && event.verified === false),
    attested: counted.filter(({ kind }) => kind === "attest"),
    votedFinal: counted.filter(({ kind }) => kind === "finality"),
    nullified: counted.filter(({ kind }) => kind === "nullify"),
  };
}
