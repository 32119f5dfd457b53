/**
 * Limits a devnet's lying validators to f, the most that the protocol tolerates. A validator still counts after its lie has
 * ended, until it has voted at a later height. Before that, its false messages could meet those of the next liar, and
 * evidence against itself may keep it from voting (P17).
 */
import type { Seat } from "@/lib/protocol/chain/ids";
import type { ActiveFault, Fault } from "@/lib/trace/fault";
import type { View } from "@/lib/trace/view";

export interface Liars {
  /** Call when a fault has ended. */
  ended(fault: ActiveFault): void;
  /** The seats whose lie has ended, and that have not voted since. */
  recovering(): Seat[];
  /** Why this seat must not get the fault; undefined if it may. */
  problem(fault: Fault, seat: Seat, active: readonly ActiveFault[]): string | undefined;
}

/** By then a liar has sent its delayed messages (tamper.ts), and has received the evidence. */
const EVIDENCE_MS = 500;

/** @param rouse takes the table out of idle mode, in which the next vote could take a minute */
export function createLiars(views: () => readonly View[], exitIdle: () => void): Liars {
  /** By seat, the height at which a vote ends the recovery. */
  const due = new Map<Seat, { height: number }>();

  function recovering(): Seat[] {
    for (const [seat, { height }] of due)
      if (views().some(({ seats }) => (seats[seat]?.votedAt ?? 0) >= height)) due.delete(seat);
    return [...due.keys()];
  }

  return {
    recovering,
    ended({ seat, fault }) {
      if (!isLimited(fault)) return;
      const recovery = { height: Number.POSITIVE_INFINITY };
      due.set(seat, recovery);
      exitIdle();
      setTimeout(() => {
        recovery.height = Math.max(...views().map(({ height }) => height)) + 1;
      }, EVIDENCE_MS).unref();
    },
    problem(fault, seat, active) {
      const table = views()[0]?.table;
      if (!isLimited(fault) || !table) return undefined;
      const lying = active.filter((it) => isLimited(it.fault)).map((it) => it.seat);
      const others = [...new Set([...lying, ...recovering()])].filter((other) => other !== seat);
      if (others.length < table.f) return undefined;
      if (table.f === 0) return `got a lie at a table of ${table.n}, which tolerates no liar, want at least 4 seats`;
      const stateOf = (at: Seat) => (lying.includes(at) ? "lies" : "has not voted since its lie ended");
      const states = others.map((at) => `${table.validators[at]?.name} ${stateOf(at)}`).join(" and ");
      return `got another liar while ${states}, want at most ${table.f} of ${table.n} validators to lie; heal the devnet first`;
    },
  };
}

/** Any number of validators may censor, which is how a devnet censors an address. */
const isLimited = (fault: Fault): boolean => fault.type === "lie" && fault.how !== "censor";
