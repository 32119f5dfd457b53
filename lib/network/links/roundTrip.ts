/**
 * How quickly the other machine answers, as ICE measures it: in a thread that no page keeps busy, while a hidden or busy
 * page answers pings late. A message to a near neighbour costs more time at both ends than its way takes (P35).
 */
import type { After } from "./drain";

/** Within a machine it takes a few ms, and within a house. */
export const NEAR_MS = 10;

/** ICE asks every few seconds. On a busy machine some of the answers take longer, and the quickest one counts. */
const POLL_MS = 5_000;
const POLLS = 6;

export interface RoundTrip {
  /** The shortest so far; null before the first. */
  readonly leastMs: number | null;
}

/** What is used of an RTCPeerConnection and its statistics. */
interface Connection {
  getStats(): Promise<Report>;
}
interface Report {
  forEach(run: (each: Stats) => void): void;
}
interface Stats {
  readonly type: string;
  readonly nominated?: boolean;
  /** Seconds. */
  readonly currentRoundTripTime?: number | undefined;
}

export function watchRoundTrip(connection: Connection, after: After, isOver: () => boolean): RoundTrip {
  const trip: { leastMs: number | null } = { leastMs: null };
  async function look(left: number): Promise<void> {
    if (isOver()) return;
    const nowMs = roundTripIn(await connection.getStats());
    if (nowMs !== null) trip.leastMs = Math.min(nowMs, trip.leastMs ?? nowMs);
    if (left > 1 && (trip.leastMs ?? Number.POSITIVE_INFINITY) > NEAR_MS)
      after(POLL_MS, () => void look(left - 1).catch(giveUp));
  }
  look(POLLS).catch(giveUp);
  return trip;
}

/** The connection was closed meanwhile. */
const giveUp = (): void => undefined;

function roundTripIn(report: Report): number | null {
  let seconds: number | null = null;
  report.forEach((each) => {
    if (each.type === "candidate-pair" && each.nominated) seconds = each.currentRoundTripTime ?? null;
  });
  return seconds === null ? null : 1_000 * seconds;
}
