/** The validators that a page controls: its own, its practice validators, and for the page's buttons those of other tabs. */

import { NodeError } from "@/lib/client/nodeError";
import type { Seat } from "@/lib/protocol/chain/ids";
import { seatSeenBy } from "@/lib/trace/seating";
import type { NodeClient } from "./node";
import type { SeatCommands } from "./seatCommands";
import type { Self, TabState } from "./state";

/** The part of a session that faults, scenarios and approvals need. */
export interface Controlled {
  readonly store: {
    getState(): Pick<TabState, "view" | "left"> & { readonly self: Pick<Self, "purpose"> | null };
  };
  node(): Pick<NodeClient, "ask" | "post">;
  readonly seats: Pick<SeatCommands, "vouch" | "handOver">;
}

export interface OwnSeats<Own extends Controlled = Controlled> {
  /** Those that have a seat: the page's own first. */
  seated(): readonly { readonly seat: Seat; readonly session: Controlled }[];
  /** The same, and those that have not learned yet that they have lost their seat. */
  running(): readonly Controlled[];
  /** Seats whose keys may sign twice. */
  practice(): readonly Seat[];
  /** @throws NodeError `not-yours` */
  sessionOf(seat: Seat): Own;
}

export function createOwnSeats<Own extends Controlled>(host: Own, others: () => readonly Own[]): OwnSeats<Own> {
  const running = () =>
    [host, ...others()].filter(({ store }) => store.getState().view.seat !== null && !store.getState().left);
  const seated = () =>
    running().flatMap((session) => {
      const { view } = session.store.getState();
      const seat = seatSeenBy(host.store.getState().view, view);
      return seat === null ? [] : [{ seat, session }];
    });
  return {
    seated,
    running,
    practice: () =>
      seated().flatMap(({ seat, session }) => (session.store.getState().self?.purpose === "practice" ? [seat] : [])),
    sessionOf(seat) {
      const own = seated().find((it) => it.seat === seat);
      if (own !== undefined) return own.session;
      const names = seated().map((it) => it.seat);
      throw new NodeError("not-yours", `got seat ${seat}, want one of this page: ${names.join(", ") || "none"}`);
    },
  };
}
