/**
 * What a chain with a Layer 1 reports about its bridge, in its executor's status and over JSON-RPC. extras/bridge computes
 * the values. The types are here so that extras/ethereum imports nothing from extras/bridge. Addresses and hashes are in lower case.
 */
import type { Hex } from "ox/Hex";

/** The bridge as the L2 has derived it. Plain JSON, and the result of `roundtable_getBridge`. */
export interface BridgeView {
  readonly networkId: string;
  readonly l1ChainId: number;
  readonly deadlineSeconds: number;
  /** Absent for the first version of the portal. */
  readonly portalVersion?: 2;
  readonly tableHeight: number;
  /** Null until the first committee has formed. */
  readonly portal: Hex | null;
  /** The hash that the portal's constructor takes. */
  readonly firstCommittee: Hex | null;
  /** The members that sign the next output. The zero address stands for a seat without a binding. */
  readonly committee: readonly Hex[];
  readonly seats: readonly SeatView[];
  /** How many deposits a quorum has reported, and how many of them the chain has executed. */
  readonly accepted: number;
  readonly executed: number;
  /** The output that waits for votes. */
  readonly open: { readonly output: Output; readonly signers: readonly Hex[] } | null;
  /** Oldest first: the handovers that the L1 may still lack, and the newest certified output. */
  readonly certified: readonly CertifiedView[];
  /** The newest output that a quorum has seen on the L1; 0 if there is none. */
  readonly l1OutputNumber: number;
  /** Whether a quorum has seen the freeze. The chain has then ended. */
  readonly isFrozen: boolean;
  /** The first height of the newest validator set that needs no further handover. */
  readonly settledFrom: number;
}

/** A current seat, and its newest report. */
export interface SeatView {
  readonly signingKey: string;
  /** Of its bridge key; null until the seat has bound one. */
  readonly address: Hex | null;
  readonly outputNumber: number;
  readonly isFrozen: boolean;
  /** The transaction hashes of the deposits from the index `accepted` on. */
  readonly deposits: readonly Hex[];
  /** The index after the last deposit that the seat has reported, accepted or not. Only the page uses it. */
  readonly reported: number;
}

/** `output`, `members` and `signatures` are the arguments of the portal's `submit`. */
export interface CertifiedView {
  readonly output: Output;
  readonly members: readonly Hex[];
  readonly signers: readonly Hex[];
  readonly signatures: Hex;
}

/** B4: what a committee signs for the portal. */
export interface Output {
  /** From 1. */
  readonly number: number;
  /** Consecutive outputs can describe the same block. */
  readonly l2BlockNumber: number;
  readonly outputRoot: Hex;
  /** How many deposits the chain has executed. */
  readonly deposits: number;
  readonly inboxHash: Hex;
  /** The hashes of the committee that signs this output, and of the one that signs the next. */
  readonly committee: Hex;
  readonly nextCommittee: Hex;
}
