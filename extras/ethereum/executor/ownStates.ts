/** E16, E19: the due states that this node has derived lately, and which of them it keeps whole for snapshots. */
import type { Hex } from "ox/Hex";
import { type SignedState, STATE_PERIOD_MS, stateDigest } from "@/extras/ethereum/certificates/format";
import type { Tip } from "@/extras/ethereum/chain/derive";
import type { EvmChain, TableBlock } from "@/extras/ethereum/chain/types";
import { type CutRemainder, cutRemainder, encodeRemainder } from "@/extras/ethereum/snapshot/remainder";

export interface OwnState {
  readonly state: SignedState;
  readonly digest: Hex;
  /** Null once the node has released the state. It can then still compare votes with it. */
  remainder: CutRemainder | null;
  /** A peer is loading this state. */
  leasedUntilMs: number;
}

/** By table height, ascending. */
export type OwnStates = Map<number, OwnState>;

/** A due state before it is encoded. */
export interface Due extends Pick<TableBlock, "blockId" | "timestampMs"> {
  readonly tip: Tip;
}

/** Seats whose executors are further apart than this, over four minutes, do not count each other's votes. */
export const STATES_MAX = 128;
/** Before the certified state, so that a peer which has just been offered one of them has time to ask for it. */
const EARLIER_STATES = 2;
/** A remainder has megabytes only while the queue is long. */
const REMAINDER_BYTES_MAX = 64 * 1024 * 1024;

const periodOf = ({ pacing }: Tip): number => Math.floor((pacing?.nowMs ?? 0) / STATE_PERIOD_MS);

export const isDue = (before: Tip, after: Tip): boolean => periodOf(after) > periodOf(before);

export function ownStateOf(chain: EvmChain, { tip, blockId, timestampMs }: Due): OwnState {
  const { head, tableHeight } = tip;
  const remainder = cutRemainder(encodeRemainder(chain, tip));
  const state: SignedState = {
    tableHeight,
    tableBlockId: `0x${blockId}`,
    timestampMs,
    blockNumber: head.number,
    blockHash: head.hash,
    stateRoot: head.stateRoot,
    remainderHash: remainder.hash,
  };
  return { state, digest: stateDigest(chain.genesis.networkId, state), remainder, leasedUntilMs: 0 };
}

/** Oldest first. */
export const wholeStates = (states: OwnStates): OwnState[] =>
  [...states.values()].filter(({ remainder }) => remainder !== null);

/** Releases and forgets old states, but never the certified one. */
export function trim(states: OwnStates, certifiedHeight: number, nowMs: number): void {
  let [earlier, bytes] = [0, 0];
  for (const [age, [height, own]] of [...states].reverse().entries()) {
    if (height === certifiedHeight) continue;
    const isOld = height < certifiedHeight && ++earlier > EARLIER_STATES && own.leasedUntilMs <= nowMs;
    if (isOld || bytes > REMAINDER_BYTES_MAX) own.remainder = null;
    bytes += own.remainder?.bytes.length ?? 0;
    if (age >= STATES_MAX) states.delete(height);
  }
}
