/**
 * P28: the state that refers to validators by seat number. A validator set change replaces this object (sets.ts). State
 * that must outlive a validator set refers to a signing key or to the set's hash instead.
 */
import type { ChangeId, Height, Seat } from "@/lib/protocol/chain/ids";
import type { SlowBlock } from "./blockSize";
import type { SeatRequest } from "./seatingState";

export interface BySeat {
  /** P31: pending seat requests with their approvals, oldest first: one per newcomer, at most `ASKS_MAX`. */
  readonly asks: Map<ChangeId, SeatRequest>;
  /** P31: the latest invitation from each validator: maps the inviter's seat to the seat that it offers. */
  readonly invitations: Map<Seat, Seat>;
  /**
   * P36: the first height that each validator has reported in a Status since this node started. Recorded only while the
   * node is unsure whether its key has voted before (`seating.mayHaveVoted`). To find out, the node syncs up to the
   * heights that a quorum has reported. It has then seen every block that gave its key a seat before the node started.
   */
  readonly reported: Map<Seat, Height>;
  /**
   * The blocks that took too long to finalize, oldest first. The list is cleared when a block that reached the size
   * limit is finalized in time (blockSize.ts).
   */
  slowBlocks: readonly SlowBlock[];
  /** The time that each proposer's recent small blocks have taken, which is mostly network delay (blockSize.ts). */
  readonly smallBlockMs: Map<Seat, number>;
}

export const createBySeat = (): BySeat => ({
  asks: new Map(),
  invitations: new Map(),
  reported: new Map(),
  slowBlocks: [],
  smallBlockMs: new Map(),
});
