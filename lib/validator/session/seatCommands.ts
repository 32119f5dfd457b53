/** What a person at a table that has begun does about its seats (P31). */

import type { PublicKey } from "@/lib/protocol/chain/ids";
import type { VouchScope } from "@/lib/protocol/chain/seatChange";
import type { NodeClient } from "./node";

export interface SeatCommands {
  /** Waits for a seat, with new keys if this tab has none that wait already. */
  standIn(): Promise<void>;
  /** Vouches for a newcomer. */
  vouch(signingKey: PublicKey, seat: VouchScope): void;
  /** Gives up this validator's seat permanently: to this newcomer, or for removal if `successor` is null. */
  handOver(successor: PublicKey | null): void;
}

/** @param standIn joins the table anew as somebody who waits */
export const createSeatCommands = (node: () => NodeClient | undefined, standIn: () => Promise<void>): SeatCommands => ({
  standIn,
  vouch: (signingKey, seat) => node()?.post({ type: "vouch", signingKey, seat }),
  handOver: (successor) => node()?.post({ type: "handOver", successor }),
});

/** Where nobody sits, as in a replay. */
export const NO_SEAT_COMMANDS: SeatCommands = createSeatCommands(
  () => undefined,
  async () => undefined,
);
