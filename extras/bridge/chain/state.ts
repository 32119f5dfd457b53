/** What the derivation remembers about the bridge between table blocks, and its record. */
import type { Hex } from "ox/Hex";
import { DEPOSITS_AHEAD_MAX, type Deposit, depositPart } from "@/extras/bridge/format/deposit";
import { type Output, outputPart } from "@/extras/bridge/format/output";
import { address, hash, signature, ZERO_HASH } from "@/extras/bridge/format/parts";
import type { SeatView } from "@/extras/bridge/format/view";
import { record } from "@/extras/ethereum/chain/records";
import { flag, hexOf, listUpTo, nullable, struct, u64 } from "@/lib/protocol/chain/codec";
import { SEATS_MAX } from "@/lib/protocol/chain/validatorSet";

export interface BridgeState {
  /** The first height of the current validator set, and that of the newest set which needs no further handover. */
  readonly from: number;
  readonly settledFrom: number;
  readonly seats: readonly Seat[];
  /** The clock at the last change of the seats or their bindings. */
  readonly changedAtMs: number;
  readonly portal: { readonly address: Hex; readonly firstCommittee: Hex } | null;
  /** Empty while `portal` is null. */
  readonly committee: readonly Hex[];
  readonly executed: number;
  /** After the executed deposits. */
  readonly inboxHash: Hex;
  /** Accepted, and not yet executed. */
  readonly waiting: readonly Waiting[];
  /** The number of outputs, and the clock at the last one. */
  readonly outputs: number;
  readonly outputAtMs: number;
  /** Whether a transaction has been executed since the last output. */
  readonly isActive: boolean;
  readonly open: Voted | null;
  readonly certified: readonly Voted[];
  /** What a quorum has seen on the L1. */
  readonly onL1: OnL1;
}

export interface OnL1 extends Pick<SeatView, "outputNumber" | "isFrozen"> {
  readonly l2BlockNumber: number;
}

export interface Seat extends SeatView, OnL1 {
  /** The table height in the seat's newest report. */
  readonly reportedAt: number;
}

interface Waiting {
  readonly deposit: Deposit;
  /** Of the report that has completed the quorum. */
  readonly tableId: string;
}

export interface Voted {
  readonly output: Output;
  readonly members: readonly Hex[];
  readonly nextMembers: readonly Hex[];
  /** In the order of the members. */
  readonly votes: readonly { readonly signer: Hex; readonly signature: Hex }[];
}

const NOTHING_ON_L1: OnL1 = { outputNumber: 0, l2BlockNumber: 0, isFrozen: false };

export const newSeat = (signingKey: string): Seat => ({
  ...NOTHING_ON_L1,
  signingKey,
  address: null,
  reportedAt: 0,
  reported: 0,
  deposits: [],
});

export const firstState = (signingKeys: readonly string[]): BridgeState => ({
  from: 1,
  settledFrom: 1,
  seats: signingKeys.map(newSeat),
  changedAtMs: 0,
  portal: null,
  committee: [],
  executed: 0,
  inboxHash: ZERO_HASH,
  waiting: [],
  outputs: 0,
  outputAtMs: 0,
  isActive: false,
  open: null,
  certified: [],
  onL1: NOTHING_ON_L1,
});

const id = hexOf<string>(32);
const members = listUpTo(SEATS_MAX, address);
const ON_L1 = { outputNumber: u64, l2BlockNumber: u64, isFrozen: flag };

const voted = struct<Voted>({
  output: outputPart,
  members,
  nextMembers: members,
  votes: listUpTo(SEATS_MAX, struct<Voted["votes"][number]>({ signer: address, signature })),
});

export const BRIDGE = record(
  "bridge",
  struct<BridgeState>({
    from: u64,
    settledFrom: u64,
    seats: listUpTo(
      SEATS_MAX,
      struct<Seat>({
        signingKey: id,
        address: nullable(address),
        reportedAt: u64,
        reported: u64,
        ...ON_L1,
        deposits: listUpTo(DEPOSITS_AHEAD_MAX, hash),
      }),
    ),
    changedAtMs: u64,
    portal: nullable(struct({ address, firstCommittee: hash })),
    committee: members,
    executed: u64,
    inboxHash: hash,
    waiting: listUpTo(DEPOSITS_AHEAD_MAX, struct<Waiting>({ deposit: depositPart, tableId: id })),
    outputs: u64,
    outputAtMs: u64,
    isActive: flag,
    open: nullable(voted),
    // Only changes of the validator set make this list longer, and only while nobody relays.
    certified: listUpTo(2 ** 32 - 1, voted),
    onL1: struct<OnL1>(ON_L1),
  }),
);
