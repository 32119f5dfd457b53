/** How long the phases of decided rounds took, as this tab saw them. */
import { upperMedian } from "@/lib/base/statistics";
import type { TraceEvent } from "@/lib/trace/trace";

export const TIMED_PHASES = ["commit", "propose", "attest", "finalize"] as const;
export type TimedPhase = (typeof TIMED_PHASES)[number];

export interface PhaseTimes {
  /** Milliseconds; null before the first round whose whole course was seen. */
  readonly medianMs: Readonly<Record<TimedPhase, number | null>>;
  /** Rounds that were measured. */
  readonly rounds: number;
}

/** The newest rounds that are measured. */
const ROUNDS_MAX = 50;

/** The times at which a round reached the end of its phases. */
interface Course {
  entered?: number;
  drawn?: number;
  proposed?: number;
  attested?: number;
}

/** @param events oldest first @param untilSeq those after it have not happened yet at the displayed moment */
export function phaseTimes(events: readonly TraceEvent[], untilSeq: number): PhaseTimes {
  const courses = new Map<string, Course>();
  const took: Record<TimedPhase, number[]> = { commit: [], propose: [], attest: [], finalize: [] };
  const reach = (height: number, round: number, what: keyof Course, at: number): void => {
    const key = `${height}.${round}`;
    const course = courses.get(key) ?? {};
    courses.set(key, { ...course, [what]: course[what] ?? at });
  };
  for (const event of events) {
    if (event.seq > untilSeq) break;
    if (event.type === "entered") reach(event.height, event.round, "entered", event.at);
    else if (event.type === "drawn") reach(event.height, event.round, "drawn", event.at);
    else if (event.type === "proposed") reach(event.height, event.round, "proposed", event.at);
    else if (event.type === "certified" && event.certificate.type === "attest")
      reach(event.certificate.height, event.certificate.round, "attested", event.at);
    else if (event.type === "final") {
      const { height, finalRound } = event.block;
      add(took, courses.get(`${height}.${finalRound}`), event.at);
      courses.clear();
    }
  }
  const medianMs = Object.fromEntries(
    TIMED_PHASES.map((phase) => [phase, upperMedian(took[phase].slice(-ROUNDS_MAX))]),
  );
  return { medianMs: medianMs as PhaseTimes["medianMs"], rounds: Math.min(ROUNDS_MAX, took.commit.length) };
}

function add(took: Readonly<Record<TimedPhase, number[]>>, course: Course | undefined, finalAt: number): void {
  const { entered, drawn, proposed, attested } = course ?? {};
  if (entered === undefined || drawn === undefined || proposed === undefined || attested === undefined) return;
  // A message may overtake the one before it: such a phase took no time here.
  const ends = [drawn, proposed, attested, finalAt];
  let from = entered;
  for (const [at, phase] of TIMED_PHASES.entries()) {
    const to = Math.max(from, ends[at] as number);
    took[phase].push(to - from);
    from = to;
  }
}
