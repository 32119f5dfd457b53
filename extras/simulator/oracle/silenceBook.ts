/** P44: what the oracle records of one host, to work out its marks of silent validators. */
import type { Height, Seat } from "@/lib/protocol/chain/ids";

/** What a host knows about silent leaders (silence.ts). */
export interface SilenceBook {
  /** For each silent seat, the tick in which the host has left each height since it marked that seat. */
  readonly marks: Map<Seat, Map<Height, number>>;
  /** The tick in which each seat last lost its mark by a Status that was many heights behind. */
  readonly returned: Map<Seat, number>;
  /** When each seat was last marked, on the host's clock. */
  readonly markedMs: Map<Seat, number>;
  isIdle: boolean;
  /** The height at which each seat was last marked. */
  readonly markedAt: Map<Seat, Height>;
  /** By "height/round". */
  readonly rounds: Map<string, SeenRound>;
}

export interface SeenRound {
  readonly height: Height;
  proposer: Seat | null;
  hasBlock: boolean;
  /** The reasons in its nullification certificate; null if the host has none. */
  reasons: readonly number[] | null;
  readonly nullifiers: Set<Seat>;
  /** The seats of which the host has counted any vote. */
  readonly voters: Set<Seat>;
}

export const newSilenceBook = (): SilenceBook => ({
  marks: new Map(),
  returned: new Map(),
  markedMs: new Map(),
  isIdle: false,
  markedAt: new Map(),
  rounds: new Map(),
});
